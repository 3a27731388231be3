/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/fs.h"
#include "dhetcdd/old-formats/history-import.h"
#include "disk/history/compare.h"
#include "disk/history/next-entry.h"
#include "engine/recover/whether-to-recover.h"
#include "test-util.h"

static char *const addresses[] = { "10.0.0.1", "10.0.0.2", "10.0.0.3" };

/* A word is an entry: the digit of its job, a letter for each of three hosts, and flags.
 *
 * Hosts: m member, l leaves, - no part; as a capital, the host is lost.
 * Flags: f founds, o open, b back, i imported, x of another installation, a adopts, h has heard of the first host,
 * v is a handover, n has new member IDs, ! abandons, a digit ends that job.
 * After !, each + is an entry that the abandoned side was seen to have; without any, all are given up.
 * With ~ the last one that was seen is of a third history. */
static void append_beside(History *h, const char *word, const History *other) {
        char job[] = "0000000?", ended[] = "0000000?";
        const char *flags = word + 4, *digit = strpbrk(flags, "123456789");
        char *const ends[] = { ended, NULL };
        _cleanup_(history_entry_done) HistoryEntry e = {
                .job = job,
                .kind = strchr(flags, 'a') ? ENTRY_ADOPTION : "kind",
                .host = addresses[0],
                .outcome = "succeeded",
                .founds = strchr(flags, 'f'),
                .open = strchr(flags, 'o'),
                .back = strchr(flags, 'b'),
                .handed_over = strchr(flags, 'v'),
                .imported = strchr(flags, 'i'),
                .ends = digit ? ends : NULL,
                .cluster_id = strchr(flags, 'x') ? "other" : "c1",
        };
        RosterHost hosts[3];
        size_t n = 0;

        job[7] = word[0];
        if (digit)
                ended[7] = *digit;
        for (size_t i = 0; i < 3; i++) {
                bool member = strchr("mM", word[i + 1]);

                if (word[i + 1] != '-')
                        hosts[n++] = (RosterHost){ .address = addresses[i],
                                                   .number = member,
                                                   .member_id = (strchr(flags, 'n') ? 0xb1 : 0xa1) + i,
                                                   .member = member,
                                                   .leaves = !member,
                                                   .lost = strchr("ML", word[i + 1]) };
        }

        entry_begin(&e, h, &(HistoryState){});
        assert_int_equal(entry_take_roster(&e,
                                           &(RosterRecord){ .examined_cluster_id = 0xc1, .hosts = hosts, .n_hosts = n },
                                           false),
                         0);
        if (strchr(flags, 'h'))
                e.hosts[0].missed = 0;
        FOREACH_ITEM (host, &e, hosts)
                if (host->left_by && strchr(flags, '!')) {
                        size_t seen = strspn(strchr(flags, '!') + 1, "+");

                        host->abandoned = true;
                        host->missed = e.number;
                        host->seen = seen > 0 ? pool_format(&e.pool, "%zu-0", seen) : NULL;
                        if (seen > 0 && seen <= other->n && !strchr(flags, '~')) {
                                _cleanup_(history_entry_done) HistoryEntry last_seen = {};

                                assert_int_equal(history_get(other, (unsigned) seen, &last_seen), 0);
                                host->seen = pool_strdup(&e.pool, last_seen.id);
                        }
                }
        entry_end(&e, h);
        assert_int_equal(history_append(h, &e, NULL), 0);
}

static void append(History *h, const char *word) {
        append_beside(h, word, &(History){});
}

static History make_beside(const char *words, const History *other) {
        _cleanup_free_ char *copy = strdup(words);
        History h = {};
        char *rest;

        for (char *word = strtok_r(copy, " ", &rest); word; word = strtok_r(NULL, " ", &rest))
                append_beside(&h, word, other);
        return h;
}

static History make(const char *words) {
        return make_beside(words, &(History){});
}

static void remake(History *h, const char *words, const History *other) {
        history_done(h);
        *h = make_beside(words, other);
}

