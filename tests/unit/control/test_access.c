/* SPDX-License-Identifier: MIT */
#include "control/call/access.h"

#include <errno.h>
#include <inttypes.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "conf/conf.h"
#include "control/methods/methods.h"
#include "gossip/node_parts.h"
#include "one_world.h"
#include "run.h"

#define ALICE 1001
#define STAFF 2000
#define OPS 3000

/* The built-in groups. */
#define READERS (4000 + ACCESS_READ)
#define WRITERS (4000 + ACCESS_WRITE)
#define ADMINS (4000 + ACCESS_ADMIN)

/* --- who calls --- */

/* What the kernel says of the other end of each connection. */
static struct ucred peer;
static const gid_t groups[] = {STAFF, OPS};
static size_t group_count;

/* glibc renames the function where time_t has been widened. */
#if defined(_TIME_BITS) && defined(__TIMESIZE) && _TIME_BITS > __TIMESIZE
#define __real_getsockopt __real___getsockopt64
#define __wrap_getsockopt __wrap___getsockopt64
#endif

int __real_getsockopt(int fd, int level, int option, void *value, socklen_t *size);
int __wrap_getsockopt(int fd, int level, int option, void *value, socklen_t *size);

int
__wrap_getsockopt(int fd, int level, int option, void *value, socklen_t *size)
{
	socklen_t groups_size = (socklen_t)(group_count * sizeof(groups[0]));

	if (level != SOL_SOCKET || (option != SO_PEERCRED && option != SO_PEERGROUPS))
		return __real_getsockopt(fd, level, option, value, size);
	if (option == SO_PEERCRED) {
		memcpy(value, &peer, sizeof(peer));
		return 0;
	}
	if (*size < groups_size) {
		*size = groups_size;
		errno = ERANGE;
		return -1;
	}
	if (groups_size > 0)
		memcpy(value, groups, groups_size);
	*size = groups_size;
	return 0;
}

static struct conf *conf;
static const char *history_access;

static enum err
invite(void *context, char text[INVITATION_SIZE], char reason[KEY_REASON_SIZE])
{
	(void)context;
	text[0] = reason[0] = '\0';
	return ERR_OK;
}

static void
open_world(const char *rules)
{
	conf = conf_new();
	conf_assign(conf, conf_key_find("control.rules"), rules, false, "test");
	conf_assign(
		conf, conf_key_find("history.access"), history_access, false, "test");
	ck_assert_int_eq(conf_check(conf), ERR_OK);
	for (size_t i = 0; i < conf->control.rules.count; i++) {
		struct control_rule *rule = &conf->control.rules.items[i];

		if (rule->is_builtin && rule->whom == RULE_FOR_GROUP)
			rule->id = 4000 + (uint32_t)rule->access;
	}
	world_init(&world);
	world.settings.rules = conf->control.rules;
	world.settings.history_needs_write = conf->control.history_needs_write;
	world.invitations.invite = invite;
	world_start(&world);
	world_put(&world, "app/a", "1");
	world_put(&world, "db/a", "1");
}

static void
close_world(void)
{
	world_close(&world);
	conf_free(conf);
}

static void
set_up(void)
{
	peer = (struct ucred){.pid = 42, .uid = ALICE, .gid = STAFF};
	group_count = 0;
	history_access = "read";
}

/* --- what is allowed --- */

