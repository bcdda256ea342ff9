/* SPDX-License-Identifier: MIT */
#include "run.h"

#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <syslog.h>

#include "base/now.h"
#include "conf/load.h"
#include "conf/rule.h"
#include "conf_fixture.h"

#define DAY_MS (24 * 3600 * SECOND_MS)

/* --- keys and values --- */

START_TEST(defaults_are_what_the_manual_says)
{
	ck_assert_str_eq(conf->settings.name, "");
	ck_assert_uint_eq(conf->node.bind.address.port, 7117);
	ck_assert(address_is_wildcard(&conf->node.bind.address));
	ck_assert(address_is_none(&conf->settings.address));
	ck_assert_str_eq(conf->settings.cluster, "default");
	ck_assert_uint_eq(conf->cluster.join.count, 0);
	ck_assert_uint_eq(conf->settings.probe_interval_us, SECOND_US);
	ck_assert_uint_eq(conf->settings.tombstone_life_ms, 90 * DAY_MS);
	ck_assert_uint_eq(conf->settings.forget_after_ms, 3 * DAY_MS);
	ck_assert_uint_eq(conf->settings.state_size_max, 1 << 30);
	ck_assert_uint_eq(conf->settings.packet_size_max, 1200);
	ck_assert_uint_eq(conf->settings.forward_interval_us, 5 * MS_US);
	ck_assert_uint_eq(conf->settings.repair_interval_us, 200 * MS_US);
	ck_assert_int_eq(LOG_ERR + conf->log.level, LOG_INFO);
	ck_assert_int_eq(conf_check(conf), ERR_OK);
	ck_assert_uint_eq(conf->message_count, 0);
}
END_TEST

START_TEST(every_key_takes_back_what_it_shows)
{
	for (const struct conf_key *key = conf_keys; key->name != NULL; key++) {
		char assignment[256];

		ck_assert_ptr_null(conf_origin(conf, key));
		snprintf(
			assignment, sizeof(assignment), "%s=%s", key->name, key->value);
		ck_assert(set(assignment));
		ck_assert_str_eq(conf_text(conf, key), key->value);
		ck_assert_str_eq(conf_origin(conf, key), "command line");
	}
}
END_TEST

START_TEST(keys_are_unique_and_found_by_their_names)
{
	for (const struct conf_key *key = conf_keys; key->name != NULL; key++) {
		char section[CONF_SECTION_SIZE] = "";
		char nearest[CONF_SECTION_SIZE];

		ck_assert_ptr_eq(conf_key_find(key->name), key);
		memcpy(section, key->name, strcspn(key->name, "."));
		conf_section_nearest(section, nearest);
		ck_assert_str_eq(nearest, section);
	}
	ck_assert_ptr_null(conf_key_find("node"));
	ck_assert_ptr_null(conf_key_find("node."));
}
END_TEST

START_TEST(durations_are_kept_in_the_unit_of_their_field)
{
	ck_assert(set("failure.probe_interval=20ms"));
	ck_assert_uint_eq(conf->settings.probe_interval_us, 20 * MS_US);
	ck_assert(set("failure.probe_interval=10min"));
	ck_assert_uint_eq(conf->settings.probe_interval_us, 600 * SECOND_US);
	ck_assert(set("failure.forget_after=2d"));
	ck_assert_uint_eq(conf->settings.forget_after_ms, 2 * DAY_MS);
	ck_assert(set("failure.forget_after=90s"));
	ck_assert_uint_eq(conf->settings.forget_after_ms, 90 * SECOND_MS);
}
END_TEST

START_TEST(sizes_are_bytes_or_have_binary_units)
{
	ck_assert(set("limits.value_size_max=1000"));
	ck_assert_uint_eq(conf->settings.value_size_max, 1000);
	ck_assert(set("limits.value_size_max=64KiB"));
	ck_assert_uint_eq(conf->settings.value_size_max, 64 * 1024);
	ck_assert(set("limits.state_size_max=1TiB"));
	ck_assert_uint_eq(conf->settings.state_size_max, UINT64_C(1) << 40);
}
END_TEST

START_TEST(a_key_of_an_earlier_version_does_no_harm)
{
	ck_assert(set("security.legacy=false"));
	assert_messages(
		"command line: warning: security.legacy is obsolete and has no effect");
}
END_TEST

