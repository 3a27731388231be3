/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/problem.h"
#include "basic/record.h"
#include "basic/string-util.h"

typedef struct Part {
        const char *name;
        int weight;
} Part;
DECLARE_RECORD_PART(Part, part);

typedef struct Whole {
        Pool *pool;
        const char *text, *nulled;
        bool flag;
        int small;
        unsigned count;
        uint64_t id;
        struct {
                int64_t uid;
        } holder;
        char *const *words;
        const json_t *map;
        Part flat;
        const Part *pointer, *parts;
        size_t n_parts;
} Whole;
DECLARE_RECORD(Whole, whole);

/* clang-format off */
DEFINE_RECORD(Part, part,
        FIELD(name, .required = true),
        FIELD(weight, .absent = -1, .empty = EMPTY_OMIT));

DEFINE_RECORD(Whole, whole,
        FIELD_RECORD(flat, part, .flat = true),
        FIELD(text, .key = "the-text"),
        FIELD(nulled, .empty = EMPTY_NULL),
        FIELD(flag, .absent = true),
        FIELD(small, .empty = EMPTY_OMIT),
        FIELD(count, .empty = EMPTY_NULL),
        FIELD(id),
        FIELD(holder.uid, .absent = -1),
        FIELD(words),
        FIELD(map),
        FIELD_RECORD(pointer, part),
        FIELD_LIST(parts, part));
/* clang-format on */

#define FULL                                                                                                           \
        "{'name':'n','weight':1,'the-text':'t','nulled':'x','flag':false,'small':-2,'count':4294967295,'id':-1,"       \
        "'holder':{'uid':7},'words':['a','b'],'map':{'k':[1]},'pointer':{'name':'p'},"                                 \
        "'parts':[{'name':'q','weight':0},{'name':'r'}]}"

static json_t *parse(const char *text) {
        _cleanup_free_ char *quoted = strdup(text);
        json_t *json;

        for (char *c = quoted; *c; c++)
                *c = *c == '\'' ? '"' : *c;
        json = json_loads(quoted, 0, NULL);
        assert_non_null(json);
        return json;
}

/* The record outlives the JSON that it was read from. */
static int read_whole(const char *text, Whole *ret, Error **reterr) {
        _cleanup_json_ json_t *json = parse(text);

        return whole_read(json, ret, reterr);
}

/* The order of the keys counts, too. */
static void assert_written(const Whole *w, const char *text) {
        _cleanup_json_ json_t *json = whole_write(w), *parsed = parse(text);
        _cleanup_free_ char *actual = json_dumps(json, JSON_COMPACT), *expected = json_dumps(parsed, JSON_COMPACT);

        assert_string_equal(actual, expected);
}

static void test_round_trip(void **state) {
        _cleanup_(whole_done) Whole w = {};
        int weights = 0;

        assert_int_equal(read_whole(FULL, &w, NULL), 0);
        assert_string_equal(w.text, "t");
        assert_true(w.small == -2 && w.count == UINT32_MAX && w.id == UINT64_MAX && w.holder.uid == 7);
        assert_string_equal(w.words[1], "b");
        assert_null(w.words[2]);
        assert_string_equal(w.pointer->name, "p");
        assert_int_equal(w.n_parts, 2);
        FOREACH_ITEM (p, &w, parts)
                weights += p->weight;
        assert_int_equal(weights, -1);
        assert_written(&w, FULL);
}

static void test_absent_null_and_unknown(void **state) {
        static const char *const texts[] = {
                "{'name':'n'}",
                "{'name':'n','flag':null,'holder':null,'words':null,'map':null,'pointer':null,'parts':null}",
                "{'name':'n','newer':[1],'holder':{'newer':1}}",
        };

        for (size_t i = 0; i < ELEMENTSOF(texts); i++) {
                _cleanup_(whole_done) Whole w = {};

                assert_int_equal(read_whole(texts[i], &w, NULL), 0);
                assert_true(!w.text && !w.words && !w.map && !w.pointer && !w.parts);
                assert_written(&w, "{'name':'n','nulled':null,'flag':true,'count':null,'id':0,'holder':{'uid':-1},"
                                   "'words':[],'parts':[]}");
        }
}

static void test_empty_is_not_absent(void **state) {
        _cleanup_(whole_done) Whole w = {};

        assert_int_equal(read_whole("{'name':'','words':[],'parts':[]}", &w, NULL), 0);
        assert_true(w.words && !w.words[0] && w.parts && w.n_parts == 0);
}

