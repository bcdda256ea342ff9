/* SPDX-License-Identifier: MIT */
#include "control/health/verdict.h"

#include <stdio.h>

#include "control/health/figures.h"
#include "control/health/verdict.h"
#include "run.h"

/* What there is to know of a node that is well; each test spoils some of it. */
static struct figures figures;
static struct verdict verdict;

static void
set_up(void)
{
	figures = (struct figures){
		.now = {.mono_us = 7200 * SECOND_US, .wall_ms = 1800000000000},
		.status =
			{
				.cluster = "prod",
				.synced = true,
				.initialized = true,
				.has_joined = true,
				.members = {[MEMBER_ALIVE] = 3},
				.state_size_max = 1024 * 1024,
				.member_count_max = 16384,
				.up_us = 3600 * SECOND_US,
			},
		.quorum = {.is_available = true},
		.disk = {.path = "/var/lib/rumord", .reason = ""},
	};
}

static void
add(const char *name, enum member_state state, struct member_view view)
{
	static uint8_t number;

	view.name = name;
	view.state = state;
	if (view.feature_level == 0)
		view.feature_level = WIRE_FEATURES;
	view.address =
		(struct address){.ip = {10, 0, 0, ++number}, .port = 7117, .family = 4};
	figures_add_member(&figures, &view);
}

/* The verdict must have this reason and no other, with that sentence. */
static void
expect(enum reason reason, const char *text)
{
	verdict_reach(&verdict, &figures);
	for (int i = 0; i < REASON_COUNT; i++)
		ck_assert_str_eq(verdict.texts[i], i == (int)reason ? text : "");
	ck_assert(verdict.is_ok == !reasons[reason].is_problem);
}

static void
expect_nothing(void)
{
	verdict_reach(&verdict, &figures);
	ck_assert(verdict.is_ok);
	for (int i = 0; i < REASON_COUNT; i++)
		ck_assert_str_eq(verdict.texts[i], "");
}

static void
unsync(enum sync_state state)
{
	figures.status.synced = false;
	figures.status.initialized = state == SYNC_COLLECTING;
	figures.status.sync_state = state;
}

START_TEST(a_node_that_is_well_has_no_reasons)
{
	add("web1", MEMBER_ALIVE, (struct member_view){.is_self = true});
	add("web2", MEMBER_ALIVE, (struct member_view){.agreement_known = true});
	add("web3", MEMBER_LEFT, (struct member_view){.gone_ms = 5000});
	expect_nothing();
}
END_TEST

START_TEST(every_reason_has_a_word_of_its_own)
{
	for (int i = 0; i < REASON_COUNT; i++)
		for (int j = 0; j < i; j++)
			if (i != REASON_NO_QUORUM || j != REASON_LOST_QUORUM)
				ck_assert_str_ne(reasons[i].word, reasons[j].word);
}
END_TEST

/* --- others --- */

START_TEST(another_key_is_told_with_what_helps)
{
	struct strain *strain = &figures.strain;

	figures.status.name = "web2";
	strain->other_key = (struct stray){
		.at_us = figures.now.mono_us,
		.from = {.ip = {10, 0, 0, 1}, .family = 4},
	};
	expect(REASON_OTHER_KEY, "10.0.0.1 " KEY_ADVICE_FOREIGN);
	figures.status.members[MEMBER_ALIVE] = 1;
	unsync(SYNC_COLLECTING);
	figures.status.initialized = false;
	figures.control.host.keys.has_new_key = true;
	verdict_reach(&verdict, &figures);
	ck_assert_ptr_nonnull(strstr(verdict.texts[REASON_KEY],
		"run this on a verified member: rumor "
		"invite | ssh web2 sudo rumor accept"));
	ck_assert_str_eq(verdict.texts[REASON_ALONE], "");
	ck_assert(!verdict.is_ok);
	figures.disk.path = NULL;
	verdict_reach(&verdict, &figures);
	ck_assert_str_eq(verdict.texts[REASON_KEY], "10.0.0.1 " KEY_ADVICE_FOREIGN);
	strain->open = strain->other_key;
	strain->other_key.at_us = 0;
	verdict_reach(&verdict, &figures);
	ck_assert_ptr_nonnull(strstr(
		verdict.texts[REASON_KEY], "10.0.0.1 does not encrypt its traffic"));
	figures.status.synced = true;
	verdict_reach(&verdict, &figures);
	ck_assert_ptr_nonnull(strstr(verdict.texts[REASON_OTHER_KEY],
		"10.0.0.1 does not encrypt its traffic"));
	ck_assert(verdict.is_ok);
}
END_TEST

