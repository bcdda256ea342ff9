/* SPDX-License-Identifier: MIT */
#include "cli/load/load_parser.h"

#include <inttypes.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/escape.h"
#include "cli/load/load_source.h"
#include "run.h"

/* The results of the last parse(). */
static struct load_parser *parser;
static char *items; /* "LINE KEY=VALUE;" for each, then "LINE TEXT;" for each warning */

static bool expands;

static void
tear_down(void)
{
	load_parser_free(parser);
	free(items);
	parser = NULL;
	items = NULL;
}

static void
write_item(void *context, const struct load_item *item)
{
	FILE *out = context;

	fprintf(out, "%" PRIu64 " ", item->line);
	escape(item->key, out);
	fputc('=', out);
	escape(item->value, out);
	if (item->ttl_ms != 0)
		fprintf(out, " ttl %" PRIu64, item->ttl_ms);
	if (item->expires_ms != 0)
		fprintf(out, " until %" PRIu64, item->expires_ms);
	if (item->refusal != nullptr)
		fputs(" refused", out);
	fputc(';', out);
}

static bool
parse(enum load_format format, struct bytes text)
{
	size_t len;

	tear_down();

	char *copy = mem_copy(text.data, text.len);
	FILE *in = fmemopen(copy, text.len, "r");
	FILE *out = open_memstream(&items, &len);

	parser = load_parser_new(in, write_item, out);
	parser->expands = expands;

	bool is_ok = load_parser_run(parser, format);

	for (size_t i = 0; i < parser->source.warning_count; i++) {
		const struct source_warning *warning = &parser->source.warnings[i];

		fprintf(out, "%" PRIu64 " %s;", warning->line, warning->text);
	}
	ck_assert_int_eq(fclose(out), 0);
	ck_assert_int_eq(fclose(in), 0);
	free(copy);
	return is_ok;
}

/* Parses `start`, then `count` times `middle`, then `end`. */
static bool
parse_repeated(enum load_format format, const char *start, const char *middle,
	size_t count, const char *end)
{
	char *text;
	size_t len;
	FILE *out = open_memstream(&text, &len);

	fputs(start, out);
	for (size_t i = 0; i < count; i++)
		fputs(middle, out);
	fputs(end, out);
	ck_assert_int_eq(fclose(out), 0);

	bool is_ok = parse(format, bytes_of(text, len));

	free(text);
	return is_ok;
}