#define BEGINS_WRONG                                                                  \
	"must begin with user:NAME, group:NAME or all; expected WHO RIGHT [PREFIX], " \
	"such as `user:alice write app/`"
#define GIVES_NOTHING                                                              \
	"must grant read, write or admin, or be deny or deny-write; expected WHO " \
	"RIGHT [PREFIX], such as "                                                 \
	"`user:alice write app/`"

static const struct {
	const char *assignment;
	const char *reason;
} refused[] = {
	{"failure.probe_interval=19ms", "`19ms` is below the minimum of 20ms"},
	{"failure.probe_interval=11min", "`11min` exceeds the maximum of 10min"},
	{"failure.probe_interval=99999999999999999999s",
		"`99999999999999999999s` exceeds the maximum of 10min"},
	{"failure.probe_interval=18446744073709551615d",
		"`18446744073709551615d` exceeds the maximum of 10min"},
	{"failure.probe_interval=1",
		"`1` is not a duration, such as 500ms, 1s, 5min, 1h or 1d"},
	{"failure.probe_interval=1.0000001s",
		"`1.0000001s` is not a duration, such as 500ms, 1s, 5min, 1h or 1d"},
	{"failure.probe_interval=-1s",
		"`-1s` is not a duration, such as 500ms, 1s, 5min, 1h or 1d"},
	{"limits.value_size_max=64kB",
		"`64kB` is not a size, such as 1400, 64KiB, 1MiB or 1GiB"},
	{"gossip.neighbour_rings=4", "`4` exceeds the maximum of 3"},
	{"limits.key_size_max=513", "`513` exceeds the maximum of 512"},
	{"failure.indirect_count=", "`` is not a whole number"},
	{"failure.indirect_count=3x", "`3x` is not a whole number"},
	{"storage.sync=soon", "`soon` is not one of always, interval, never"},
	{"log.level=loud", "`loud` is not one of error, warning, notice, info, debug"},
	{"node.name=two words",
		"`two words` may contain only letters, digits, `.`, `_` and `-`"},
	{"node.name=01234567890123456789012345678901234567890123456789012345678901234",
		"`012345678901234567890123456789012345678901234567890123456789` is "
		"longer than 64 bytes"},
	{"storage.path=", "must not be empty"},
	{"storage.path=/a\nb", "`/a\\nb` contains a control character"},
	{"node.bind=", "must not be empty"},
	{"node.bind=192.0.2", "`192.0.2` is not an address or a network interface, "
			      "such as 192.0.2.1:7117, [2001:db8::1]:7117 or eth1"},
	{"node.bind=192.0.2.1:0", "`192.0.2.1:0` must not use port 0"},
	{"node.bind+=192.0.2.1", "cannot append with `+=`: not a list"},
	{"control.rules=alice read", "`alice read` " BEGINS_WRONG},
	{"control.rules=user: read", "`user: read` " BEGINS_WRONG},
	{"control.rules=all read,,all read", "`` " BEGINS_WRONG},
	{"control.rules=all", "`all` " GIVES_NOTHING},
	{"control.rules=all see", "`all see` " GIVES_NOTHING},
	{"control.rules=all admin app/",
		"`all admin app/` has a prefix, but admin applies to all keys"},
	{"control.rules=all read a/ b/",
		"`all read a/ b/` has more than one prefix; write one rule per prefix"},
	{"control.rules=all read a\tb",
		"`all read a\tb` has a prefix that no key can match"},
	{"control.audit=yes", "`yes` is not one of false, true"},
};

START_TEST(a_refused_value_changes_nothing_and_says_why)
{
	const char *assignment = refused[_i].assignment;
	char name[64] = "";
	char wanted[256];

	memcpy(name, assignment, strcspn(assignment, "+="));

	const struct conf_key *key = conf_key_find(name);
	const char *before = conf_text(conf, key);

	ck_assert(!set(assignment));
	ck_assert_ptr_eq(conf_text(conf, key), before);
	snprintf(wanted, sizeof(wanted), "command line: %s: %s", key->name,
		refused[_i].reason);
	assert_messages(wanted);
}
END_TEST