/* The bits of the index: this host is alone; the key was removed here. */
START_TEST(a_member_never_suggests_an_invitation)
{
	bool is_alone = (_i & 1) != 0;
	bool was_removed = (_i & 2) != 0;
	const char *text = verdict.texts[is_alone ? REASON_KEY : REASON_OTHER_KEY];

	figures.strain.other_key = (struct stray){.at_us = figures.now.mono_us};
	figures.strain.other_key_was_removed = was_removed;
	if (is_alone) {
		figures.status.members[MEMBER_ALIVE] = 1;
		unsync(SYNC_COLLECTING);
	}
	figures.status.initialized = true;
	verdict_reach(&verdict, &figures);
	ck_assert_ptr_nonnull(
		strstr(text, was_removed ? "was removed here" : "verify"));
	ck_assert_ptr_null(strstr(text, "invit"));
	ck_assert_ptr_null(strstr(text, "accept"));
}
END_TEST

/* It has kept its key, its remembered peers, or both. */
START_TEST(a_host_that_has_lost_its_journal_suggests_no_invitation)
{
	figures.strain.other_key = (struct stray){.at_us = figures.now.mono_us};
	figures.status.members[MEMBER_ALIVE] = 1;
	unsync(SYNC_COLLECTING);
	figures.status.initialized = false;
	figures.control.host.keys.has_new_key = _i == 1;
	figures.lost_count = _i > 0;
	figures.lost[0].address = (struct address){.ip = {10, 0, 0, 1}, .family = 4};
	verdict_reach(&verdict, &figures);
	ck_assert_ptr_nonnull(strstr(verdict.texts[REASON_KEY], KEY_ADVICE_FOREIGN));
	for (size_t i = 0; i < REASON_COUNT; i++)
		ck_assert_ptr_null(strstr(verdict.texts[i], "invit"));
}
END_TEST

START_TEST(who_was_brought_in_has_no_other_key_any_more)
{
	struct member_view web1 = {
		.name = "web1",
		.address = {.ip = {10, 0, 0, 1}, .port = 7117, .family = 4},
		.state = MEMBER_ALIVE,
		.feature_level = WIRE_FEATURES,
		.heard_us = 1,
	};

	figures.strain.other_key = (struct stray){
		.at_us = figures.now.mono_us - 1,
		.from = {.ip = {10, 0, 0, 1}, .port = 34567, .family = 4},
	};
	figures_add_member(&figures, &web1);
	verdict_reach(&verdict, &figures);
	ck_assert_str_ne(verdict.texts[REASON_OTHER_KEY], "");
	web1.heard_us = figures.now.mono_us;
	figures_add_member(&figures, &web1);
	expect_nothing();
}
END_TEST

START_TEST(who_seals_nothing_is_named)
{
	figures.strain.open = (struct stray){
		.at_us = figures.now.mono_us,
		.from = {.ip = {10, 0, 0, 1}, .family = 4},
	};
	expect(REASON_OTHER_KEY, "10.0.0.1 does not encrypt its traffic and cannot "
				 "communicate with this host: remove security.insecure "
				 "there, or upgrade it if it runs rumord 0.1");
}
END_TEST

START_TEST(an_insecure_node_says_so)
{
	figures.strain.is_insecure = true;
	expect(REASON_INSECURE, "anyone who can reach this host can read and change "
				"all data (security.insecure = true)");
}
END_TEST

START_TEST(who_is_alone_is_told_whom_it_has_asked)
{
	const char *const seeds[] = {"web2", "db.example"};
	const bool seeds_unknown[] = {false, true};

	figures.status.members[MEMBER_ALIVE] = 1;
	expect_nothing();
	unsync(SYNC_COLLECTING);
	figures.disk.stale_since_ms = 0;
	figures.strain.seeds = seeds;
	figures.strain.seeds_unknown = seeds_unknown;
	figures.strain.seed_count = 2;
	verdict_reach(&verdict, &figures);
	ck_assert(!verdict.is_ok);
	ck_assert_str_eq(verdict.texts[REASON_ALONE],
		"no other node responds; seeds in cluster.join: web2, db.example "
		"(unresolved); check that the network is up, that rumord is running on "
		"the other hosts with cluster.name = prod, and that its port is open "
		"for UDP and TCP");
}
END_TEST