static void test_compare(void **state) {
        static const struct {
                const char *a, *b;
                Kinship kinship;
        } table[] = {
                { "", "", KIN_SAME },
                { "1mmm", "1mmm", KIN_SAME },
                { "1mmm", "", KIN_AHEAD },
                { "1mmm 2mmL", "1mmm", KIN_AHEAD },
                { "1mLLf", "2Lmm", KIN_SPLIT },
                { "1mmm 2mLLf", "1mmm 3LmLf", KIN_SPLIT },
                { "2Lmm 3Lmm!", "1mLLf", KIN_AHEAD },
                { "2Lmm!+", "1mmmi 3mLLfi", KIN_AHEAD },
                { "2Lmm!+", "1mLLf", KIN_AHEAD },
                { "2Lmm!+~", "1mLLf", KIN_SPLIT },
                { "2Lmm!+", "1mLLf 3m--", KIN_SPLIT },       /* the abandoned side has gone on */
                { "2Lmm!+ 4-mmh", "1mLLf 3m--", KIN_SPLIT }, /* also after it was heard of */
                { "2Lmm!+ 4Lmm!++", "1mLLf 3m--", KIN_AHEAD },
                { "1mmm 2mLLf 3mLL!+", "1mmm 4Lmm!++", KIN_SPLIT }, /* each has abandoned the other */
                { "1mmm 2mLLf 3mLL!+ 5mLL!++", "1mmm 4Lmm!++", KIN_AHEAD },
                { "1mmm 2Lmm!+ 3-mm", "1mmm 4Lmm!+", KIN_AHEAD }, /* two hosts of one side have */
                { "1Mmmb1", "1mmmfo", KIN_AHEAD },                /* a takeover has gone back */
                { "2LmLf1", "1mmmfo 1mMmf", KIN_AHEAD },          /* a restore has ended the job */
                { "2LmLf1", "1mmmf 3mLm", KIN_SPLIT },            /* but its side has gone on */
                { "2mLLf", "1Mmmb 3Mmmb", KIN_AHEAD },            /* jobs that changed nothing */
                { "2Lmm 3-mm", "1mmm", KIN_AHEAD },               /* one etcd cluster */
                { "1mmm 2mmM", "1mmm 3mmm", KIN_AHEAD },          /* no lost host is forgotten */
                { "1mmm 3mmM", "1mmm 2mmm", KIN_AHEAD },
                { "3mmmi 4mmLi", "1mmmi 2mmmi 3mmmi", KIN_AHEAD }, /* pruned differently */
                { "2mLLfi", "1mmmi", KIN_AHEAD },
                { "1mLLfi", "2Lmmi", KIN_SPLIT },
                { "1mmm", "2mmmx", KIN_UNRELATED },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(history_done) History a = make(table[i].a), b = make(table[i].b);
                Kinship there, back;

                /* Each history may name entries of the other, whose IDs depend on it in turn. */
                for (int round = 0; round < 2; round++) {
                        remake(&a, table[i].a, &b);
                        remake(&b, table[i].b, &a);
                }

                assert_int_equal(history_compare(&a, &b, &there), 0);
                assert_int_equal(history_compare(&b, &a, &back), 0);
                if (there != table[i].kinship || back != (there == KIN_AHEAD ? KIN_BEHIND : there))
                        fail_msg("\"%s\" and \"%s\": %i and %i", table[i].a, table[i].b, there, back);
        }
}

static void test_state(void **state) {
        _cleanup_(history_done) History h = make("1mmm 2mm-f 3mm-");
        _cleanup_(history_entry_done) HistoryEntry next = {};
        const EntryHost *third = entry_find_host(&h.last, addresses[2]);

        /* A member that a restore does not know of is left out too, and stays awaited. */
        assert_string_equal(third->left_by, "00000002");
        assert_true(third->left_out);
        assert_int_equal(third->missed, 2);
        assert_int_equal(h.last.changed->number, 2);
        assert_string_equal(h.last.origin->job, "00000002");

        entry_begin(&next, &h, &(HistoryState){ .heard = (char *[]){ "10.0.0.3 2", NULL } });
        assert_int_equal(entry_find_host(&next, addresses[2])->missed, 0);

        append(&h, "4mmM");
        assert_false(entry_has_member(&h.last, addresses[2]));
        append(&h, "5mmm");
        assert_true(entry_has_member(&h.last, addresses[2]));
}

static void test_added_again_by_hand(void **state) {
        _cleanup_(history_done) History h = make("1mmm 2mll 3mLLf");
        const EntryHost *third = entry_find_host(&h.last, addresses[2]);

        assert_string_equal(third->left_by, "00000003");
        assert_true(third->left_out);
        assert_int_equal(third->missed, 3);
}

/* The third host has not been heard of since it was left out, so only its member ID shows that it was added again. */
static void test_left_out_twice(void **state) {
        _cleanup_(history_done) History same = make("1mmm 2mmLf 3mmLf"), other = make("1mmm 2mmLf 3mmLfn");
        const EntryHost *old = entry_find_host(&same.last, addresses[2]);
        const EntryHost *added = entry_find_host(&other.last, addresses[2]);

        assert_string_equal(old->left_by, "00000002");
        assert_int_equal(old->identity.member_id, 0xa3);
        assert_string_equal(added->left_by, "00000003");
        assert_int_equal(added->identity.member_id, 0xb3);
}

static void test_missed_although_heard_of(void **state) {
        _cleanup_(history_done) History h = make("1mmm 2mmlfo 2mmlf 3mm-");

        assert_int_equal(history_missed_by(&h, entry_find_host(&h.last, addresses[2])), 2);
        assert_int_equal(history_missed_by(&h, entry_find_host(&h.last, addresses[1])), 0);
}