static const struct {
	const char *rules;
	const char *method;
	const char *params;
	int code;
} cases[] = {
	/* By default, only the members, the status and the services are open. */
	{"", "member.list", "{}", 0},
	{"", "cluster.status", "{}", 0},
	{"", "kv.list", "{\"prefix\":\"service/\"}", 0},
	{"", "kv.list", "{\"prefix\":\"service\"}", 6},
	{"", "kv.list", "{\"prefix\":[\"service/\",\"app/\"]}", 6},
	{"", "kv.list", "{\"keys_only\":true}", 6},
	{"", "kv.list", "{\"fact\":\"load\"}", 6},
	{"", "kv.get", "{\"key\":\"app/a\"}", 6},
	{"", "kv.reach", "{\"key\":\"app/a\"}", 6},
	{"", "kv.watch", "{\"changes_only\":true}", 6},
	{"", "cluster.wait", "{\"key\":\"app/a\",\"value\":\"1\"}", 6},
	{"", "cluster.wait", "{\"key\":\"service/a\",\"gone\":\"app/a\"}", 6},
	{"", "cluster.diff", "{\"node\":\"web2\"}", 6},
	{"", "kv.set", "{\"key\":\"service/a\",\"value\":\"\"}", 6},
	{"", "member.leave", "{}", 6},

	/* A denial for an unknown name applies to all, and keeps its rank. */
	{"all read, user:no-such-user deny db/", "kv.get", "{\"key\":\"db/a\"}", 6},
	{"all read, user:no-such-user deny db/", "kv.get", "{\"key\":\"app/a\"}", 0},
	{"all read, group:no-such-group deny db/", "kv.get", "{\"key\":\"db/a\"}", 6},
	{"group:2000 read db/, user:no-such-user deny db/", "kv.get",
		"{\"key\":\"db/a\"}", 6},

	/* A key has to begin with the prefix. */
	{"user:1001 read app/", "kv.get", "{\"key\":\"app/a\"}", 0},
	{"user:1001 read app/", "kv.get", "{\"key\":\"db/a\"}", 6},
	{"user:1001 read app/", "kv.get", "{\"key\":\"app\"}", 6},
	{"user:1001 read", "kv.get", "{\"key\":\"db/a\"}", 0},
	{"user:1001 read db/, all read app/", "kv.get", "{\"key\":\"app/a\"}", 0},

	/* A right includes those below it. */
	{"user:1001 read", "kv.set", "{\"key\":\"app/a\",\"value\":\"\"}", 6},
	{"user:1001 read", "kv.touch", "{\"key\":\"app/a\",\"ttl_ms\":0}", 6},
	{"user:1001 read", "kv.delete", "{\"key\":\"app/a\"}", 6},
	{"user:1001 write app/", "kv.get", "{\"key\":\"app/a\"}", 0},
	{"user:1001 write app/", "kv.set", "{\"key\":\"app/a\",\"value\":\"\"}", 0},
	{"user:1001 write app/", "kv.touch", "{\"key\":\"app/a\",\"ttl_ms\":0}", 0},
	{"user:1001 write app/", "kv.delete", "{\"key\":\"app/a\"}", 0},
	{"user:1001 write app/", "kv.delete", "{\"key\":\"db/a\"}", 6},
	{"user:1001 write", "member.leave", "{}", 6},
	{"user:1001 write", "cluster.invite", "{}", 6},
	{"user:1001 admin", "cluster.invite", "{}", 0},
	{"user:1001 write", "cluster.accept", "{\"invitation\":\"x\"}", 6},
	{"user:1001 write", "keys.rotate", "{}", 6},
	{"user:1001 write", "member.join", "{\"addresses\":[\"a\"]}", 6},
	{"user:1001 admin", "member.join", "{\"addresses\":[\"a\"]}", 0},
	{"user:1001 admin", "kv.delete", "{\"key\":\"db/a\"}", 0},

	/* Whom a rule is about. */
	{"all read", "kv.get", "{\"key\":\"app/a\"}", 0},
	{"user:1002 read", "kv.get", "{\"key\":\"app/a\"}", 6},
	{"group:2000 read", "kv.get", "{\"key\":\"app/a\"}", 0},
	{"group:3000 read", "kv.get", "{\"key\":\"app/a\"}", 6},
	{"group:1001 read", "kv.get", "{\"key\":\"app/a\"}", 6},
	{"user:2000 read", "kv.get", "{\"key\":\"app/a\"}", 6},
	{"user:there-is-no-such read", "kv.get", "{\"key\":\"app/a\"}", 6},

	/* Several keys need the right to all of them. */
	{"user:1001 read app/", "kv.list", "{}", 6},
	{"user:1001 read app/", "kv.list", "{\"prefix\":\"a\"}", 6},
	{"user:1001 read app/", "kv.list", "{\"prefix\":\"app/\"}", 0},
	{"user:1001 read app/", "kv.list", "{\"prefix\":\"app/a\"}", 0},
	{"user:1001 read app/", "kv.list", "{\"prefix\":[\"app/\",\"db/\"]}", 6},
	{"user:1001 read app/, all read db/", "kv.list",
		"{\"prefix\":[\"app/\",\"db/\"]}", 0},
	{"user:1001 read app/", "kv.list", "{\"prefix\":[]}", -32602},
	{"user:1001 read app/", "kv.list", "{\"fact\":\"load\"}", 6},
	{"user:1001 read @", "kv.list", "{\"fact\":\"load\"}", 0},
	{"user:1001 read @", "kv.list", "{}", 6},
	{"user:1001 read app/", "kv.watch", "{}", 6},
	{"user:1001 read app/", "kv.watch", "{\"prefix\":\"app/new\"}", 0},
	{"user:1001 read app/", "cluster.diff", "{\"node\":\"web2\"}", 6},
	{"user:1001 read", "cluster.replicate", "{}", 6},
	{"user:1001 write app/", "cluster.replicate", "{}", 6},
	{"user:1001 read", "cluster.diff", "{\"node\":\"web2\"}", 1},
	{"user:1001 write app/", "member.forget", "{\"node\":\"web2\"}", 6},
	{"user:1001 write", "member.forget", "{\"node\":\"web2\"}", 1},

	/* Facts of this node, which is web1, have two names. */
	{"user:1001 write @self/load", "kv.set",
		"{\"key\":\"@web1/load\",\"value\":\"\"}", 0},
	{"user:1001 write @web1/load", "kv.set",
		"{\"key\":\"@self/load\",\"value\":\"\"}", 0},
	{"user:1001 write @self/load", "kv.set",
		"{\"key\":\"@self/other\",\"value\":\"\"}", 6},
	{"user:1001 read @web1", "kv.list", "{\"prefix\":\"@web1\"}", 0},
	{"user:1001 read @web1", "kv.list", "{\"prefix\":\"@web10\"}", 6},

	/* Whoever may read anything sees the members, but waits only for keys to which
	 * there is a right. */
	{"user:1001 read app/", "member.list", "{}", 0},
	{"user:1001 read app/", "cluster.status", "{}", 0},
	{"user:1001 read app/", "server.metrics", "{}", 0},
	{"user:1002 read app/", "member.list", "{}", 6},
	{"user:1001 read app/", "cluster.wait", "{\"members\":1}", 0},
	{"user:1001 read app/", "cluster.wait", "{\"key\":\"app/a\"}", 0},
	{"user:1001 read app/", "cluster.wait", "{\"key\":\"db/a\"}", 6},
	{"user:1001 read app/", "cluster.wait", "{\"gone\":\"db/b\"}", 6},
	{"user:1001 read app/", "cluster.wait", "{\"fact\":\"load\"}", 6},

	/* A denial closes every request that includes its keys, and no other. */
	{"all write, all deny db/", "kv.get", "{\"key\":\"db/a\"}", 6},
	{"all deny db/, all write", "kv.delete", "{\"key\":\"db/a\"}", 6},
	{"all write, all deny db/", "kv.get", "{\"key\":\"db\"}", 1},
	{"all write, all deny db/", "kv.list", "{\"prefix\":\"d\"}", 6},
	{"all write, all deny db/", "kv.list", "{\"prefix\":[\"app/\",\"db/a\"]}", 6},
	{"all write, all deny db/", "kv.list", "{\"prefix\":\"app/\"}", 0},
	{"all write, all deny db/", "kv.watch", "{}", 6},
	{"all write, all deny db/", "cluster.diff", "{\"node\":\"web2\"}", 6},
	{"all write, all deny db/", "cluster.wait", "{\"gone\":\"db/b\"}", 6},
	{"all write, all deny db/", "history.list", "{\"prefix\":\"\"}", 6},
	{"all write, all deny db/", "history.list", "{\"prefix\":\"app/\"}", 7},
	{"all write, all deny db/", "cluster.status", "{}", 0},
	{"all deny db/", "cluster.status", "{}", 6},
	{"all deny db/", "kv.get", "{\"key\":\"app/a\"}", 6},
	{"all write, all deny-write db/", "kv.list", "{}", 0},
	{"all write, all deny-write db/", "kv.delete", "{\"key\":\"db/a\"}", 6},
	{"all write, all deny-write db/", "history.plan", "{\"key\":\"db/a\"}", 6},
	{"all write, all deny @self/to", "kv.set",
		"{\"key\":\"@web1/token\",\"value\":\"\"}", 6},
	{"all read, all deny @self/to", "kv.list", "{\"fact\":\"token\"}", 6},
	{"all read, all deny @self/to", "kv.list", "{\"fact\":\"load\"}", 0},
	{"all read, all deny @web2", "kv.list", "{\"fact\":\"load\"}", 6},

	/* Only admin and narrower grants override it. */
	{"all deny db/, group:2000 admin", "kv.list", "{}", 0},
	{"all deny db/, all read db/", "kv.get", "{\"key\":\"db/a\"}", 6},
	{"all deny db/, all read db/a", "kv.get", "{\"key\":\"db/a\"}", 0},
	{"all deny db/, user:1001 read", "kv.get", "{\"key\":\"db/a\"}", 6},
	{"all deny db/, all read, group:2000 read db/", "kv.list", "{}", 0},
	{"all deny db/, all write, user:1001 read db/", "kv.delete",
		"{\"key\":\"db/a\"}", 6},
	{"user:1001 deny db/, all read db/a", "kv.get", "{\"key\":\"db/a\"}", 6},
	{"all deny db/, all read db/a, all deny db/a/", "kv.list",
		"{\"prefix\":\"db/a\"}", 6},
};