START_TEST(who_has_just_started_is_not_alone_yet)
{
	figures.status.members[MEMBER_ALIVE] = 1;
	unsync(SYNC_COLLECTING);
	figures.status.up_us = SECOND_US - 1;
	verdict_reach(&verdict, &figures);
	ck_assert(verdict.is_ok);
}
END_TEST

static void
set_voters(size_t present_count)
{
	struct quorum_view *view = &figures.quorum.view;

	*view = (struct quorum_view){.voter_count = 3,
		.needed_count = 2,
		.tolerated_count = present_count == 3};
	for (size_t i = 0; i < 3; i++) {
		view->voters[i].name[0] = (char)('a' + i);
		view->voters[i].state =
			i < present_count ? VOTER_PRESENT : VOTER_ABSENT;
	}
	figures.quorum.is_available = present_count >= 2;
}

START_TEST(a_lost_quorum_is_a_problem_after_10_s)
{
	char text[QUORUM_TEXT_SIZE];

	set_voters(1);
	quorum_explain_loss(&figures.quorum, text);
	figures.quorum.view.lost_ms = 9999;
	expect(REASON_NO_QUORUM, text);
	ck_assert(verdict.is_ok);
	figures.quorum.view.lost_ms = 10000;
	expect(REASON_LOST_QUORUM, text);
	ck_assert(!verdict.is_ok);
}
END_TEST

START_TEST(a_quorum_without_a_margin_is_noted_if_it_matters)
{
	struct quorum_view *view = &figures.quorum.view;

	set_voters(3);
	view->has_leases = true;
	expect_nothing();
	view->tolerated_count = 0;
	view->voter_count = 2;
	expect(REASON_QUORUM_AT_RISK, "the next crash of a voter would lose the "
				      "quorum, and with it the locks "
				      "that are held: it takes three hosts with a vote "
				      "to tolerate a failure");
	view->has_leases = false;
	expect_nothing();
	set_voters(2);
	view->voters[2].absent_ms = 59999;
	expect(REASON_QUORUM_AT_RISK,
		"the next crash of a voter would lose the quorum: c "
		"must return before another host is stopped");
	view->tolerated_count = 1;
	view->voters[2].absent_ms = 60000;
	expect(REASON_ABSENT_VOTER, "no vote from c (for 1m0s): start it, add a host "
				    "that can vote, or if it is "
				    "gone permanently, run: rumor forget NODE");
}
END_TEST

START_TEST(the_dead_are_named_with_what_to_do)
{
	add("web3", MEMBER_DEAD, (struct member_view){.gone_ms = 312000});
	expect(REASON_DEAD_MEMBERS,
		"no response from web3 (for 5m12s): check that the host is up and "
		"rumord is running; if it is gone permanently, run: rumor forget "
		"web3");
	add("web4", MEMBER_DEAD, (struct member_view){.gone_ms = 1000});
	expect(REASON_DEAD_MEMBERS,
		"no response from web3 (for 5m12s) and web4 (for 1s): check that the "
		"host is up and rumord is running; if it is gone permanently, run: "
		"rumor forget web3 web4");
	add("web5", MEMBER_DEAD, (struct member_view){0});
	add("web6", MEMBER_DEAD, (struct member_view){0});
	expect(REASON_DEAD_MEMBERS,
		"no response from web3 (for 5m12s), web4 (for 1s), web5 (for 0ms) and "
		"1 more: check that the host is up and rumord is running; if it is "
		"gone permanently, run: rumor forget NODE...; rumor members "
		"--state "
		"dead lists them");
}
END_TEST

START_TEST(only_without_a_quorum_is_force_advised)
{
	const char *text = verdict.texts[REASON_DEAD_MEMBERS];

	figures.quorum =
		(struct quorum_report){.view = {.voter_count = 3, .needed_count = 2}};
	add("web3", MEMBER_DEAD, (struct member_view){0});
	verdict_reach(&verdict, &figures);
	ck_assert_ptr_nonnull(strstr(text, "only then run: rumor forget --force web3"));
	figures.quorum.view.present_count = 2;
	verdict_reach(&verdict, &figures);
	ck_assert_ptr_nonnull(strstr(text, "first restore the quorum"));
	figures.quorum.is_available = true;
	verdict_reach(&verdict, &figures);
	ck_assert_ptr_nonnull(strstr(text, "permanently, run: rumor forget web3"));
}
END_TEST