START_TEST(seeds_are_addresses_or_names_with_or_without_port)
{
	static const char *const right[] = {"node1", "node1:7118", "a.example.org",
		"192.0.2.1", "192.0.2.1:1", "::1", "[::1]", "[2001:db8::1]:65535",
		"4th-node"};
	static const char *const wrong[] = {"", "two words", "node1:", "node1:0",
		"node1:65536", "node1:7x", ":7117", "-node", ".node", "192.0.2",
		"192.0.2.1:0", "[::1", "7117", "no/de", "node1:000080", "10.0x1"};
	char assignment[64];

	for (size_t i = 0; i < countof(right); i++) {
		snprintf(assignment, sizeof(assignment), "cluster.join=%s", right[i]);
		ck_assert(set(assignment));
		assert_join(right[i]);
	}
	for (size_t i = 0; i < countof(wrong); i++) {
		snprintf(assignment, sizeof(assignment), "cluster.join=a,%s", wrong[i]);
		ck_assert_msg(!set(assignment), "%s", wrong[i]);
	}
}
END_TEST

/* --- the command line --- */

START_TEST(an_unknown_key_is_told_with_the_nearest_one)
{
	static const char *const wrong[] = {"failure.prob_interval=1s",
		"gossip.probe_interval=1s", "gosip.ihave_interval=1s",
		"probe_interval=1s", "colour=red", "no assignment"};

	for (size_t i = 0; i < countof(wrong); i++)
		ck_assert(!set(wrong[i]));
	assert_messages("command line: unknown setting `failure.prob_interval`; did "
			"you mean `failure.probe_interval`?",
		"command line: unknown setting `gossip.probe_interval`; did you mean "
		"`failure.probe_interval`?",
		"command line: unknown setting `gosip.ihave_interval`; did you mean "
		"`gossip.ihave_interval`?",
		"command line: unknown setting `probe_interval`; did you mean "
		"`failure.probe_interval`?",
		"command line: unknown setting `colour`",
		"command line: expected section.setting=value, not `no assignment`");
}
END_TEST

START_TEST(a_list_is_replaced_added_to_and_emptied)
{
	ck_assert(set("cluster.join=a, b:1 ,::1"));
	assert_join("a, b:1, ::1");
	ck_assert(set("cluster.join+=c"));
	assert_join("a, b:1, ::1, c");
	ck_assert(set("cluster.join=d"));
	assert_join("d");
	ck_assert(!set("cluster.join=e,,f"));
	assert_join("d");
	ck_assert(set("cluster.join="));
	assert_join("");
}
END_TEST

START_TEST(a_list_has_a_most)
{
	for (unsigned int i = 0; i < 256; i++)
		ck_assert(set("cluster.join+=a"));
	ck_assert(!set("cluster.join+=a"));
	ck_assert_uint_eq(conf->cluster.join.count, 256);
	assert_messages("command line: cluster.join: more than 256 items");
}
END_TEST

/* --- control.rules --- */

START_TEST(rules_have_someone_a_right_and_perhaps_a_prefix)
{
	const struct control_rules *rules = &conf->control.rules;

	ck_assert(set("control.rules=user:0 write app/, group:7 admin ,all  read  ab"));
	ck_assert_uint_eq(rules->count, 3);
	ck_assert_int_eq(conf_check(conf), ERR_OK);
	ck_assert_int_eq(rules->items[0].whom, RULE_FOR_USER);
	ck_assert_uint_eq(rules->items[0].id, 0);
	ck_assert_int_eq(rules->items[0].access, ACCESS_WRITE);
	ck_assert_str_eq(rules->items[0].prefix, "app/");
	ck_assert_int_eq(rules->items[1].whom, RULE_FOR_GROUP);
	ck_assert_uint_eq(rules->items[1].id, 7);
	ck_assert_int_eq(rules->items[1].access, ACCESS_ADMIN);
	ck_assert_str_eq(rules->items[1].prefix, "");
	ck_assert_int_eq(rules->items[2].whom, RULE_FOR_ALL);
	ck_assert_int_eq(rules->items[2].access, ACCESS_READ);
	ck_assert_str_eq(rules->items[2].prefix, "ab");
}
END_TEST