static const struct {
	enum load_format format;
	const char *text;
	const char *items;
} valid[] = {
	{FORMAT_DUMP,
		"\ufeff\r\n{\"key\":\"a\",\"value\":\"1\"}\r\n\r\n\ufeff "
		"{\"key\":\"b\",\"value\":\"2\"}\r\r",
		"2 a=1;4 b=2;"},
	{FORMAT_DUMP,
		"[\n {\n  \"key\": \"a\",\n  \"value\": \"}\\\"]\"\n },"
		"\n {\"key\":\"b\",\"value\":\"2\"}\n]\n{\"key\":\"a\","
		"\"value\":\"1\"}",
		"2 a=}\"];6 b=2;8 a=1;"},
	{FORMAT_DUMP,
		"[{\"dump\":\"begin\",\"format\":1}\n,{\"key\":\"a\",\"value\":\"1\"},"
		"{\"dump\":\"end\",\"count\":1}]",
		"2 a=1;"},
	{FORMAT_DUMP,
		"{\"key\":\"a\",\"value\":\"x\\u0000y\"}{\"key\":\"b\","
		"\"value_b64\":\"/w==\"}",
		"1 a=x\\x00y;1 b=\\xff;"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"ttl_ms\":1500.0}",
		"1 a=1 ttl 1500;"},
	{FORMAT_DUMP,
		"{\"key\":\"a\",\"value\":\"1\",\"ttl_ms\":0,\"expires\":null,"
		"\"comment\":\"c\"}",
		"1 a=1;"},
	{FORMAT_DUMP,
		"{\"key\":\"a\",\"value\":\"1\",\"ttl_ms\":5,\"expires\":\"1970-01-"
		"01T01:00:02+01:00\"}",
		"1 a=1 until 2000;"},
	{FORMAT_DUMP,
		"{\"key\":\"a\",\"value\":\"1\",\"expires\":\"1970-01-01T00:00:00Z\"}",
		"1 a=1 until 1;"},
	{FORMAT_DUMP,
		"{\"key\":\"a\",\"value\":\"1\",\"ttl\":0}\n{\"key\":\"a\","
		"\"value\":\"1\",\"ttl\":null}",
		"1 a=1;2 a=1;1 ignoring the unknown field \"ttl\";"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"flags\":0}",
		"1 a=1;1 ignoring the unknown field \"flags\";"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"lease_holder\":\"b\"}",
		"1 a=1;1 ignoring the unknown field \"lease_holder\";"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"operator\":\"Delia\"}",
		"1 a=1;1 ignoring the unknown field \"operator\";"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"action\":\"delegate\"}",
		"1 a=1;1 ignoring the unknown field \"action\";"},
	{FORMAT_DUMP,
		"{\"key\":\"a\",\"value\":\"1\",\"ttl\":2,\"expires\":\"1970-01-01T00:"
		"00:02Z\"}",
		"1 a=1 until 2000;1 ignoring the unknown field \"ttl\";"},
	{FORMAT_JSON, "{\"key\": \"a\",\"value\":\"1\",\"db\":{\"port\":2}}",
		"1 key=a;1 value=1;1 db/port=2;"},
	{FORMAT_CONSUL,
		"[{\"key\":\"a\",\"flags\":0,\"value\":\"AP8=\"},\n{\"key\":\"b\","
		"\"value\":null},\n{\"key\":\"c/\",\"flags\":0,\"value\":\"\"},"
		"\n{\"key\":\"d/\",\"flags\":7,\"value\":\"MQ==\"}]",
		"1 a=\\x00\\xff;2 b=;4 d/=1 refused;3 skipping an empty Consul "
		"directory entry;"},
	{FORMAT_CONSUL,
		"{\"Key\":\"a\",\"Value\":null,\"Flags\":0,\"Session\":\"s\"}"
		"{\"Key\":\"b\",\"Value\":null,\"Namespace\":\"team\"}"
		"{\"Key\":\"c\",\"Value\":null,\"Partition\":\"default\"}",
		"1 a= refused;1 b= refused;1 c=;"},
	{FORMAT_CONSUL, "{\"Key\":\"a\",\"Flags\":0,\"Value\":\"MQ==\"}", "1 a=1;"},
	{FORMAT_CONSUL, "[]", ""},
	{FORMAT_ETCD,
		"{\"header\":{\"member_id\":14593247367553392847,\"raft_term\":2},"
		"\"kvs\":[{\"key\":\"L2E=\",\"mod_revision\":2,\"value\":\"MQ==\"},"
		"{\"key\":\"Yg==\",\"lease\":7}],\"count\":2}",
		"1 /a=1;1 b= refused;"},
	{FORMAT_ETCD,
		"{\"header\":{\"member_id\":14593247367553392847,\"raft_term\":2}}",
		""},
	{FORMAT_ETCD,
		"{\"key\":\"L2E=\",\"mod_revision\":2,\"value\":\"MQ==\"}\n"
		"[{\"key\":\"L2E=\",\"mod_revision\":2,\"value\":\"MQ==\"}]",
		"1 /a=1;2 /a=1;"},
	{FORMAT_JSON,
		"{\"db\":{\"host\":\"x\",\"e\":{},\n\"port\":5432},\"on\":true,"
		"\"\":{\"\":\"\"}}",
		"1 db/host=x;2 db/port=5432;2 on=true;2 /=;"},
	{FORMAT_JSON,
		"{\"v\":1.10,\"id\":12345678901234567890,\"n\":null,\"l\":[ "
		"1e3,\n{\"a b\": \"\\\" \"} ]}",
		"1 v=1.10;1 id=12345678901234567890;1 l=[1e3,{\"a b\":\"\\\\\" \"}];1 "
		"skipping a null value;"},
	{FORMAT_ENV,
		"\ufeff# it's\r\n\r\nexport A = 1 2 \u00a0# c\r\nexport=\r\n"
		"C=#x#y\rD= # c",
		"3 A=1 2;4 export=;5 C=#x#y;6 D=;"},
	{FORMAT_ENV, "A=it's # Bob's\nB=[\"a\"] # \"b\"", "1 A=it's;2 B=[\"a\"];"},
	{FORMAT_ENV, "A=\"a\\n\\\"\\$b\\d # \\\nc\" # c\nB='$x\\n\r\ny'\nC=c:\\new\\",
		"1 A=a\\n\"$b\\\\d # c;3 B=$x\\\\n\\ny;5 C=c:\\\\new\\\\;"},
	{FORMAT_ENV, "A='it'\\''s '\"'\"\nB=a=b'c", "1 A=it's ';2 B=a=b'c;"},
	{FORMAT_ENV, "A=\"$B\"\nB=${A}\nC=$1",
		"1 A=$B refused;2 B=${A} refused;3 C=$1;"},
	{FORMAT_ENV, "A=\u201cx\u201d", "1 A=\u201cx\u201d refused;"},
	{FORMAT_JSON, "{\"a\":{\"b\":1},\"a\":{\"c\":2}}{\"a\":{\"b\":3,\"c\":null}}",
		"1 a/b=1;1 a/c=2;1 a/b=3;1 a/c= refused;"},
};

