/* SPDX-License-Identifier: MIT */
/* The order of flushes and renames that makes the files of mirrors, followers and
 * responders durable. */
#include <fcntl.h>
#include <stdio.h>

#include "cli/apply/directory.h"
#include "cli/apply/failure.h"
#include "cli/apply/transaction.h"
#include "cli/io/state_file.h"
#include "flush_trace.h"
#include "run.h"

#define FLUSH_UNDO "flush " TRANSACTION_UNDO_NAME "; "
#define FLUSH_LOG "flush log; " FLUSH_UNDO "flush out; "
#define FLUSH_DIRECTORIES "flush sub; " FLUSH_UNDO "flush out; "

START_TEST(a_durable_state_file_is_flushed)
{
	struct state_file file = {AT_FDCWD, "state", ".new", .lock = STATE_UNLOCKED};

	ck_assert(state_file_replace(&file, bytes_of_string("1\n"), true));
	expect_trace("flush state.new; rename to state; flush .; ");
	ck_assert(state_file_append(&file, bytes_of_string("2\n"), true));
	expect_trace("flush state; ");
	state_file_close(&file);
}
END_TEST

/* Creates the files out/sub/0, out/sub/1 and so on. */
static void
run_transaction(int file_count, const char *perform_trace, const char *commit_trace)
{
	struct transaction transaction;
	struct directory directory;
	struct failure failure;
	bool is_new = false;
	char name[32];

	directory_init(&directory, "out", NULL, NULL);
	ck_assert(directory_prepare(&directory, &is_new, &failure));
	expect_trace("flush .; *");
	transaction_init(&transaction, directory.fd, &directory.ledger);
	transaction_add(&transaction, STEP_MKDIR, "sub/")->is_early = true;
	for (int i = 0; i < file_count; i++) {
		snprintf(name, sizeof(name), "sub/%d", i);
		transaction_add(&transaction, STEP_CREATE, name)->content =
			bytes_of_string("text");
	}
	ck_assert(transaction_perform(&transaction));
	expect_trace(perform_trace);
	ck_assert(transaction_commit(&transaction));
	expect_trace(commit_trace);
	transaction_fini(&transaction);
	directory_fini(&directory);
}

START_TEST(a_transaction_flushes_before_and_after_its_renames)
{
	run_transaction(1,
		FLUSH_LOG "flush .rumor-mirror.*.1; *" FLUSH_DIRECTORIES
			  "rename to 0; ",
		FLUSH_DIRECTORIES FLUSH_UNDO);
}
END_TEST

START_TEST(a_large_transaction_flushes_the_file_system)
{
	run_transaction(
		40, FLUSH_LOG "*syncfs out; rename to 0; *", "syncfs out; " FLUSH_UNDO);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("cli_flush_order");
	TCase *tests = add_case(suite, "cli_flush_order");

	tcase_add_checked_fixture(tests, flush_trace_set_up, flush_trace_tear_down);
	tcase_add_test(tests, a_durable_state_file_is_flushed);
	tcase_add_test(tests, a_transaction_flushes_before_and_after_its_renames);
	tcase_add_test(tests, a_large_transaction_flushes_the_file_system);
	return run_suite(suite);
}