static const struct stray refused = {.at_us = 7200 * SECOND_US,
	.from = {.ip = {10, 0, 0, 1}, .port = 7117, .family = 4}};

static bool
any_text_has(const char *word)
{
	for (int i = 0; i < REASON_COUNT; i++)
		if (strstr(verdict.texts[i], word) != NULL)
			return true;
	return false;
}

static void
add_too_old(enum member_state state, unsigned level)
{
	add("old", state, (struct member_view){.feature_level = level});
}

START_TEST(while_refused_traffic_arrives_only_the_upgrade_is_advised)
{
	*(_i % 2 == 0 ? &figures.strain.legacy : &figures.status.outdated) = refused;
	figures.strain.other_key = refused;
	figures.status.members[MEMBER_ALIVE] = _i < 2 ? 1 : 2;
	figures.quorum = (struct quorum_report){.is_available = _i >= 2};
	figures.quorum.view.needed_count = 2;
	add_too_old(MEMBER_DEAD, 3);
	add("new", MEMBER_DEAD, (struct member_view){0});
	verdict_reach(&verdict, &figures);
	ck_assert(!verdict.is_ok);
	ck_assert_str_eq(verdict.texts[REASON_TOO_OLD],
		"rumord is too old on old at 10.0.0.1:7117, and is refused: upgrade it "
		"there");
	ck_assert(!any_text_has("forget"));
	ck_assert(!any_text_has("cluster key"));
	ck_assert_pstr_eq(verdict.isolation, _i < 2 ? "too-old" : NULL);
}
END_TEST

START_TEST(a_voter_without_a_record_may_be_the_one_that_is_refused)
{
	figures.status.outdated = refused;
	set_voters(_i == 0 ? 1 : 2);
	figures.quorum.view.present_count = _i == 0 ? 1 : 2;
	figures.quorum.view.voters[2].absent_ms = 60000;
	verdict_reach(&verdict, &figures);
	ck_assert_str_ne(verdict.texts[REASON_TOO_OLD], "");
	ck_assert(!any_text_has("forget"));
}
END_TEST

START_TEST(a_silent_old_member_may_be_forgotten)
{
	add_too_old(MEMBER_DEAD, 1);
	verdict_reach(&verdict, &figures);
	ck_assert(any_text_has("off for good, run: rumor forget NODE"));
	figures.quorum.is_available = false;
	verdict_reach(&verdict, &figures);
	ck_assert(any_text_has("off for good, run: rumor forget --force NODE"));
}
END_TEST

START_TEST(an_old_member_that_has_left_matters_only_without_voters)
{
	add("left", MEMBER_LEFT, (struct member_view){.feature_level = 2});
	expect_nothing();
	add_too_old(MEMBER_LEFT, 1);
	verdict_reach(&verdict, &figures);
	ck_assert(any_text_has("too old on old at "));
}
END_TEST

START_TEST(refused_seeds_are_a_problem_for_a_host_that_is_alone)
{
	figures.strain.legacy = refused;
	expect(REASON_OTHER_VERSION,
		"dropping packets from 10.0.0.1:7117, whose rumord is too old or has "
		"another protocol: upgrade the older host");
	figures.status.members[MEMBER_ALIVE] = 1;
	unsync(SYNC_SEEKING);
	verdict_reach(&verdict, &figures);
	ck_assert_pstr_eq(verdict.isolation, "too-old");
	ck_assert_str_eq(verdict.texts[REASON_ALONE], "");
}
END_TEST

START_TEST(who_was_replaced_is_no_loss)
{
	add("web3", MEMBER_DEAD, (struct member_view){.is_replaced = true});
	expect_nothing();
}
END_TEST