START_TEST(valid_input_gives_its_items)
{
	bool is_ok = parse(valid[_i].format, bytes_of_string(valid[_i].text));

	ck_assert_msg(is_ok, "%s", parser->source.error);
	ck_assert_str_eq(items, valid[_i].items);
}
END_TEST

/* Moves each byte of the text across the end of the first chunk. */
START_TEST(a_chunk_can_end_anywhere)
{
	const char *text = valid[_i].text;

	for (size_t i = 1; i <= strlen(text); i++) {
		char *padded =
			mem_format("%*s%s", (int)(SOURCE_CHUNK_SIZE - i), "", text);

		parse(valid[_i].format, bytes_of_string(padded));
		free(padded);
		if (strcmp(items, valid[_i].items) != 0)
			ck_abort_msg("after %zu bytes: %s%s", i, items,
				parser->source.error);
	}
}
END_TEST

static const struct {
	enum load_format format;
	const char *text;
	uint64_t line;
	const char *error;
} invalid[] = {
	{FORMAT_DUMP, "\n \n", 0, "is empty"},
	{FORMAT_DUMP, "1\n", 1, "expected a JSON object"},
	{FORMAT_DUMP, "{\"dump\":\"begin\",\"format\":1}\n", 1, "dump is truncated"},
	{FORMAT_DUMP,
		"{\"dump\":\"begin\",\"format\":1}\n{\"dump\":\"begin\","
		"\"format\":1}\n",
		2, "unexpected dump header"},
	{FORMAT_DUMP,
		"{\"dump\":\"begin\",\"format\":1}\n{\"dump\":\"end\","
		"\"count\":1}",
		2, "missing lines: found 0 keys, expected 1"},
	{FORMAT_DUMP,
		"{\"dump\":\"begin\",\"format\":1}\n{\"dump\":\"end\","
		"\"count\":0}\n{\"dump\":\"end\",\"count\":0}\n",
		3, "after the dump trailer"},
	{FORMAT_DUMP, "{\"dump\":\"begin\",\"format\":3}", 1,
		"unsupported dump format 3"},
	{FORMAT_DUMP, "{\"dump\":\"begin\",\"format\":1}\n{}", 2, "\"key\" is missing"},
	{FORMAT_DUMP, "{\"key\":1,\"value\":\"\"}", 1, "not a string"},
	{FORMAT_DUMP, "{\"key\":\"a\"}", 1, "either \"value\" or"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":2}", 1, "as a string"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"value_b64\":\"\"}", 1,
		"either \"value\" or"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value_b64\":\"!\"}", 1, "not base64"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"expires\":5}", 1, "RFC 3339"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"ttl_ms\":-1}", 1,
		"an integer from"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"ttl_ms\":1.5}", 1,
		"an integer from"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"ttl_ms\":1e16}", 1,
		"an integer from"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"ttl_ms\":\"5\"}", 1,
		"an integer from"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"TTL\":\"1h\"}", 1,
		"\"TTL\" is not supported"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"expires_at\":1}", 1,
		"not supported"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"encoding\":\"base64\"}", 1,
		"value_b64"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"op\":\"delete\"}", 1,
		"rumor del"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"cut\":true}", 1, "truncated"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"ephemeral\":\"yes\"}", 1,
		"true or false"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"value\":\"2\"}", 1,
		"duplicate"},
	{FORMAT_DUMP,
		"{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"b\",\"value\":\"2\"\n"
		"{\"key\":\"a\",\"value\":\"1\"}",
		2, "line ends inside"},
	{FORMAT_DUMP,
		"{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"b\",\"value\":\"2\n"
		"{\"key\":\"a\",\"value\":\"1\"}",
		2, "invalid JSON"},
	{FORMAT_DUMP, "{\n\"key\": \"a\",\n\"value\" \"1\"\n}", 3, "invalid JSON"},
	{FORMAT_DUMP,
		"[{\"key\":\"a\",\"value\":\"1\"},\n{\"key\":\"b\",\"value\":\"2\"}", 2,
		"input is truncated"},
	{FORMAT_DUMP, "[{\"key\":\"a\",\"value\":\"1\"},]", 1, "trailing comma"},
	{FORMAT_DUMP, "// c\n{}", 1, "comments"},
	{FORMAT_JSON, "{\"a\":1,\"b\":x}", 1, "column 12"},
	{FORMAT_DUMP,
		"[{\"key\":\"a\",\"value\":\"1\"}{\"key\":\"b\",\"value\":\"2\"}]", 1,
		"expected ','"},
	{FORMAT_DUMP, "[{\"key\":\"a\",\"flags\":0,\"value\":\"MQ==\"}]", 1,
		"--format consul"},
	{FORMAT_DUMP,
		"{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"a/\",\"flags\":0,"
		"\"value\":null}",
		2, "--format consul"},
	{FORMAT_DUMP,
		"{\"header\":{\"member_id\":14593247367553392847,\"raft_term\":2},"
		"\"kvs\":[{\"key\":\"L2E=\",\"mod_revision\":2,\"value\":\"MQ==\"}]}",
		1, "--format etcd"},
	{FORMAT_DUMP,
		"{\"header\":{\"member_id\":14593247367553392847,\"raft_term\":2}}", 1,
		"--format etcd"},
	{FORMAT_DUMP,
		"{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"L2E=\",\"mod_revision\":2,"
		"\"value\":\"MQ==\"}",
		2, "--format etcd"},
	{FORMAT_DUMP, "# c\n\nexport A=1", 1, "--format env"},
	{FORMAT_DUMP, "{\"db\":{\"host\":\"x\"}}", 1, "--format json"},
	{FORMAT_DUMP, "{\"key\":\"k\",\"port\":1}", 1, "--format json"},
	{FORMAT_JSON, "{\"key\":\"a\",\"value\":\"1\"}", 1, "omit --format"},
	{FORMAT_JSON,
		"{\"header\":{\"member_id\":14593247367553392847,\"raft_term\":2}}", 1,
		"--format etcd"},
	{FORMAT_DUMP, "export\tA=1", 1, "--format env"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"1\",\"ttlSeconds\":5}", 1,
		"not supported"},
	{FORMAT_JSON, "[1]", 1, "expected a JSON object"},
	{FORMAT_JSON, "{\"a\":{\"b\":1}\n", 2, "input is truncated"},
	{FORMAT_JSON, "{\"a\":1,}", 1, "trailing comma"},
	{FORMAT_JSON, "{\"a\":{\"b\":1},\n\"a/b\":2}", 2, "a/b occurs again"},
	{FORMAT_JSON, "{\"a\":1,\"a\":{\"b\":2}}", 1, "a occurs again"},
	{FORMAT_JSON, "{\"a\":{\"b\":2},\"a\":null}", 1, "a occurs again"},
	{FORMAT_JSON, "{a:1}", 1, "a name"},
	{FORMAT_JSON, "{\"a\" 1}", 1, "':'"},
	{FORMAT_JSON, "{\"a\":01}", 1, "invalid JSON"},
	{FORMAT_JSON, "{\"a\":}", 1, "a value"},
	{FORMAT_CONSUL, "[{\"key\":\"a\",\"value\":\"1\"}]", 1,
		"a: \"value\" is missing or not base64"},
	{FORMAT_CONSUL, "{\"key\":\"a\"}", 1, "missing"},
	{FORMAT_CONSUL, "{\"key\":\"L2E=\",\"mod_revision\":2,\"value\":\"MQ==\"}", 1,
		"--format etcd"},
	{FORMAT_CONSUL, "{\"key\":\"a\",\"value\":\"abcd\",\"origin\":\"n\"}", 1,
		"omit --format"},
	{FORMAT_ETCD,
		"{\"header\":{\"member_id\":14593247367553392847,\"raft_term\":2},"
		"\"kvs\":[{\"key\":\"L2E=\",\"mod_revision\":2,\"value\":\"MQ==\"}],"
		"\"more\":true}",
		1, "--limit"},
	{FORMAT_ETCD,
		"{\"header\":{\"member_id\":14593247367553392847,\"raft_term\":2},"
		"\"count\":3}",
		1, "--count-only"},
	{FORMAT_ETCD,
		"{\"header\":{\"member_id\":14593247367553392847,\"raft_term\":2},"
		"\"kvs\":[{\"key\":\"L2E=\",\"mod_revision\":2,\"value\":\"MQ==\"}]",
		1, "input is truncated"},
	{FORMAT_ETCD,
		"{\"header\":{\"member_id\":14593247367553392847,\"raft_term\":2},"
		"\"kvs\":1}",
		1, "not an array"},
	{FORMAT_ETCD, "{\"key\":\"a\",\"value\":\"1\"}", 1,
		"\"key\" is missing or not base64"},
	{FORMAT_ETCD, "{\"key\":\"L2E=\",\"value\":\"1\"}", 1, "/a: \"value\""},
	{FORMAT_ENV, "A=1\nB\n", 2, "NAME=VALUE"},
	{FORMAT_ENV, "A B=1", 1, "NAME=VALUE"},
	{FORMAT_ENV, "A=1\nB=\"x\nC=2\n", 2, "missing closing quote (\")"},
	{FORMAT_ENV, "A=\"x\nB=\"y\"\n", 1, "text after it on line 2"},
	{FORMAT_ENV, "A='x'y", 1, "text after"},
	{FORMAT_ENV, "{\"a\":1}", 1, "--format json"},
};