START_TEST(a_method_needs_a_rule_for_its_keys)
{
	open_world(cases[_i].rules);
	ck_assert_msg(world_code(&world, cases[_i].method, cases[_i].params) ==
			      cases[_i].code,
		"%s: %s %s", cases[_i].rules, cases[_i].method, cases[_i].params);
	close_world();
}
END_TEST

static const struct {
	const char *rules;
	gid_t group;
	int level; /* how many of status, read, write and admin it has */
} group_cases[] = {
	{"", STAFF, 1},
	{"", READERS, 2},
	{"", WRITERS, 3},
	{"", ADMINS, 4},

	/* Configured rules displace the defaults, but not the other two groups. */
	{"user:1002 read", STAFF, 0},
	{"user:1002 read", ADMINS, 0},
	{"user:1002 read", READERS, 2},
	{"user:1002 read", WRITERS, 3},
	{"all deny", WRITERS, 3},

	/* Denials apply to those too. */
	{"all deny app/", WRITERS, 1},
	{"user:1001 deny-write", WRITERS, 2},
};

START_TEST(the_groups_have_their_access)
{
	static const char *const calls[][2] = {
		{"member.list", "{}"},
		{"kv.get", "{\"key\":\"app/a\"}"},
		{"kv.delete", "{\"key\":\"app/a\"}"},
		{"cluster.invite", "{}"},
	};

	peer.gid = group_cases[_i].group;
	open_world(group_cases[_i].rules);
	for (int i = 0; i < (int)countof(calls); i++)
		ck_assert_int_eq(world_code(&world, calls[i][0], calls[i][1]),
			i < group_cases[_i].level ? 0 : 6);
	close_world();
}
END_TEST

