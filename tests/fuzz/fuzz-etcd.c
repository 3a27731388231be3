/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whatever an etcd may answer: the whole client, but for the network. The linker puts __wrap_grpc_channel_transfer() in
 * the place of the real one.
 *
 * An input is a letter for the call, then the answers to its requests (a login is one, too), each as
 * "NAME: VALUE\n…\n\n", the size of the body in two bytes, and the body. "status" is HTTP's, 200 where it
 * is not there. */

#include "fuzz.h"

#include "basic/error.h"
#include "basic/string-util.h"
#include "etcd/etcd-client.h"
#include "etcd/grpc-transport.h"

#define ENDPOINT "https://10.128.1.149:2379"
#define TIMEOUT (10 * USEC_PER_SEC)

static struct {
        const uint8_t *data, *end;
        size_t piece;    /* the body comes in pieces of so many bytes */
        unsigned unsure; /* requests that change the cluster, and whose answer was lost */
} network;

int __wrap_grpc_channel_transfer(GrpcChannel *ch, Transfer *t, Error **reterr);
uint64_t __wrap_now_boot(void);

/* libFuzzer copies compared values into its inputs, so real deadlines would make every run different. */
uint64_t __wrap_now_boot(void) {
        return USEC_PER_SEC;
}

/* ---- the network ---- */

/* The header lines of one answer; on_header gets those that begin with `prefix`, or those that do not. */
static int hand_over_headers(Transfer *t, const char *from, const char *to, const char *prefix, bool with) {
        int r = 0;

        for (const char *p = from, *end; p < to && r >= 0; p = end + 1) {
                const char *colon;

                end = memchr(p, '\n', (size_t) (to - p)) ?: to;
                colon = memchr(p, ':', (size_t) (end - p));
                if (!colon || (strncasecmp(p, prefix, strlen(prefix)) == 0) != with)
                        continue;
                t->answered = true;
                if (strncmp(p, "status:", 7) == 0) {
                        _cleanup_free_ char *status = strndup(colon + 1, (size_t) (end - colon - 1));

                        t->http_status = strtol(status, NULL, 10);
                } else if (t->on_header) {
                        const char *value = colon + 1 + (colon + 1 < end && colon[1] == ' ');

                        r = t->on_header(p, (size_t) (colon - p), value, (size_t) (end - value), t->userdata);
                }
        }
        return r;
}

static int hand_over_body(Transfer *t, const uint8_t *body, size_t size) {
        int r = 0;

        for (size_t done = 0, n; done < size && r >= 0; done += n) {
                n = size - done < network.piece ? size - done : network.piece;
                r = t->on_data ? t->on_data(body + done, n, t->userdata) : 0;
        }
        return r;
}

/* Nothing that came from etcd may end a header of ours. */
static void check_request(const Transfer *t) {
        for (const struct curl_slist *h = t->headers; h; h = h->next)
                MUST(fuzz_is_printable(h->data));
}

static bool changes_cluster(const Transfer *t) {
        static const char *const calls[] = { "MemberAdd", "MemberPromote", "MemberRemove", "MoveLeader" };

        for (size_t i = 0; i < ELEMENTSOF(calls); i++)
                if (streq(t->what, calls[i]))
                        return true;
        return false;
}

int __wrap_grpc_channel_transfer(GrpcChannel *ch, Transfer *t, Error **reterr) {
        const char *headers = (const char *) network.data, *body;
        size_t left = (size_t) (network.end - network.data), size;
        int r;

        check_request(t);
        if (changes_cluster(t))
                MUST(network.unsure == 0);
        body = left > 0 ? memmem(headers, left, "\n\n", 2) : NULL;
        if (!body || network.end - (const uint8_t *) body < 4) {
                network.unsure += changes_cluster(t);
                network.data = network.end;
                return fail(reterr, -ECONNRESET, "%s at %s: closed", t->what, grpc_channel_endpoint(ch));
        }

        size = (size_t) (uint8_t) body[2] << 8 | (uint8_t) body[3];
        t->http_status = 200;
        network.data = (const uint8_t *) body + 4;
        if (size > (size_t) (network.end - network.data))
                size = (size_t) (network.end - network.data);
        r = hand_over_headers(t, headers, body, "grpc-", false);
        if (r >= 0)
                r = hand_over_body(t, network.data, size);
        if (r >= 0)
                r = hand_over_headers(t, headers, body, "grpc-", true); /* trailers */
        network.data += size;
        if (r < 0)
                t->handler_error = r;
        return r < 0 ? fail(reterr, r, "%s at %s: ended", t->what, grpc_channel_endpoint(ch)) : 0;
}

/* ---- the calls ---- */

static void check_url(const char *url) {
        MUST(strncmp(url, "http", 4) == 0 && !strpbrk(url, " ,\"'\\") && fuzz_is_printable(url));
}