static void test_orders_name_members(void **state) {
        _cleanup_(history_done) History h = make("1mmm 2mL-f"), adopted = make("1mmm 2m--fa");
        const EntryHost *named = entry_find_host(&h.last, addresses[1]);

        assert_true(identity_matches(&named->identity, &(MemberIdentity){ 0xc1, 0xa2 }));
        assert_false(identity_matches(&named->identity, &(MemberIdentity){ 0xc1, 0xb2 }));
        assert_false(identity_matches(&named->identity, &(MemberIdentity){ 0xc2, 0xa2 }));

        /* The job's plan did not have this member. */
        assert_false(
                identity_matches(&entry_find_host(&h.last, addresses[2])->identity, &(MemberIdentity){ 0xc1, 0xa3 }));
        assert_false(identity_matches(&(MemberIdentity){}, &(MemberIdentity){}));

        FOREACH_ITEM (host, &adopted.last, hosts)
                assert_true(!host->left_out && host->missed == 0 && host->identity.cluster_id == 0);
}

/* The histories are offered to the second host. */
static void test_from_within(void **state) {
        static const struct {
                const char *offer, *own;
                char *configured;
                bool within;
        } table[] = {
                { "1mm- 2mL-f", "1mm-", NULL, true },
                { "1mm- 2mL-f 3m-m 4l-m", "1mm-", NULL, true },   /* each change has kept a member */
                { "1mm- 2--mfa", "1mm-", NULL, false },           /* a copy */
                { "1mm- 2-Lmf 3--m", "1mm-", NULL, false },       /* a copy that was rescued */
                { "1mm- 2-Lmf", "1mm-", "10.0.0.3", true },       /* a member that was added by hand */
                { "1mm- 2mL-f 3L-mfv 4--m", "1mm-", NULL, true }, /* a node was rescued while it was being added */
                { "1mm- 2mL-f 3L-mf 4--m", "1mm-", NULL, false },
                { "1mL-f", "", "10.0.0.1", true },
                { "1-Lmf", "", "10.0.0.1", false },
                { "1mm-", "2-m-", NULL, false }, /* the address was reused */
                { "1mm-", "2Lm-f", NULL, true }, /* the other side of a split */
                { "1mL-f", "2Lmm", NULL, true },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(history_done) History offer = make(table[i].offer), own = make(table[i].own);
                char *const configured[] = { table[i].configured, NULL };

                if (history_is_from_within(&offer, &own, addresses[1], configured) != table[i].within)
                        fail_msg("\"%s\" offered to \"%s\"", table[i].offer, table[i].own);
        }
}

/* The first host's own history is compared with one that has the second host. */
static void test_lacks_addition(void **state) {
        static const struct {
                const char *offer, *own;
                char *configured;
                bool lacks;
        } table[] = {
                { "1mm-", "", NULL, true },
                { "1m-- 2mm- 3mmm", "1m--", NULL, true },
                { "1m-- 2mm-", "1m-- 3m-m", NULL, true }, /* the reverted side has gone on */
                { "1mm-", "", "10.0.0.2", false },        /* only the history was lost */
                { "1mm-", "1mm-", NULL, false },
                { "1mm- 2mm-", "1mm-", NULL, false },
                { "1mm-", "1mm- 2ml-", NULL, false },
                { "1m-- 2mm-", "1m-- 3mL-!", NULL, false },
                { "1m-- 2Mm-", "1m--", NULL, false }, /* the job has gone on without the first host */
                { "1m-- 2mm-o", "1m--", NULL, false },
                { "1m-- 2mm- 3ml-", "1m--", NULL, false },
                { "1m-- 2mm- 3lm-", "1m--", NULL, false },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(history_done) History offer = make(table[i].offer), own = make(table[i].own);
                char *const configured[] = { table[i].configured, NULL };

                if (history_lacks_addition(&offer, &own, entry_find_host(&offer.last, addresses[0]),
                                           entry_find_host(&offer.last, addresses[1]), configured) != table[i].lacks)
                        fail_msg("\"%s\" offered to \"%s\"", table[i].offer, table[i].own);
        }
}