static const struct {
	const char *rules;
	bool is_shown;
} fingerprint_cases[] = {
	{"", false},
	{"all read app/", false},
	{"all read, all deny db/", false},
	{"all read", true},
	{"user:1001 admin", true},
};

START_TEST(only_a_reader_of_all_keys_sees_the_sum_of_their_hashes)
{
	char sum[17];

	open_world(fingerprint_cases[_i].rules);

	json_t *answer = world_call(&world, "cluster.status", "{}");
	const char *shown = text_at(json_object_get(answer, "result"), "fingerprint");

	snprintf(sum, sizeof(sum), "%016" PRIx64, world.node->store.fingerprint);
	ck_assert_uint_eq(strlen(shown), 16);
	ck_assert_int_eq(strcmp(shown, sum) == 0, fingerprint_cases[_i].is_shown);
	json_decref(answer);
	close_world();
}
END_TEST

START_TEST(a_supplementary_group_counts)
{
	group_count = 2;
	open_world("group:3000 read");
	ck_assert_int_eq(world_code(&world, "kv.get", "{\"key\":\"app/a\"}"), 0);
	close_world();
}
END_TEST

START_TEST(root_and_the_user_of_the_daemon_may_do_all)
{
	const uid_t trusted[] = {0, geteuid()};

	for (size_t i = 0; i < 2; i++) {
		peer.uid = trusted[i];
		open_world("user:1001 read");
		ck_assert_int_eq(world_code(&world, "member.leave", "{}"), 0);
		close_world();
	}
}
END_TEST