START_TEST(what_is_closed_between_two_is_told_with_the_port)
{
	char text[REASON_TEXT_SIZE];
	char address[ADDRESS_TEXT_SIZE];

	add("web2", MEMBER_SUSPECT, (struct member_view){.by_streams = true});
	address_format(&figures.groups[REASON_NO_UDP].named[0].address, address);
	snprintf(text, sizeof(text),
		"TCP works but no UDP arrives from web2 at %s, so writes are delayed: "
		"open the UDP port on both sides",
		address);
	expect(REASON_NO_UDP, text);
	set_up();
	add("web2", MEMBER_ALIVE, (struct member_view){.no_streams = true});
	address_format(&figures.groups[REASON_NO_TCP].named[0].address, address);
	snprintf(text, sizeof(text),
		"UDP works but TCP does not reach web2 at %s, so large values are not "
		"replicated: open the TCP port on both sides; if it is open, look for "
		"packet loss",
		address);
	expect(REASON_NO_TCP, text);
}
END_TEST

START_TEST(a_difference_counts_when_it_lasts)
{
	add("web2", MEMBER_ALIVE, (struct member_view){.differs_us = 2 * SECOND_US});
	expect_nothing();
	add("web3", MEMBER_ALIVE, (struct member_view){.differs_us = 12 * SECOND_US});
	expect(REASON_DISAGREEMENT,
		"the state differs from that of web3 (for 12s), and repair has not "
		"fixed it: rumor diff web3 lists the differences");
	add("web4", MEMBER_ALIVE, (struct member_view){.no_streams = true});
	verdict_reach(&verdict, &figures);
	ck_assert_ptr_null(strstr(verdict.texts[REASON_DISAGREEMENT], "rumor diff"));
}
END_TEST

START_TEST(suspects_are_worth_knowing)
{
	add("web2", MEMBER_SUSPECT, (struct member_view){0});
	expect(REASON_SUSPECTS, "no recent response from web2; a suspect is declared "
				"dead unless it responds within seconds");
}
END_TEST

START_TEST(who_finds_no_place_is_named)
{
	figures.status.left_out_count = 2;
	snprintf(figures.status.left_out, sizeof(figures.status.left_out), "web9");
	expect(REASON_MEMBERS_FULL,
		"cannot admit web9 and 1 more, because 16384 members are already "
		"alive: raise limits.member_count_max on all hosts");
}
END_TEST

START_TEST(who_is_no_member_for_the_others_is_told)
{
	figures.status.is_unasked = true;
	expect(REASON_UNASKED,
		"other nodes respond, but none sends requests to this one: either they "
		"have reached their member limit (see their rumor status), or a "
		"firewall blocks inbound traffic");
}
END_TEST

START_TEST(one_name_for_two_is_a_problem)
{
	add("web2", MEMBER_ALIVE, (struct member_view){.name_conflict = true});
	add("web2", MEMBER_ALIVE, (struct member_view){.name_conflict = true});
	verdict_reach(&verdict, &figures);
	ck_assert(!verdict.is_ok);
	ck_assert_ptr_nonnull(strstr(verdict.texts[REASON_SAME_NAME],
		"several live members share a name and cannot write facts: web2 at "));
}
END_TEST

/* --- this host --- */

START_TEST(a_disk_that_refuses_is_told_with_its_reason)
{
	figures.disk.failing = true;
	figures.disk.reason = "cannot write /var/lib/rumord: No space left on device";
	expect(REASON_DISK, "cannot write to disk, so changes are kept only in memory "
			    "and this host loses them on restart: cannot write "
			    "/var/lib/rumord: No space left on device");
}
END_TEST

START_TEST(what_is_nearly_full_is_told_before_it_is)
{
	figures.status.state_size = 995 * 1024;
	figures.status.state_size_max = 1000 * 1024;
	expect(REASON_STATE_FULL,
		"keys and values use 995.0 KiB of the 1000.0 KiB limit, above which "
		"only deletes work, and locks and ephemeral keys until they use "
		"1/16 of it: delete keys, or raise "
		"limits.state_size_max on all hosts");
	figures.status.state_size = 949 * 1024;
	expect_nothing();
	figures.strain.memory_used = 46 * 1024 * 1024;
	figures.strain.memory_max = 48 * 1024 * 1024;
	expect(REASON_MEMORY,
		"using 46.0 MiB of the 48.0 MiB memory limit, above which rumord is "
		"throttled or killed: raise the limit, or delete keys");
}
END_TEST