/* Values that end in the byte of a Latin-1 space, and syntax on which dialects agree.
 */
static const char *const literal_values[] = {"Citt\u00e0", "S\u00ed",
	"\u041a\u041d\u0420", "\u51e6\u7406\u4e2d", "\U0001f62d", "voil\u00e0#2024",
	"\u0d28\u0d4d\u200d", "C:\\temp\\", "\\\\host\\c$", "^\\d+\\.\\d+\\$",
	"{\"a\": \"b\\\" C=1\"}", "it's Bob's", "--name=\"a b\"", "host=db user=ann",
	"-e A=1", "Server=a;Database=b;", "(objectClass=person)", "a`b", "~/x"};

START_TEST(an_unquoted_value_is_stored_as_it_is)
{
	char *text = mem_format("; c\nA=%s \r\r\nB=1", literal_values[_i]);
	char *escaped = escape_string(bytes_of_string(literal_values[_i]));
	char *expected = mem_format("2 A=%s;3 B=1;", escaped);

	ck_assert_msg(
		parse(FORMAT_ENV, bytes_of_string(text)), "%s", parser->source.error);
	ck_assert_str_eq(items, expected);
	free(text);
	free(escaped);
	free(expected);
}
END_TEST

START_TEST(the_last_byte_of_another_encoding_is_not_trimmed)
{
	ck_assert(!parse(FORMAT_ENV, bytes_of_string("A=x\xa0\n")));
	ck_assert_ptr_nonnull(strstr(parser->source.error, "byte 0xa0"));
}
END_TEST