static void test_invalid(void **state) {
        static const char *const table[][2] = {
                { "[]", "object" },
                { "{}", "\"name\" is missing" },
                { "{'name':null}", "\"name\" is missing" },
                { "{'name':'n','the-text':1}", "\"the-text\" is not a string" },
                { "{'name':'n','flag':1}", "\"flag\"" },
                { "{'name':'n','id':1.5}", "\"id\"" },
                { "{'name':'n','small':2147483648}", "range" },
                { "{'name':'n','count':-1}", "range" },
                { "{'name':'n','count':4294967296}", "range" },
                { "{'name':'n','holder':1}", "\"holder.uid\"" },
                { "{'name':'n','words':'a'}", "\"words\"" },
                { "{'name':'n','words':['a',null]}", "\"words\"" },
                { "{'name':'n','pointer':[]}", "\"pointer\"" },
                { "{'name':'n','parts':{}}", "\"parts\"" },
                { "{'name':'n','parts':[null]}", "\"parts\"" },
                { "{'name':'n','parts':[{}]}", "in \"parts\": \"name\" is missing" },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_free_ Error *why = NULL;
                Whole w;

                assert_int_equal(read_whole(table[i][0], &w, &why), -EBADMSG);
                if (!strstr(text_of(why), table[i][1]))
                        fail_msg("%s: %s", table[i][0], text_of(why));
                assert_true(!w.pool && !w.flat.name);
        }
}

static void test_writer(void **state) {
        _cleanup_json_ json_t *map = json_object(), *json = whole_write(&(Whole){ .map = map });

        assert_true(json_equal(json_object_get(json, "map"), map));
        assert_ptr_not_equal(json_object_get(json, "map"), map);
}

/* Text that no reader has checked survives a copy byte for byte, but never leaves the process. */
static void test_text_that_is_not_utf8(void **state) {
        _cleanup_json_ json_t *json = whole_write(&(Whole){ .text = "secr\xe9t" }), *list = json_object(),
                              *map = JSON_STRINGS("caf\xe9", "x");
        _cleanup_(pool_freep) Pool *pool = NULL;
        _cleanup_free_ Error *why = NULL, *in_list = NULL, *in_key = NULL;
        _cleanup_free_ char *text = NULL;
        Whole copy;

        record_copy(whole_type(), &(Whole){ .text = "secr\xe9t", .flat.name = "x" }, &pool, &copy);
        assert_string_equal(copy.text, "secr\xe9t");

        assert_int_equal(json_encode(json, JSON_COMPACT, &text, &why), -EILSEQ);
        assert_null(text);
        assert_string_equal(text_of(why), "the value of \"the-text\" is not UTF-8");

        json_object_set_new(list, "paths", json_from_strv((char *[]){ (char[]){ "/a" }, (char[]){ "/\xff" }, NULL }));
        assert_int_equal(json_encode(list, JSON_ENSURE_ASCII, &text, &in_list), -EILSEQ);
        assert_string_equal(text_of(in_list), "the value of \"paths\" is not UTF-8");

        assert_int_equal(json_encode(map, 0, &text, &in_key), -EILSEQ);
        assert_string_equal(text_of(in_key), "the name \"caf?\" is not UTF-8");
}

static void test_error_is_always_utf8(void **state) {
        _cleanup_free_ Error *error = error_new("%s is missing", "/caf\xe9/\xc3\xa4", advise_text("Create %s", "\xff"));
        _cleanup_json_ json_t *json = record_write(problem_type(), error);

        assert_string_equal(error->reasons[0].text, "/caf?/\xc3\xa4 is missing");
        assert_int_equal(json_check_text(json, NULL), 0);
}

static const json_t *look_up(const void *source, const char *key) {
        return json_object_get(source, key);
}

static void test_single_members(void **state) {
        _cleanup_json_ json_t *source = parse("{'name':1,'weight':5}"), *value = NULL;
        _cleanup_(pool_freep) Pool *pool = NULL;
        const char *key = NULL;
        Part p = {};

        record_read_members(part_type(), look_up, source, &pool, &p);
        assert_null(p.name);
        value = record_write_member(part_type(), &p, offsetof(Part, weight), &key);
        assert_string_equal(key, "weight");
        assert_int_equal(json_integer_value(value), 5);
}

static void test_file(void **state) {
        _cleanup_(whole_done) Whole w = {}, loaded = {}, none = {};
        _cleanup_free_ char *path = NULL;
        _cleanup_free_ Error *why = NULL;
        char dir[] = "/tmp/test-record-XXXXXX";

        assert_non_null(mkdtemp(dir));
        path = format("%s/whole.json", dir);
        assert_int_equal(whole_load(path, &none, NULL), -ENOENT);

        assert_int_equal(read_whole(FULL, &w, NULL), 0);
        assert_int_equal(whole_save(path, &w, NULL), 0);
        assert_int_equal(whole_load(path, &loaded, NULL), 0);
        assert_written(&loaded, FULL);

        assert_int_equal(whole_save(path, &(Whole){}, NULL), 0);
        assert_int_equal(whole_load(path, &none, &why), -EBADMSG);
        assert_non_null(strstr(text_of(why), "whole.json is damaged"));
        assert_int_equal(remove_tree(dir), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_round_trip),
                cmocka_unit_test(test_absent_null_and_unknown),
                cmocka_unit_test(test_empty_is_not_absent),
                cmocka_unit_test(test_invalid),
                cmocka_unit_test(test_writer),
                cmocka_unit_test(test_text_that_is_not_utf8),
                cmocka_unit_test(test_error_is_always_utf8),
                cmocka_unit_test(test_single_members),
                cmocka_unit_test(test_file),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