/* Whatever is added to the table. */
START_TEST(no_method_answers_who_has_no_right)
{
	open_world("user:1002 admin");
	for (const struct method *method = method_table; method->name != NULL; method++)
		ck_assert_msg(world_code(&world, method->name, "{}") != 0, "%s",
			method->name);
	close_world();
}
END_TEST

START_TEST(the_read_only_socket_obeys_too)
{
	open_world("user:1001 write app/");

	json_t *answers = world_ask_at(&world, world.read_only_path,
		GET("1", "app/a") "\n" GET("2", "db/a") "\n" SET(
			"3", "app/a", "") "\n");

	check_result(answer_at(answers, 0));
	check_error(answer_at(answers, 1), 6, "denied");
	check_error(answer_at(answers, 2), 6, "read_only");
	json_decref(answers);
	close_world();
}
END_TEST

START_TEST(the_read_only_socket_has_no_history)
{
	open_world("user:1001 admin");

	json_t *answers = world_ask_at(&world, world.read_only_path,
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"history.list\","
		"\"params\":{\"key\":\"app/a\"}}\n");

	check_error(answer_at(answers, 0), 6, "read_only");
	json_decref(answers);
	close_world();
}
END_TEST

static const struct {
	const char *access;
	const char *rules;
	bool is_allowed;
} history_cases[] = {
	{"read", "all read", true},
	{"write", "all read", false},
	{"write", "all read, user:1001 write db/", false},
	{"write", "all read, user:1001 write app/", true},
	{"write", "all write, all deny-write app/", false},
	{"write", "all write, all deny app/, user:1001 read app/", false},
	{"write", "all deny-write app/, group:2000 admin", true},
};

START_TEST(the_history_can_require_write_access)
{
	/* This world has no history, which only a permitted request finds out. */
	int code = history_cases[_i].is_allowed ? 7 : 6;

	history_access = history_cases[_i].access;
	open_world(history_cases[_i].rules);
	ck_assert_int_eq(
		world_code(&world, "history.list", "{\"key\":\"app/a\"}"), code);
	ck_assert_int_eq(
		world_code(&world, "history.list", "{\"prefix\":\"app/\"}"), code);
	ck_assert_int_eq(
		world_code(&world, "history.get",
			"{\"key\":\"app/"
			"a\",\"version\":\"0000000000000001-0000000000000001\"}"),
		code);
	ck_assert_int_eq(world_code(&world, "kv.get", "{\"key\":\"app/a\"}"), 0);
	close_world();
}
END_TEST