static int list_members(EtcdClient *c, bool linearizable, Error **reterr) {
        _cleanup_(etcd_members_freep) EtcdMembers *m = NULL;
        int r = etcd_member_list(c, ENDPOINT, linearizable, TIMEOUT, &m, reterr);

        if (r < 0)
                return r;
        MUST(m->n > 0 && m->n <= 64);
        for (size_t i = 0; i < m->n; i++) {
                const EtcdMember *member = m->items + i;

                MUST(member->id != 0 && etcd_members_find_id(m, member->id) == member);
                MUST(fuzz_is_printable(member->name) && member->peer_urls);
                STRV_FOREACH (url, member->peer_urls)
                        check_url(*url);
                STRV_FOREACH (url, member->client_urls)
                        check_url(*url);
        }
        return r;
}

static int ask_status(EtcdClient *c, Error **reterr) {
        EtcdStatus status = {};
        int r = etcd_status(c, ENDPOINT, TIMEOUT, &status, reterr);

        MUST(fuzz_is_printable(status.version) && (r < 0 || status.version[0] != '\0'));
        MUST(!status.errors || fuzz_is_printable(status.errors));
        etcd_status_done(&status);
        return r;
}

static int ask_alarms(EtcdClient *c, Error **reterr) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        EtcdAlarms alarms = {};
        int r = etcd_alarms(c, ENDPOINT, TIMEOUT, &alarms, reterr);
        const char *text = etcd_alarms_to_string(&alarms, &pool);

        MUST((alarms.n_items > 0) == (text != NULL) && (!text || fuzz_is_printable(text)));
        return r;
}

static int take_snapshot(EtcdClient *c, Error **reterr) {
        _cleanup_free_ char *path = format("%s/snapshot", fuzz_dir());
        EtcdSnapshot snapshot = {};
        int r;

        (void) unlink(path);
        r = etcd_snapshot(c, ENDPOINT, path, TIMEOUT, NULL, NULL, &snapshot, reterr);
        MUST((access(path, F_OK) == 0) == (r >= 0) && (r < 0 || snapshot.bytes > 32));
        return r;
}

static int call(EtcdClient *c, char letter, Error **reterr) {
        EtcdHash hash;
        uint64_t id = 0;
        int r;

        switch (letter) {
        case 'l':
                return list_members(c, true, reterr);
        case 'k':
                return list_members(c, false, reterr);
        case 'a':
                r = etcd_member_add_learner(c, ENDPOINT, "https://10.128.1.150:2380", TIMEOUT, &id, reterr);
                MUST((id != 0) == (r >= 0));
                return r;
        case 'p':
                return etcd_member_promote(c, ENDPOINT, 7, TIMEOUT, reterr);
        case 'r':
                return etcd_member_remove(c, ENDPOINT, 7, TIMEOUT, reterr);
        case 'm':
                return etcd_move_leader(c, ENDPOINT, 7, TIMEOUT, reterr);
        case 's':
                return ask_status(c, reterr);
        case 'i':
                r = etcd_identify(c, ENDPOINT, TIMEOUT, &(uint64_t){ 0 }, &id, reterr);
                MUST((id != 0) == (r >= 0));
                return r;
        case 'h':
                return etcd_hash_kv(c, ENDPOINT, 0, TIMEOUT, &hash, reterr);
        case 'A':
                return ask_alarms(c, reterr);
        case 'w':
                return etcd_put_and_read(c, ENDPOINT, "key", "value", TIMEOUT, reterr);
        case 'd':
                return etcd_delete(c, ENDPOINT, "key", TIMEOUT, reterr);
        case 'S':
                return take_snapshot(c, reterr);
        case 'L':
                return etcd_is_learner(c, ENDPOINT, TIMEOUT, reterr);
        default:
                return etcd_has_leader(c, ENDPOINT, TIMEOUT, reterr);
        }
}

/* The result, which depends neither on the pieces in which an answer comes nor on the password. */
static int call_in_pieces(const uint8_t *data, size_t size, size_t piece, const char *password, Error **reterr) {
        static const char *const voters[] = { ENDPOINT, "https://10.128.1.151:2379", NULL };
        const EtcdOptions options = { .user = "root", .password = password, .cancel_fd = -1 };
        _cleanup_(etcd_client_freep) EtcdClient *c = NULL;
        int r;

        MUST(etcd_client_new(&options, &c, NULL) >= 0);
        etcd_client_set_voters(c, (char *const *) voters);
        network.data = data + 1;
        network.end = data + size;
        network.piece = piece;
        network.unsure = 0;
        r = call(c, (char) data[0], reterr);
        MUST_EXPLAIN(r, *reterr);
        MUST(!*reterr || fuzz_is_printable((*reterr)->text));
        return r;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_free_ Error *why = NULL, *why_again = NULL;

        if (size == 0)
                return 0;
        MUST(call_in_pieces(data, size, 1 + data[size - 1] % 16, "correct horse", &why) ==
             call_in_pieces(data, size, SIZE_MAX, "battery staple", &why_again));
        MUST(streq(error_text(why, 0), error_text(why_again, 0)));
        return 0;
}
