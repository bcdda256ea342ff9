/* SPDX-License-Identifier: MIT */
#include <fcntl.h>
#include <stdcountof.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../cli/program.h"
#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/invocation.h"
#include "client/rumor.h"
#include "release/bundle/bundle.h"
#include "release/bundle/repository.h"
#include "release/follow/follower_state.h"
#include "release/format/control_value.h"
#include "release/format/layout.h"
#include "release/format/sha256.h"
#include "release/push/followers.h"
#include "release/push/pusher.h"
#include "run.h"

/* --- bundles --- */

#define FILE_AT(path) "{\"path\":\"" path "\",\"mode\":\"0644\",\"value\":\"x\"}"
#define FILE_WITH(fields) "{\"path\":\"a\"," fields "}"

/* Returns why a bundle with these files is rejected, or "". */
static const char *
verdict_on(const char *files)
{
	char *text =
		mem_format("{\"format\":1,\"name\":\"app\",\"files\":[%s]}", files);
	struct sha256 digest = sha256_compute(bytes_of_string(text));
	struct bundle bundle = {0};
	const char *error =
		bundle_parse(bytes_of_string(text), "app", &digest, &bundle);

	bundle_fini(&bundle);
	free(text);
	return error != NULL ? error : "";
}

START_TEST(the_hash_is_sha_256)
{
	struct sha256 digest = sha256_compute(bytes_of_string("abc"));

	ck_assert_str_eq(digest.hex,
		"ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
}
END_TEST

START_TEST(unsafe_bundles_are_rejected)
{
	static const char *const cases[][2] = {
		{FILE_AT("../a"), "component"},
		{FILE_AT("a/../../b"), "component"},
		{FILE_AT("/etc/passwd"), "absolute"},
		{FILE_AT("a//b"), "component"},
		{FILE_AT("a/"), "component"},
		{FILE_AT(""), "component"},
		{FILE_AT(".rumor-mirror-release"), "reserved"},
		{FILE_AT("a/.rumor-mirror-release"), "reserved"},
		{FILE_AT("a\\u0000b"), "JSON"},
		{FILE_AT("a\\u001b"), "control character"},
		{FILE_AT("a") "," FILE_AT("b") "," FILE_AT("a"), "twice"},
		{FILE_AT("a/b/c") "," FILE_AT("a/b.c") "," FILE_AT("a/b"), "directory"},
		{FILE_WITH("\"mode\":\"4755\",\"value\":\"\""), "mode"},
		{FILE_WITH("\"mode\":\"02755\",\"value\":\"\""), "mode"},
		{FILE_WITH("\"mode\":420,\"value\":\"\""), "mode"},
		{FILE_WITH("\"mode\":\"0644\""), "content"},
		{FILE_WITH("\"link\":\"b\""), "mode"}, /* not in format 1 */
		{FILE_WITH("\"mode\":\"0644\",\"value_b64\":\"!\""), "content"},
		{FILE_WITH("\"mode\":\"0644\",\"value\":\"\",\"value_b64\":\"\""),
			"content"},
		{FILE_WITH("\"path\":\"b\",\"mode\":\"0644\",\"value\":\"\""), "JSON"},
	};

	ck_assert_str_eq(verdict_on(FILE_AT("a..b/.c") "," FILE_AT("a")), "");
	for (size_t i = 0; i < countof(cases); i++)
		ck_assert_msg(strstr(verdict_on(cases[i][0]), cases[i][1]) != NULL,
			"%s: \"%s\"", cases[i][0], verdict_on(cases[i][0]));
}
END_TEST

START_TEST(paths_have_limits)
{
	char path[BUNDLE_PATH_LEN_MAX + 2] = "";

	memset(path, 'a', 255);
	ck_assert_ptr_null(bundle_check_path(path));
	path[255] = 'a';
	ck_assert_ptr_nonnull(bundle_check_path(path));
	for (size_t i = 0; i <= BUNDLE_PATH_LEN_MAX; i++)
		path[i] = i % 100 == 99 ? '/' : 'a';
	ck_assert_ptr_nonnull(bundle_check_path(path));
	ck_assert_ptr_null(bundle_check_path(path + 1));
	memset(path, 0, sizeof(path));
	for (size_t i = 0; i <= (size_t)2 * BUNDLE_DEPTH_MAX; i++)
		path[i] = i % 2 == 1 ? '/' : 'a';
	ck_assert_ptr_nonnull(bundle_check_path(path));
	ck_assert_ptr_null(bundle_check_path(path + 2));
}
END_TEST

START_TEST(a_bundle_is_bound_to_its_hash_and_name)
{
	struct bundle bundle = {.author = mem_copy_string("ann"),
		.time = mem_copy_string("now"),
		.message = mem_copy_string("")};
	struct bundle parsed = {0};

	bundle_add(&bundle, "a", 0640, mem_copy("\0\xff", 2), 2);

	char *text = bundle_encode(&bundle, "app");
	struct bytes bytes = bytes_of_string(text);

	ck_assert_ptr_nonnull(bundle_parse(bytes, "other", &bundle.digest, &parsed));
	ck_assert_ptr_null(bundle_parse(bytes, "app", &bundle.digest, &parsed));
	ck_assert(bundle_has_same_files(&bundle, &parsed, 0));
	bundle.files[0].mode = 0600;
	ck_assert(!bundle_has_same_files(&bundle, &parsed, 0));
	*strstr(text, "ann") = 'A';
	ck_assert_ptr_nonnull(bundle_parse(bytes, "app", &bundle.digest, &parsed));
	free(text);
	bundle_fini(&parsed);
	bundle_fini(&bundle);
}
END_TEST

/* --- control values --- */

static struct sha256
release(char digit)
{
	struct sha256 digest = {0};

	memset(digest.hex, digit, SHA256_LEN);
	return digest;
}

/* Applies steps: a digit promotes that release, and "<" rolls back. */
static struct control_value
value_after(const char *steps)
{
	struct control_value value = {0};

	for (; *steps != '\0'; steps++) {
		const struct sha256 *predecessor = control_value_predecessor(&value);

		if (*steps != '<')
			control_value_promote(&value, release(*steps));
		else if (predecessor != NULL)
			control_value_promote(&value, *predecessor);
	}
	return value;
}

/* Returns the stable release and the previous ones, with "!" after each that was rolled
 * back. */
static const char *
history_after(const char *steps)
{
	static char text[2 * PREVIOUS_COUNT_MAX + 2];
	struct control_value value = value_after(steps);
	size_t len = 0;

	text[len++] = value.stable.hex[0];
	for (size_t i = 0; i < value.previous_count; i++) {
		text[len++] = value.previous[i].digest.hex[0];
		if (value.previous[i].is_rolled_back)
			text[len++] = '!';
	}
	text[len] = '\0';
	return text;
}

START_TEST(rollbacks_never_return_to_what_was_rolled_back)
{
	ck_assert_str_eq(history_after("123<"), "23!1");
	ck_assert_str_eq(history_after("123<<<"), "12!3!");
	ck_assert_str_eq(history_after("12<3<<"), "13!2!");
	ck_assert_str_eq(history_after("12341<"), "14!3!2!");
	ck_assert_str_eq(history_after("12<2"), "21");
	ck_assert_str_eq(history_after("122"), "21");
	ck_assert_str_eq(history_after("0123456789ab"), "ba987654321");
}
END_TEST

/* Returns the releases that precede one after the steps. */
static const char *
releases_before(const char *steps, char digit)
{
	static char text[PREVIOUS_COUNT_MAX];
	struct control_value value = value_after(steps);
	const struct sha256 newer = release(digit);
	size_t len = 0;

	for (const char *other = "12345"; *other != '\0'; other++) {
		const struct sha256 older = release(*other);

		if (control_value_precedes(&value, &older, &newer))
			text[len++] = *other;
	}
	text[len] = '\0';
	return text;
}

START_TEST(the_history_orders_releases)
{
	ck_assert_str_eq(releases_before("123", '5'), "123");
	ck_assert_str_eq(releases_before("123", '3'), "12");
	ck_assert_str_eq(releases_before("123", '2'), "1");
	ck_assert_str_eq(releases_before("123<", '2'), "1");
	ck_assert_str_eq(releases_before("123<", '3'), "12");
	ck_assert_str_eq(releases_before("12<34<", '3'), "12");
}
END_TEST

START_TEST(the_signed_text_has_every_field)
{
	static const char text[] = "{\"signature\": \"s\", \"serial\": 5, \"name\": "
				   "\"app\", \"format\": 1, "
				   "\"stable\": null, \"candidate\": null, "
				   "\"previous\": [], \"admitted\": [], "
				   "\"later\": {\"b\": 1, \"a\": 2}}";
	json_t *document = layout_parse(bytes_of_string(text));
	struct control_value value;

	ck_assert_ptr_null(control_value_parse(document, "app", &value));

	char *covered = control_value_signed_text(&value);

	ck_assert_str_eq(covered,
		"{\"admitted\":[],\"candidate\":null,\"format\":1,\"later\":{\"a\":2,"
		"\"b\":1},"
		"\"name\":\"app\",\"previous\":[],\"serial\":5,\"stable\":null}");
	ck_assert_str_eq(control_value_signature(&value), "s");
	free(covered);
	control_value_fini(&value);
	json_decref(document);
}
END_TEST

START_TEST(malformed_control_values_are_rejected)
{
	static const char *const changes[] = {"{\"format\":2}", "{\"name\":\"other\"}",
		"{\"serial\":0}", "{\"serial\":-1}", "{\"serial\":1.5}",
		"{\"serial\":9007199254740992}", "{\"stable\":\"../control\"}",
		"{\"candidate\":7}", "{\"admitted\":[1]}", "{\"admitted\":\"all\"}",
		"{\"previous\":[null]}", "{\"batch\":-1}", "{\"signature\":[]}"};
	struct control_value good = {.serial = 1};
	struct control_value value;

	control_value_encode(&good, "app");
	ck_assert_ptr_null(control_value_parse(good.document, "app", &value));
	control_value_fini(&value);
	for (size_t i = 0; i < countof(changes); i++) {
		json_t *document = json_copy(good.document);

		ck_assert_int_eq(json_object_update_new(
					 document, json_loads(changes[i], 0, NULL)),
			0);
		ck_assert_msg(control_value_parse(document, "app", &value) != NULL,
			"%s", changes[i]);
		json_decref(document);
	}
	control_value_fini(&good);
}
END_TEST

/* --- waiting for followers --- */

START_TEST(stale_reports_confirm_nothing)
{
	char node[] = "web1";
	char instance[] = "new";
	struct known_follower follower = {.node = node,
		.id = node,
		.instance = instance,
		.document = json_object(),
		.fact = {"new", "/etc/app", 20, release('a'), .stage = "",
			.output = ""}};
	struct pusher pusher = {.followers = {.all = &follower, .count = 1},
		.control = {.serial = 20, .stable = release('a')}};
	const struct expectation expectation = {.since = 20, .is_trial = true};

	follower.fact.serial = 19;
	ck_assert_int_eq(pusher_assess(&pusher, &expectation), VERDICT_LATE);
	follower.fact.outcome = FOLLOWER_FAILED;
	ck_assert_int_eq(pusher_assess(&pusher, &expectation), VERDICT_LATE);
	follower.fact.outcome = FOLLOWER_OK;
	follower.fact.serial = 20;
	follower.fact.instance = "old";
	ck_assert_int_eq(pusher_assess(&pusher, &expectation), VERDICT_LATE);
	follower.fact.instance = "new";
	follower.fact.digest = release('b');
	ck_assert_int_eq(pusher_assess(&pusher, &expectation), VERDICT_LATE);
	ck_assert_str_eq(pusher.culprits, "web1");
	follower.fact.digest = release('a');
	/* Keeps the progress line out of the test's output. */
	follower.shown = mem_copy_string("runs aaaaaaaaaaaa");
	ck_assert_int_eq(pusher_assess(&pusher, &expectation), VERDICT_CONFIRMED);
	free(follower.shown);
	json_decref(follower.document);
}
END_TEST

/* --- steps whose result is unknown --- */

#define UNKNOWN(id) ERROR(id, 4, "unknown", "not confirmed")
#define CONFLICT(id) ERROR(id, 5, "conflict", "another version")
#define STORED(id, serial) \
	RESULT(id, "{\"version\":\"v2\",\"value\":\"{\\\"serial\\\":" #serial "}\"}")

/* Writes the serial 7 over the version v1. */
static enum rumor_result
write_step(const char *const *answers)
{
	struct invocation invocation = {0};
	struct repository repository = {
		&invocation, "app", 60000, .version = mem_copy_string("v1")};
	struct control_value value = {.document = json_pack("{si}", "serial", 7)};

	fake = (struct fake_daemon){.answers = answers};
	fake_daemon_start(&fake);
	ck_assert_int_eq(rumor_open(fake.path, 0, &invocation.rumor), RUMOR_OK);

	enum rumor_result result = repository_set_control(&repository, &value);

	control_value_fini(&value);
	repository_fini(&repository);
	invocation_fini(&invocation);
	fake_daemon_stop(&fake);
	return result;
}

START_TEST(an_unconfirmed_step_is_written_again_over_itself)
{
	ck_assert_int_eq(write_step(ANSWERS(UNKNOWN(1), CONFLICT(2), STORED(3, 7),
				 RESULT(4, "{\"version\":\"v3\"}"))),
		RUMOR_OK);
	ASSERT_REQUEST(fake, 1, "\"if_version\":\"v1\"");
	ASSERT_REQUEST(fake, 3, "\"if_version\":\"v2\"");
	ASSERT_REQUEST(fake, 3, "\"wait\":\"majority\"");
}
END_TEST

START_TEST(an_unconfirmed_step_does_not_replace_that_of_another_pusher)
{
	ck_assert_int_eq(write_step(ANSWERS(UNKNOWN(1), CONFLICT(2), STORED(3, 8))),
		RUMOR_CONFLICT);
	ck_assert_uint_eq(fake.request_count, 3);
}
END_TEST

/* --- the command line --- */

START_TEST(subcommands_have_their_own_help_and_options)
{
	struct run by_name = RUN("help", "release", "push");
	struct run run = RUN("release", "push", "--help");

	ASSERT_RUN(run, 0, by_name.out, "");
	ck_assert_ptr_nonnull(
		strstr(run.out, "rumor release push [OPTION...] RELEASE"));
	run = RUN("release", "--help");
	ck_assert_ptr_nonnull(strstr(run.out, "\n  rollback RELEASE [HASH] "));
	run = RUN("release", "pull");
	ASSERT_RUN(run, 2, "",
		"rumor: release: unknown subcommand pull; did you mean follow? (see "
		"rumor help release)\n");
	ck_assert_int_eq(RUN("release").status, 2);
	ck_assert_int_eq(RUN("release", "log", "app", "--batch", "1").status, 2);
	ck_assert_int_eq(RUN("release", "push", "a/b", ".").status, 2);
	ck_assert_int_eq(RUN("release", "push", "app", ".", "--pause", "1s").status, 2);
	run = RUN("complete", "--", "release", "push", "--ba");
	ASSERT_RUN(run, 0, "--batch\tadmit N hosts at a time\n", "");
}
END_TEST

/* --- the state file of a follower --- */

static char state_path[] = "/tmp/test-release-XXXXXX";
static int state_directory;
static struct follower_state state;

static void
set_up_state(void)
{
	ck_assert_ptr_nonnull(mkdtemp(state_path));
	state_directory = open(state_path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	ck_assert_int_ge(state_directory, 0);
}

static void
tear_down_state(void)
{
	follower_state_fini(&state);
	unlinkat(state_directory, FOLLOWER_STATE_FILE, 0);
	close(state_directory);
	ck_assert_int_eq(rmdir(state_path), 0);
}

static struct stat
save_state(const char *stage)
{
	struct stat status;

	follower_state_set_failure(&state, stage, "two\nlines");
	ck_assert(follower_state_save(&state, state_directory, "app", false));
	ck_assert_int_eq(fstatat(state_directory, FOLLOWER_STATE_FILE, &status, 0), 0);
	return status;
}

static void
assert_saved_stage(const char *stage)
{
	struct follower_state loaded;

	ck_assert_pstr_eq(follower_state_load(&loaded, state_directory, "app"), NULL);
	ck_assert_pstr_eq(loaded.failure.stage, stage);
	follower_state_fini(&loaded);
}

START_TEST(an_interrupted_save_leaves_the_previous_state)
{
	struct stat first = save_state("first");
	struct stat second = save_state("second");
	int fd = openat(state_directory, FOLLOWER_STATE_FILE, O_WRONLY | O_CLOEXEC);

	ck_assert_uint_eq(second.st_ino, first.st_ino);
	assert_saved_stage("second");
	/* An editor may drop the last line end. */
	ck_assert_int_eq(ftruncate(fd, second.st_size - 1), 0);
	assert_saved_stage("second");
	for (off_t size = second.st_size - 2; size >= first.st_size - 1; size--) {
		ck_assert_int_eq(ftruncate(fd, size), 0);
		assert_saved_stage("first");
	}
	close(fd);
	save_state("third");
	assert_saved_stage("third");
}
END_TEST

/* The previous line would have a lower serial, and so allow a replay. */
START_TEST(a_damaged_last_state_is_an_error)
{
	struct follower_state loaded;
	off_t start = save_state("first").st_size;
	int fd = openat(state_directory, FOLLOWER_STATE_FILE, O_WRONLY | O_CLOEXEC);

	save_state("second");
	ck_assert_int_eq(pwrite(fd, "?", 1, start), 1);
	close(fd);
	ck_assert_pstr_eq(
		follower_state_load(&loaded, state_directory, "app"), "it is damaged");
}
END_TEST

START_TEST(the_state_file_stays_small)
{
	for (int i = 0; i < 1000; i++)
		ck_assert_int_le(save_state("again").st_size, 32768);
	save_state("last");
	assert_saved_stage("last");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("release");
	TCase *tcase = add_case(suite, "release");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, the_hash_is_sha_256);
	tcase_add_test(tcase, unsafe_bundles_are_rejected);
	tcase_add_test(tcase, paths_have_limits);
	tcase_add_test(tcase, a_bundle_is_bound_to_its_hash_and_name);
	tcase_add_test(tcase, rollbacks_never_return_to_what_was_rolled_back);
	tcase_add_test(tcase, the_history_orders_releases);
	tcase_add_test(tcase, the_signed_text_has_every_field);
	tcase_add_test(tcase, malformed_control_values_are_rejected);
	tcase_add_test(tcase, stale_reports_confirm_nothing);
	tcase_add_test(tcase, an_unconfirmed_step_is_written_again_over_itself);
	tcase_add_test(
		tcase, an_unconfirmed_step_does_not_replace_that_of_another_pusher);
	tcase_add_test(tcase, subcommands_have_their_own_help_and_options);
	tcase = add_case(suite, "state");
	tcase_add_checked_fixture(tcase, set_up_state, tear_down_state);
	tcase_add_test(tcase, an_interrupted_save_leaves_the_previous_state);
	tcase_add_test(tcase, a_damaged_last_state_is_an_error);
	tcase_add_test(tcase, the_state_file_stays_small);
	return run_suite(suite);
}