/* Each has several meanings. */
static const char *const dialect_lines[] = {"A=one\\", "A=-a \\", "A=a\\ b", "A=\\$x",
	"A=a\\\\b", "A=`it's \"x\"`", "A=x`date`", "A=$'a\\nb'", "A=1 B=2",
	"export a=1 b=2", "A=1; export A", "export A=1;", "A=a\"b c\"", "A=a'b c'",
	"export A=--x=\"a b\"", "export A=(1 2)", "export A=~/x", "A=\"it\\'s\"",
	"A=\"a\\fb\"", "A='it\\'s'", "A: 1", "A+=1", "declare -x A=1", "export A",
	"'A'=1", "A='a'#b", "A={\"a\":\"x #y\"}", "A=--name='a #b'"};

START_TEST(a_line_of_one_dialect_is_refused)
{
	char *text = mem_format("Y=1\n%s\nZ=1\n", dialect_lines[_i]);

	ck_assert_msg(!parse(FORMAT_ENV, bytes_of_string(text)), "%s", items);
	ck_assert_uint_eq(parser->source.error_line, 2);
	free(text);
}
END_TEST

static const struct {
	const char *value;
	const char *expanded; /* NULL if it is refused */
} references[] = {
	{"${A}/$A.$A", "x y/x y.x y"},
	{"\"${A} \\${A}\"", "x y ${A}"},
	{"'${A}'", "${A}"},
	{"\\$A", "$A"},
	{"${Q}", "$A"},
	{"${E:-d}${E-d}${N-n}${A:-d}", "dnx y"},
	{"5$ $1", "5$ $1"},
	{"${N}", NULL},
	{"$PATH", NULL},
	{"${B}", NULL},
	{"${A", NULL},
	{"${A:?x}", NULL},
	{"$(date)", NULL},
	{"pa$$word", NULL},
	{"${N:-${A}}", NULL},
	{"${N:-a #b}", NULL},
};