START_TEST(users_and_groups_are_found_by_name)
{
	ck_assert(set("control.rules=user:root read, group:root read, all deny"));
	ck_assert_int_eq(conf_check(conf), ERR_OK);
	ck_assert_uint_eq(conf->control.rules.items[0].id, 0);
	ck_assert_uint_eq(conf->control.rules.items[1].id, 0);
	assert_messages(NULL);
}
END_TEST

START_TEST(a_rule_for_nobody_is_told)
{
	ck_assert(set("control.rules=user:no-such-user read, group:no-such-group read, "
		      "all deny"));
	ck_assert_int_eq(conf_check(conf), ERR_OK);
	ck_assert_uint_eq(conf->control.rules.items[0].id, RULE_ID_NONE);
	assert_messages("command line: warning: control.rules: `user:no-such-user "
			"read` has no effect: no such user on this host",
		"command line: warning: control.rules: `group:no-such-group read` has "
		"no effect: no such group on this host");
}
END_TEST

START_TEST(a_rule_for_nobody_is_reported_with_its_own_line)
{
	conf_read(conf, "a",
		"control {\nrules += 'user:no-such-user deny'\nrules += 'all read' }");
	ck_assert_int_eq(conf_check(conf), ERR_OK);
	assert_messages("a:2: warning: control.rules: `user:no-such-user deny` applies "
			"to all users, and fails a reload: no such user on this host");
}
END_TEST

START_TEST(a_denial_for_an_unknown_name_fails_a_reload)
{
	conf->is_for_reload = true;
	ck_assert(set("control.rules=all read, group:no-such-group deny a/"));
	ck_assert_int_eq(conf_check(conf), ERR_INVALID);
	assert_messages("command line: control.rules: `group:no-such-group deny a/`: "
			"no such group on this host; create it, or correct the rule");
}
END_TEST

START_TEST(a_grant_for_an_unknown_name_does_not)
{
	conf->is_for_reload = true;
	ck_assert(set("control.rules=group:no-such-group read"));
	ck_assert_int_eq(conf_check(conf), ERR_OK);
}
END_TEST

START_TEST(a_displaced_default_rule_is_a_warning)
{
	ck_assert(set("control.rules=user:0 read"));
	ck_assert_int_eq(conf_check(conf), ERR_OK);
	assert_messages("command line: warning: control.rules replaces the default "
			"rule `all read service/`; add it, or another rule for `all`");
}
END_TEST

START_TEST(nothing_is_open_to_all_without_a_read_only_socket)
{
	ck_assert(set("control.read_only_socket="));
	ck_assert_int_eq(conf_check(conf), ERR_OK);
	ck_assert(!rules_contain(&conf->control.rules, "all read service/"));
}
END_TEST

#define DROPPED(by, rule, origin)                                    \
	by ": control.rules: `=` drops the rule `" rule "` (" origin \
	   "); use `+=` to keep it, or remove it there"
#define READ_DROPPED(by) DROPPED(by ": warning", "all read", "a:1")
#define DENY_DROPPED(by) DROPPED(by, "all deny x/", "a:2")

/* What follows a file with these two rules. */
static const struct {
	const char *file;
	const char *option;
	const char *messages[3];
} later_rules[] = {
	{"rules += { 'all deny y/' }", NULL, {NULL}},
	{"rules += {}", "control.rules+=all deny y/", {NULL}},
	{"rules = { 'all  deny  x/', 'all read' }", NULL, {NULL}},
	{"rules = {} rules += 'all read'", "control.rules+=all deny x/", {NULL}},
	{"rules = { 'all read', 'all deny y/' }", NULL, {DENY_DROPPED("b:1")}},
	{"rules = 'all read, all deny x/y'", NULL, {DENY_DROPPED("b:1")}},
	{"rules = 'all read x/, all deny x/'", NULL, {READ_DROPPED("b:1")}},
	{"rules = {}", NULL, {READ_DROPPED("b:1"), DENY_DROPPED("b:1")}},
	{"", "control.rules=all read", {DENY_DROPPED("command line")}},
	{"", "control.rules=",
		{READ_DROPPED("command line"), DENY_DROPPED("command line")}},
	{"rules = 'all write'\nrules = 'all read'", NULL,
		{DENY_DROPPED("b:1"), DROPPED("b:2: warning", "all write", "b:1")}},
};