START_TEST(a_writer_gets_no_more_history_than_its_prefix_has)
{
	history_access = "write";
	open_world("all read, user:1001 write app/, user:1001 deny-write app/x/");
	ck_assert_int_eq(world_code(&world, "history.list", "{\"prefix\":\"\"}"), 6);
	ck_assert_int_eq(
		world_code(&world, "history.list", "{\"prefix\":\"app/\"}"), 6);
	ck_assert_int_eq(
		world_code(&world, "history.list", "{\"prefix\":\"app/a\"}"), 7);
	close_world();
}
END_TEST

START_TEST(each_request_of_a_batch_is_checked)
{
	open_world("user:1001 write app/");

	json_t *lines = world_ask(
		&world, "[" SET("1", "app/b", "2") "," SET("2", "db/a", "2") "]\n");
	const json_t *answers = answer_at(lines, 0);

	check_result(answer_at(answers, 0));
	check_error(answer_at(answers, 1), 6, "denied");
	json_decref(lines);
	close_world();
}
END_TEST

/* A notification has no answer, which must not let it pass. */
START_TEST(a_notification_is_checked)
{
	struct item item;

	open_world("user:1001 write app/");
	json_decref(world_ask(&world,
		"{\"jsonrpc\":\"2.0\",\"method\":\"kv.delete\",\"params\":{\"key\":"
		"\"db/"
		"a\"}}\n"
		"{\"jsonrpc\":\"2.0\",\"method\":\"kv.delete\",\"params\":{\"key\":"
		"\"app/a\"}}\n"));
	ck_assert_int_eq(
		node_get(world.node, bytes_of_string("db/a"), false, &item), ERR_OK);
	ck_assert_int_eq(node_get(world.node, bytes_of_string("app/a"), false, &item),
		ERR_NOT_FOUND);
	close_world();
}
END_TEST

/* --- what is said --- */

#define OR_ADMIN "; otherwise use sudo"
#define OR_WRITE OR_ADMIN ", or join the group rumord-write"
#define OR_READ OR_ADMIN ", or join the group rumord-read"

static const struct {
	const char *rules;
	const char *method;
	const char *params;
	const char *text;
} texts[] = {
	{"", "kv.list", "{}",
		"kv.list is denied to user 1001; use sudo, or join the group "
		"rumord-read"},
	{"", "kv.delete", "{\"key\":\"a\"}",
		"kv.delete is denied to user 1001; use sudo, or join the group "
		"rumord-write"},
	{"", "member.leave", "{}",
		"member.leave is denied to user 1001; use sudo, or join the group "
		"rumord"},
	{"all read, user:no-such-user deny", "kv.get", "{\"key\":\"a\"}",
		"kv.get is denied to user 1001 by the rule \"user:no-such-user deny\" "
		"in control.rules, which applies to all because its name is unknown"},
	{"user:1002 read", "kv.get", "{\"key\":\"app/a/b\"}",
		"kv.get requires a rule like \"user:1001 read app/\" in control.rules, "
		"which has none for user 1001" OR_READ},
	{"user:1001 read app/", "kv.set", "{\"key\":\"app/a\",\"value\":\"\"}",
		"kv.set requires a rule like \"user:1001 write app/\" in "
		"control.rules, which has only \"user:1001 read app/\" for user "
		"1001" OR_WRITE},
	{"all write", "member.leave", "{}",
		"member.leave requires a rule like \"user:1001 admin\" in "
		"control.rules, which has only \"all write\" for user 1001" OR_ADMIN},
	{"all write", "keys.add", "{\"key\":\"2 secret\"}",
		"keys.add requires a rule like \"user:1001 admin\" in control.rules, "
		"which has only \"all write\" for user 1001" OR_ADMIN},
	{"all read app/, group:2000 read db/", "kv.get", "{\"key\":\"x\"}",
		"kv.get requires a rule like \"user:1001 read x\" in control.rules, "
		"which has only \"all read app/\", \"group:2000 read db/\" for user "
		"1001" OR_READ},
	{"all read applications/production/, all read applications/staging/, "
	 "all read applications/testing/, all read db/",
		"kv.get", "{\"key\":\"x\"}",
		"kv.get requires a rule like \"user:1001 read x\" in control.rules, "
		"which has only \"all read applications/production/\", "
		"\"all read applications/staging/\" and 2 more for user 1001" OR_READ},
	{"all read applications/production/europe/frankfurt/payments/"
	 "database/replicas/credentials/read-only/",
		"kv.get", "{\"key\":\"x\"}",
		"kv.get requires a rule like \"user:1001 read x\" in control.rules, "
		"which has 1 other rule for user 1001" OR_READ},
	{"all read app/", "kv.list", "{}",
		"the rule \"all read app/\" does not cover all of these keys; use the "
		"prefix \"app/\"" OR_READ},
	{"all read app/", "cluster.diff", "{\"node\":\"web2\"}",
		"cluster.diff requires a rule like \"user:1001 read\" in "
		"control.rules, which has only \"all read app/\" for user "
		"1001" OR_READ},
	{"user:1002 read", "kv.get", "{\"key\":\"\\u001b[2J\"}",
		"kv.get requires a rule like \"user:1001 read\" in control.rules, "
		"which has none for user 1001" OR_READ},
};