START_TEST(references_are_expanded_on_request)
{
	char *text = mem_format("A=x y\nE=\nQ='$A'\nB=%s\n", references[_i].value);

	expands = true;

	bool is_ok = parse(FORMAT_ENV, bytes_of_string(text));

	expands = false;
	free(text);
	ck_assert(is_ok == (references[_i].expanded != NULL));
	if (is_ok) {
		text = mem_format("4 B=%s;", references[_i].expanded);
		ck_assert_pstr_eq(strstr(items, "4 B="), text);
		free(text);
	} else {
		ck_assert_uint_eq(parser->source.error_line, 4);
	}
}
END_TEST

START_TEST(references_cannot_grow_without_bound)
{
	expands = true;
	ck_assert(!parse_repeated(FORMAT_ENV, "A=x\n", "A=$A$A\n", 100, ""));
	expands = false;
	ck_assert(parser->is_too_long);
}
END_TEST

START_TEST(the_window_slides_over_a_long_input)
{
	static const char line[] =
		"{\"key\":\"\u00e0\",\"value\":\"\",\"note\":\"%1000s\"}\r\n";
	char *middle = mem_format(line, "");

	ck_assert(!parse_repeated(FORMAT_DUMP, "", middle, 30000, "x"));
	ck_assert_uint_eq(parser->item_count, 30000);
	ck_assert_uint_eq(parser->source.error_line, 30001);
	free(middle);
}
END_TEST

static void
assert_error(uint64_t line, const char *error)
{
	ck_assert_msg(strstr(parser->source.error, error) != NULL,
		"\"%s\" lacks \"%s\"", parser->source.error, error);
	ck_assert_uint_eq(parser->source.error_line, line);
}

START_TEST(invalid_input_gives_a_line_and_a_reason)
{
	ck_assert(!parse(invalid[_i].format, bytes_of_string(invalid[_i].text)));
	assert_error(invalid[_i].line, invalid[_i].error);
}
END_TEST

START_TEST(other_encodings_are_refused)
{
	ck_assert(!parse(FORMAT_ENV, bytes_of("\xff\xfeX\0=\0", 6)));
	assert_error(1, "iconv -f UTF-16 -t UTF-8");
	ck_assert(!parse(FORMAT_ENV, bytes_of("X\0=\0", 4)));
	assert_error(1, "iconv -f UTF-16LE -t UTF-8");
	ck_assert(!parse(FORMAT_ENV, bytes_of_string("# \xfc\nA=gr\xfcn\n")));
	assert_error(2, "(byte 0xfc); if it is WINDOWS-1252");
	ck_assert(!parse(FORMAT_JSON, bytes_of_string("{\n\"a\": \"\xe4pfel \xfc\"}")));
	assert_error(2, "(byte 0xe4); if it is WINDOWS-1252");
	ck_assert(!parse(FORMAT_DUMP, bytes_of_string("{\"key\":\"gr\xfcn\"}")));
	assert_error(1, "(byte 0xfc); if it is WINDOWS-1252");
	ck_assert(!parse(FORMAT_ENV, bytes_of("A=1\nB=\0\n", 8)));
	assert_error(2, "NUL");
}
END_TEST