static void test_fate(void **state) {
        static const struct {
                const char *history;
                Fate fate;
        } table[] = {
                { "", FATE_CURRENT },
                { "1mmmo", FATE_CURRENT },
                { "1Mmmo1", FATE_CURRENT }, /* the other host is still at work */
                { "1mmM1", FATE_CURRENT },  /* this host has taken it over itself */
                { "1Mmm1 2Mmm", FATE_TAKEN_OVER },
                { "1mmmo 2LmLfo1", FATE_DISPLACED },
                { "1mmm 2mmm", FATE_PASSED },
                { "2Lmm", FATE_PASSED },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_(history_done) History h = make(table[i].history);
                _cleanup_(history_entry_done) HistoryEntry found = {};

                assert_true(history_find_job(&h, "00000001", 0, &found) >= 0);
                if (choose_fate("00000001", addresses[0], ENTRY_NONE, &found, &h.last) != table[i].fate)
                        fail_msg("wrong fate after: %s", table[i].history);
        }
}

static void test_any_damage(void **state) {
        _cleanup_(history_done) History h = make("1mmm 2mmL"), copy = {};

        for (char *p = h.text; *p; p++) {
                *p ^= 4;
                assert_int_equal(history_splice(&copy, 0, h.text, NULL), -EBADMSG);
                *p ^= 4;
        }
        assert_int_equal(history_splice(&copy, 0, history_lines(&h, 1), NULL), -EBADMSG);
        assert_int_equal(history_append(&copy, &(HistoryEntry){ .job = "../../..", .kind = "", .outcome = "" }, NULL),
                         -EBADMSG);
        assert_int_equal(copy.n, 0);
}

static void store(const char *dir, const char *name, const char *text) {
        _cleanup_free_ char *path = format("%s/%s", dir, name);

        assert_int_equal(write_file_durable(path, text, strlen(text), 0600, (uid_t) -1, (gid_t) -1), 0);
}

/* Every later release has to read this. */
static void test_format_2(void **state) {
        char dir[] = "/tmp/dhetcd-test-XXXXXX";
        _cleanup_free_ char *path = format("%s/history", mkdtemp(dir));
        _cleanup_(history_done) History h = {};

        store(dir, "history", "{\"format\":3}\n");
        assert_int_equal(history_load(path, &h, NULL), -EPROTONOSUPPORT);
        store(dir, "history", "");
        assert_int_equal(history_load(path, &h, NULL), -EBADMSG);

        store(dir, "history",
              "{\"format\":2}\n{\"id\":\"1-13c41af20df32644\",\"parent\":\"0\",\"number\":1,\"job\":\"0badcafe\","
              "\"kind\":\"rescue\",\"host\":\"10.0.0.1\",\"requested_by\":{\"user\":\"alice\"},\"usec\":5,\"outcome\":"
              "\"succeeded\",\"founds\":true,\"cluster_id\":\"c1\",\"hosts\":[{\"address\":\"10.0.0.1\",\"member\":"
              "true},{\"address\":\"10.0.0.2\",\"left_by\":\"0badcafe\",\"left_out\":true,\"missed\":1}]}\n");
        assert_int_equal(history_load(path, &h, NULL), 0);
        assert_string_equal(h.last.requested_by.user, "alice");
        assert_true(h.last.founds && h.last.hosts[0].member && h.last.hosts[1].left_out);
        assert_int_equal(h.last.hosts[1].missed, 1);
        assert_int_equal(remove_tree(dir), 0);
}

/* The records of both jobs are pruned. */
static void test_import_of_notes(void **state) {
        _cleanup_(history_done) History h = {};
        char dir[] = "/tmp/dhetcd-test-XXXXXX";

        assert_non_null(mkdtemp(dir));
        store(dir, "origin.json",
              "{\"format\":1,\"job\":\"0000000a\",\"kind\":\"rescue\",\"usec\":5,\"left_out\":[\"10.0.0.2\",\"10.0.0."
              "3\"]}");
        store(dir, "renewal.json",
              "{\"format\":1,\"job\":\"0000000b\",\"force\":true,\"members\":[\"10.0.0.1\",\"10.0.0.2\"]}");

        assert_int_equal(
                history_import(dir, "etcd-1=https://10.0.0.1:2380,etcd-2=https://10.0.0.2:2380", "c1", &h, NULL), 0);
        assert_int_equal(h.n, 2);
        assert_string_equal(h.last.origin->kind, "rescue");
        assert_true(entry_has_member(&h.last, addresses[1])); /* it was added again */
        assert_int_equal(entry_find_host(&h.last, addresses[2])->missed, 1);
        assert_true(h.last.unfinished->force);
        assert_int_equal(remove_tree(dir), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_compare),
                cmocka_unit_test(test_state),
                cmocka_unit_test(test_orders_name_members),
                cmocka_unit_test(test_from_within),
                cmocka_unit_test(test_lacks_addition),
                cmocka_unit_test(test_fate),
                cmocka_unit_test(test_any_damage),
                cmocka_unit_test(test_format_2),
                cmocka_unit_test(test_import_of_notes),
                cmocka_unit_test(test_left_out_twice),
                cmocka_unit_test(test_missed_although_heard_of),
                cmocka_unit_test(test_added_again_by_hand),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