START_TEST(a_wrong_clock_is_told_and_nothing_worse)
{
	figures.status.clock_is_off = true;
	figures.status.clock_offset_ms = -7200000;
	expect(REASON_CLOCK, "this host's clock is 2h0m ahead of most other members: "
			     "set it, for example with NTP");
	figures.status.clock_offset_ms = 7200000;
	expect(REASON_CLOCK, "this host's clock is 2h0m behind most other members: set "
			     "it, for example with NTP");
}
END_TEST

START_TEST(a_member_with_a_failing_disk_is_named)
{
	add("web2", MEMBER_DEAD, (struct member_view){.has_failing_disk = true});
	ck_assert_uint_eq(figures.groups[REASON_MEMBER_DISK].count, 0);
	set_up();
	add("web3", MEMBER_ALIVE, (struct member_view){.has_failing_disk = true});
	figures.groups[REASON_MEMBER_DISK].named[0].address.ip[3] = 3;
	expect(REASON_MEMBER_DISK,
		"the disk is full or failing on web3 at 10.0.0.3:7117, which can "
		"neither save changes nor vote: free up space or repair the disk; "
		"rumor status there shows the error");
	ck_assert(!verdict.is_ok);
}
END_TEST

START_TEST(the_own_failing_disk_is_reported_once)
{
	figures.disk.failing = true;
	add("web1", MEMBER_ALIVE,
		(struct member_view){.is_self = true, .has_failing_disk = true});
	verdict_reach(&verdict, &figures);
	ck_assert_str_ne(verdict.texts[REASON_DISK], "");
	ck_assert_str_eq(verdict.texts[REASON_MEMBER_DISK], "");
}
END_TEST

START_TEST(a_lossy_member_is_named_also_by_itself)
{
	add("web1", MEMBER_ALIVE,
		(struct member_view){.is_self = _i == 1, .is_lossy = true});
	figures.groups[REASON_PACKET_LOSS].named[0].address.ip[3] = 1;
	expect(REASON_PACKET_LOSS,
		"heavy packet loss on web1 at 10.0.0.1:7117, whose keys and services "
		"stay visible but may be slow: check the network and the load there, "
		"or run rumor service disable --all --node NODE");
	ck_assert(!verdict.is_ok);
}
END_TEST

START_TEST(loss_between_two_hosts_is_blamed_on_neither)
{
	figures.status.members[MEMBER_ALIVE] = 2;
	add("web1", MEMBER_ALIVE,
		(struct member_view){.is_self = true, .is_lossy = true});
	add("web2", MEMBER_ALIVE, (struct member_view){0});
	expect(REASON_PACKET_LOSS,
		"heavy packet loss between this host and web2, which slows locks and "
		"writes; either end may be at fault: check the network and the load "
		"of both");
}
END_TEST

START_TEST(a_survivor_is_not_blamed_for_the_loss_either)
{
	figures.status.members[MEMBER_ALIVE] = 1;
	add("web1", MEMBER_ALIVE,
		(struct member_view){.is_self = true, .is_lossy = true});
	verdict_reach(&verdict, &figures);
	ck_assert_ptr_nonnull(strstr(verdict.texts[REASON_PACKET_LOSS],
		"between this host and its last peer"));
}
END_TEST

START_TEST(operations_that_stall_are_a_problem_that_names_the_late_voters)
{
	figures.quorum.is_stalled = true;
	figures.quorum.view = (struct quorum_view){
		.is_stalled = {[OPERATION_WRITE] = true, [OPERATION_LOCK] = true},
		.voter_count = 3,
		.tolerated_count = 1,
		.voters = {{.name = "a"}, {.name = "b", .delay = VOTER_LATE_RESPONSE},
			{.name = "c", .delay = VOTER_LATE_TRANSFER}},
	};
	expect(REASON_QUORUM_STALLED,
		"quorum writes and locks on this host have timed out or been slow; no "
		"response in time from b; waiting for a transfer to or from c: check "
		"TCP and the speed of the link");
	ck_assert(!verdict.is_ok);
}
END_TEST

/* The sweeps rely on this. */
START_TEST(a_stall_is_a_problem_in_every_state)
{
	figures.quorum.is_stalled = figures.quorum.view.is_stalled[OPERATION_LOCK] =
		true;
	figures.quorum.is_available = _i % 2 == 0;
	if (_i >= 2)
		unsync(SYNC_COLLECTING);
	verdict_reach(&verdict, &figures);
	ck_assert(!verdict.is_ok);
}
END_TEST