static const struct {
	enum load_format format;
	const char *start;
	const char *middle; /* repeated until the text is too long */
	uint64_t line;
	const char *error;
} oversized[] = {
	{FORMAT_DUMP, "\n{\"key\":\"a\",\"value\":\"", "x", 2, "at most 1 MiB"},
	{FORMAT_DUMP, "{\"key\":\"a\",\"value\":[", "true,", 1, "at most 1 MiB"},
	{FORMAT_DUMP, "{\"key\":\"a\"\n", "{\"key\":\"a\"}\n", 1, "line ends inside"},
	{FORMAT_DUMP, "{\"a\":[", "true,", 1, "--format json"},
	{FORMAT_DUMP, "{\"kvs\":[", "{\"key\":\"L2E=\",\"create_revision\":2},", 1,
		"--format etcd"},
	{FORMAT_JSON, "", "{\"a\":", 1, "key exceeds"},
	{FORMAT_ENV, "A=1\nB='", "x", 2, "at most 1 MiB"},
	{FORMAT_JSON, "{\"key\":\"a\",\"value\":\"", "x", 1, "omit --format"},
	{FORMAT_ENV, "#", "x", 1, "at most 1 MiB"},
	{FORMAT_DUMP, "[", " ", 1, "white space"},
	{FORMAT_ENV, "", " ", 1, "white space"},
	{FORMAT_ENV, "A=", " ", 1, "at most 1 MiB"},
	{FORMAT_ENV, "A=", "''", 1, "at most 1 MiB"},
};

START_TEST(an_oversized_entry_is_refused)
{
	size_t count =
		(LOAD_TEXT_SIZE_MAX + SOURCE_CHUNK_SIZE) / strlen(oversized[_i].middle);

	ck_assert(!parse_repeated(oversized[_i].format, oversized[_i].start,
		oversized[_i].middle, count, ""));
	assert_error(oversized[_i].line, oversized[_i].error);
	ck_assert(parser->is_too_long ==
		  (strcmp(oversized[_i].error, "at most 1 MiB") == 0));
}
END_TEST

START_TEST(the_largest_value_fits_with_every_byte_escaped)
{
	ck_assert(parse_repeated(FORMAT_DUMP, "{\"key\":\"a\",\"value\":\"", "\\u0078",
		(size_t)1 << 20, "\"}"));
	ck_assert_uint_eq(strlen(items), strlen("1 a=;") + ((size_t)1 << 20));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("load_parser");
	TCase *tcase = add_case(suite, "load_parser");

	tcase_add_checked_fixture(tcase, NULL, tear_down);
	tcase_add_loop_test(tcase, valid_input_gives_its_items, 0, countof(valid));
	tcase_add_loop_test(tcase, a_chunk_can_end_anywhere, 0, countof(valid));
	tcase_add_loop_test(
		tcase, invalid_input_gives_a_line_and_a_reason, 0, countof(invalid));
	tcase_add_test(tcase, other_encodings_are_refused);
	tcase_add_loop_test(
		tcase, an_oversized_entry_is_refused, 0, countof(oversized));
	tcase_add_test(tcase, the_largest_value_fits_with_every_byte_escaped);
	tcase_add_loop_test(tcase, an_unquoted_value_is_stored_as_it_is, 0,
		countof(literal_values));
	tcase_add_test(tcase, the_last_byte_of_another_encoding_is_not_trimmed);
	tcase_add_loop_test(
		tcase, a_line_of_one_dialect_is_refused, 0, countof(dialect_lines));
	tcase_add_loop_test(
		tcase, references_are_expanded_on_request, 0, countof(references));
	tcase_add_test(tcase, references_cannot_grow_without_bound);
	tcase_add_test(tcase, the_window_slides_over_a_long_input);
	return run_suite(suite);
}