START_TEST(who_is_denied_learns_what_to_write)
{
	open_world(texts[_i].rules);

	json_t *answer = world_call(&world, texts[_i].method, texts[_i].params);

	check_error(answer, 6, "denied");
	ck_assert_str_eq(
		text_at(json_object_get(answer, "error"), "message"), texts[_i].text);
	json_decref(answer);
	close_world();
}
END_TEST

/* What server.info says that the caller may do. */
static void
expect_access(const char *rules, bool is_read_only, const char *wanted)
{
	open_world(rules);

	json_t *answers =
		world_ask_at(&world, is_read_only ? world.read_only_path : world.path,
			"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"server.info\"}\n");
	char *access = json_dumps(
		json_object_get(
			json_object_get(answer_at(answers, 0), "result"), "access"),
		JSON_COMPACT);

	ck_assert_str_eq(access, wanted);
	free(access);
	json_decref(answers);
	close_world();
}

START_TEST(callers_are_told_what_they_may_do)
{
	expect_access("", false, "[{\"access\":\"read\",\"prefix\":\"service/\"}]");
	expect_access(
		"user:1001 admin", false, "[{\"access\":\"admin\",\"prefix\":\"\"}]");
	expect_access(
		"user:1001 admin", true, "[{\"access\":\"read\",\"prefix\":\"\"}]");
	expect_access("all read, user:1002 admin, user:1001 write app/", false,
		"[{\"access\":\"read\",\"prefix\":\"\"},"
		"{\"access\":\"write\",\"prefix\":\"app/\"}]");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("access");
	TCase *tcase = add_case(suite, "access");

	tcase_add_checked_fixture(tcase, set_up, NULL);
	tcase_add_loop_test(
		tcase, a_method_needs_a_rule_for_its_keys, 0, countof(cases));
	tcase_add_loop_test(
		tcase, the_groups_have_their_access, 0, countof(group_cases));
	tcase_add_loop_test(tcase,
		only_a_reader_of_all_keys_sees_the_sum_of_their_hashes, 0,
		countof(fingerprint_cases));
	tcase_add_test(tcase, a_supplementary_group_counts);
	tcase_add_test(tcase, root_and_the_user_of_the_daemon_may_do_all);
	tcase_add_test(tcase, no_method_answers_who_has_no_right);
	tcase_add_test(tcase, the_read_only_socket_obeys_too);
	tcase_add_test(tcase, the_read_only_socket_has_no_history);
	tcase_add_loop_test(
		tcase, the_history_can_require_write_access, 0, countof(history_cases));
	tcase_add_test(tcase, a_writer_gets_no_more_history_than_its_prefix_has);
	tcase_add_test(tcase, each_request_of_a_batch_is_checked);
	tcase_add_test(tcase, a_notification_is_checked);
	tcase_add_loop_test(
		tcase, who_is_denied_learns_what_to_write, 0, countof(texts));
	tcase_add_test(tcase, callers_are_told_what_they_may_do);
	return run_suite(suite);
}