START_TEST(timestamps_that_lead_are_a_note_with_its_end)
{
	figures.status.stamp_lead_ms = 5000;
	expect_nothing();
	figures.status.stamp_lead_ms = 7200000;
	figures.status.last_stamp_ms = figures.now.wall_ms + 7200000;
	expect(REASON_TIMESTAMPS,
		"timestamps are 2h0m ahead because a member's clock is or was wrong: "
		"correct that clock; they advance at half speed until "
		"2027-01-15T12:00:00.000Z");
	ck_assert(verdict.is_ok);
}
END_TEST

#define UNKNOWN_NAME                                                  \
	", for a user or group that was unknown when the rules were " \
	"loaded: create it or correct the name (see the log), then "

START_TEST(a_denial_for_an_unknown_name_is_a_problem)
{
	struct control_rule rules[] = {
		{.whom = RULE_FOR_ALL, .id = RULE_ID_NONE, .denies = true},
		{.whom = RULE_FOR_USER, .id = 1001, .denies = true},
		{.whom = RULE_FOR_USER, .id = RULE_ID_NONE, .denies = true},
		{.whom = RULE_FOR_GROUP, .id = RULE_ID_NONE, .denies = true},
	};

	figures.control.settings.rules =
		(struct control_rules){.items = rules, .count = 2};
	expect_nothing();
	figures.control.settings.rules.count = 4;
	expect(REASON_IGNORED_DENIAL,
		"control.rules has 2 denials applied to all users" UNKNOWN_NAME
		"run rumor reload");
	ck_assert(!verdict.is_ok);
}
END_TEST

START_TEST(a_grant_for_an_unknown_name_is_a_note)
{
	struct control_rule rule = {.whom = RULE_FOR_GROUP, .id = RULE_ID_NONE};

	figures.control.settings.rules =
		(struct control_rules){.items = &rule, .count = 1};
	/* A daemon without storage cannot reload. */
	figures.disk.path = NULL;
	expect(REASON_IGNORED_GRANT,
		"control.rules has 1 grant without effect" UNKNOWN_NAME
		"restart rumord");
	ck_assert(verdict.is_ok);
}
END_TEST

START_TEST(strangers_are_told_while_they_come)
{
	struct stray stray = {
		.at_us = figures.now.mono_us - 59 * SECOND_US,
		.from = {.ip = {192, 0, 2, 1}, .port = 7117, .family = 4},
	};

	figures.status.foreign = stray;
	expect(REASON_OTHER_CLUSTER,
		"dropping packets from 192.0.2.1:7117, which is in another cluster; if "
		"it belongs to this one, set cluster.name = prod there");
	figures.status.foreign.at_us -= SECOND_US;
	expect_nothing();
	figures.status.outdated = stray;
	expect(REASON_OTHER_VERSION,
		"dropping packets from 192.0.2.1:7117, whose rumord is too old or has "
		"another protocol: upgrade the older host");
}
END_TEST

START_TEST(an_old_state_is_told_until_the_others_are_heard)
{
	unsync(SYNC_COLLECTING);
	figures.disk.stale_since_ms = figures.now.wall_ms - 3600000;
	expect(REASON_NOT_SYNCED, "this node has just started and is looking for peers "
				  "with newer data; its stored data is 1h0m old");
}
END_TEST

START_TEST(what_was_lost_is_counted)
{
	figures.status.tombstones_left_out = 12;
	expect(REASON_TOMBSTONES,
		"12 tombstones were discarded early for lack of space, so a host that "
		"was offline may restore deleted keys: raise limits.state_size_max");
	set_up();
	figures.strain.log_dropped = 7;
	expect(REASON_LOG,
		"7 log lines were dropped because the log reader is too slow");
}
END_TEST

START_TEST(a_host_that_is_slow_is_told_why)
{
	figures.status.health = 2;
	expect_nothing();
	figures.status.health = 3;
	expect(REASON_SLOW, "responses are late or missing, possibly because of this "
			    "host or its network (local health score 3; 0 is healthy)");
	figures.strain.loop_recent_us = 1200 * MS_US;
	expect(REASON_SLOW, "the event loop recently stalled for up to 1s: check "
			    "whether the host is overloaded");
}
END_TEST