START_TEST(a_dropped_grant_is_a_warning_and_a_denial_an_error)
{
	char text[128];

	snprintf(text, sizeof(text), "control { %s }", later_rules[_i].file);
	conf_read(conf, "a", "control { rules = { 'all read',\n'all deny x/' } }");
	conf_read(conf, "b", text);
	if (later_rules[_i].option != NULL)
		ck_assert(set(later_rules[_i].option));

	enum err err = conf_check(conf);

	assert_message_list(later_rules[_i].messages);
	ck_assert_int_eq(err, rules_contain(&conf->control.rules, "all deny x/")
				      ? ERR_OK
				      : ERR_INVALID);
}
END_TEST

static const char *const vain_protections[] = {
	"history { exclude = secret/ } history { exclude = token/ }",
	"history { exclude = 'secret/ token/' }",
	"history { exclude = [secret/] }",
	"history { exclude = 'secret/;' }",
	"control { rules = 'all deny secret/;' }",
};

START_TEST(a_protection_without_effect_is_an_error)
{
	conf_read(conf, "a", vain_protections[_i]);
	ck_assert_int_eq(conf_check(conf), ERR_INVALID);
}
END_TEST

START_TEST(exclusions_can_be_repeated_and_extended)
{
	conf_read(conf, "a", "history { exclude = a/ exclude = a/ exclude += 'b c/' }");
	ck_assert_int_eq(conf_check(conf), ERR_OK);
}
END_TEST

START_TEST(an_audit_needs_its_level)
{
	ck_assert(set("control.audit=true"));
	ck_assert(set("log.level=warning"));
	ck_assert_int_eq(conf_check(conf), ERR_INVALID);
	assert_messages("command line: control.audit (true) logs messages that are "
			"suppressed by log.level (warning)");
}
END_TEST

START_TEST(nothing_is_freed_safely)
{
	conf_free(NULL);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("conf");
	TCase *tcase = add_case(suite, "values");

	tcase_add_checked_fixture(tcase, conf_setup, conf_teardown);
	tcase_add_test(tcase, defaults_are_what_the_manual_says);
	tcase_add_test(tcase, every_key_takes_back_what_it_shows);
	tcase_add_test(tcase, keys_are_unique_and_found_by_their_names);
	tcase_add_test(tcase, durations_are_kept_in_the_unit_of_their_field);
	tcase_add_test(tcase, sizes_are_bytes_or_have_binary_units);
	tcase_add_loop_test(tcase, a_refused_value_changes_nothing_and_says_why, 0,
		countof(refused));
	tcase_add_test(tcase, seeds_are_addresses_or_names_with_or_without_port);
	tcase_add_test(tcase, an_unknown_key_is_told_with_the_nearest_one);
	tcase_add_test(tcase, a_key_of_an_earlier_version_does_no_harm);
	tcase_add_test(tcase, a_list_is_replaced_added_to_and_emptied);
	tcase_add_test(tcase, a_list_has_a_most);
	tcase_add_test(tcase, rules_have_someone_a_right_and_perhaps_a_prefix);
	tcase_add_test(tcase, users_and_groups_are_found_by_name);
	tcase_add_test(tcase, a_rule_for_nobody_is_told);
	tcase_add_test(tcase, a_rule_for_nobody_is_reported_with_its_own_line);
	tcase_add_test(tcase, a_denial_for_an_unknown_name_fails_a_reload);
	tcase_add_test(tcase, a_grant_for_an_unknown_name_does_not);
	tcase_add_test(tcase, a_displaced_default_rule_is_a_warning);
	tcase_add_test(tcase, nothing_is_open_to_all_without_a_read_only_socket);
	tcase_add_loop_test(tcase, a_dropped_grant_is_a_warning_and_a_denial_an_error,
		0, countof(later_rules));
	tcase_add_loop_test(tcase, a_protection_without_effect_is_an_error, 0,
		countof(vain_protections));
	tcase_add_test(tcase, exclusions_can_be_repeated_and_extended);
	tcase_add_test(tcase, an_audit_needs_its_level);
	tcase_add_test(tcase, nothing_is_freed_safely);
	return run_suite(suite);
}