START_TEST(who_has_nobody_to_ask_is_not_slow)
{
	figures.status.health = 3;
	figures.status.members[MEMBER_ALIVE] = 1;
	expect_nothing();
}
END_TEST

START_TEST(a_node_that_leaves_is_not_well)
{
	figures.status.leaving = true;
	expect(REASON_LEAVING, "this node is leaving the cluster");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("verdict");
	TCase *others = add_case(suite, "others");
	TCase *here = add_case(suite, "here");

	tcase_add_checked_fixture(others, set_up, NULL);
	tcase_add_test(others, a_node_that_is_well_has_no_reasons);
	tcase_add_test(others, every_reason_has_a_word_of_its_own);
	tcase_add_test(others, another_key_is_told_with_what_helps);
	tcase_add_loop_test(others, a_member_never_suggests_an_invitation, 0, 4);
	tcase_add_loop_test(
		others, a_host_that_has_lost_its_journal_suggests_no_invitation, 0, 3);
	tcase_add_test(others, who_seals_nothing_is_named);
	tcase_add_test(others, who_was_brought_in_has_no_other_key_any_more);
	tcase_add_test(others, an_insecure_node_says_so);
	tcase_add_test(others, who_is_alone_is_told_whom_it_has_asked);
	tcase_add_test(others, who_has_just_started_is_not_alone_yet);
	tcase_add_test(others, a_lost_quorum_is_a_problem_after_10_s);
	tcase_add_test(others, a_quorum_without_a_margin_is_noted_if_it_matters);
	tcase_add_test(others, the_dead_are_named_with_what_to_do);
	tcase_add_test(others, only_without_a_quorum_is_force_advised);
	tcase_add_loop_test(others,
		while_refused_traffic_arrives_only_the_upgrade_is_advised, 0, 4);
	tcase_add_loop_test(
		others, a_voter_without_a_record_may_be_the_one_that_is_refused, 0, 2);
	tcase_add_test(others, a_silent_old_member_may_be_forgotten);
	tcase_add_test(others, an_old_member_that_has_left_matters_only_without_voters);
	tcase_add_test(others, refused_seeds_are_a_problem_for_a_host_that_is_alone);
	tcase_add_test(others, who_was_replaced_is_no_loss);
	tcase_add_test(others, what_is_closed_between_two_is_told_with_the_port);
	tcase_add_test(others, a_difference_counts_when_it_lasts);
	tcase_add_test(others, suspects_are_worth_knowing);
	tcase_add_test(others, who_finds_no_place_is_named);
	tcase_add_test(others, who_is_no_member_for_the_others_is_told);
	tcase_add_test(others, one_name_for_two_is_a_problem);
	tcase_add_checked_fixture(here, set_up, NULL);
	tcase_add_test(here, a_disk_that_refuses_is_told_with_its_reason);
	tcase_add_test(here, what_is_nearly_full_is_told_before_it_is);
	tcase_add_test(here, a_wrong_clock_is_told_and_nothing_worse);
	tcase_add_test(here, loss_between_two_hosts_is_blamed_on_neither);
	tcase_add_test(here, a_survivor_is_not_blamed_for_the_loss_either);
	tcase_add_test(
		here, operations_that_stall_are_a_problem_that_names_the_late_voters);
	tcase_add_loop_test(here, a_stall_is_a_problem_in_every_state, 0, 4);
	tcase_add_test(here, timestamps_that_lead_are_a_note_with_its_end);
	tcase_add_test(here, a_member_with_a_failing_disk_is_named);
	tcase_add_test(here, the_own_failing_disk_is_reported_once);
	tcase_add_loop_test(here, a_lossy_member_is_named_also_by_itself, 0, 2);
	tcase_add_test(here, a_denial_for_an_unknown_name_is_a_problem);
	tcase_add_test(here, a_grant_for_an_unknown_name_is_a_note);
	tcase_add_test(here, strangers_are_told_while_they_come);
	tcase_add_test(here, an_old_state_is_told_until_the_others_are_heard);
	tcase_add_test(here, what_was_lost_is_counted);
	tcase_add_test(here, a_host_that_is_slow_is_told_why);
	tcase_add_test(here, who_has_nobody_to_ask_is_not_slow);
	tcase_add_test(here, a_node_that_leaves_is_not_well);
	return run_suite(suite);
}
