/* SPDX-License-Identifier: MIT */
#include "control/api/invitation.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "control_world.h"
#include "run.h"

#define REQUEST                                                        \
	"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"cluster.accept\"," \
	"\"params\":{\"invitation\":\"x\",\"force\":true}}\n"

static struct world world;
static struct accept_request asked;
static enum err outcome;
static json_t *result;
static bool is_abandoned;

static enum err
host_invite(void *context, char text[INVITATION_SIZE], char reason[KEY_REASON_SIZE])
{
	(void)context;
	(void)reason;
	snprintf(text, INVITATION_SIZE, "rumor-1 x");
	return ERR_OK;
}

static enum err
host_accept(void *context, const struct accept_request *request, uint64_t *ret_number,
	char reason[KEY_REASON_SIZE])
{
	(void)context;
	(void)reason;
	asked = *request;
	*ret_number = 7;
	return ERR_OK;
}

static enum err
host_outcome(void *context, uint64_t number, json_t **ret_result,
	char reason[KEY_REASON_SIZE])
{
	(void)context;
	(void)reason;
	ck_assert_uint_eq(number, 7);
	*ret_result = result;
	return outcome;
}

static void
host_abandon(void *context, uint64_t number, char reason[KEY_REASON_SIZE])
{
	(void)context;
	ck_assert_uint_eq(number, 7);
	snprintf(reason, KEY_REASON_SIZE, "no contact");
	is_abandoned = true;
}

static void
set_up(void)
{
	outcome = ERR_BUSY;
	is_abandoned = false;
	result = json_pack("{ss}", "action", "move");
	world_init(&world);
	world.invitations = (struct invitation_host){
		.invite = host_invite,
		.accept = host_accept,
		.outcome = host_outcome,
		.abandon = host_abandon,
	};
	world_start(&world);
}

static void
tear_down(void)
{
	world_close(&world);
	json_decref(result);
}

START_TEST(an_invitation_is_returned)
{
	json_t *invited = world_result(&world, "cluster.invite", "{}");

	ck_assert_str_eq(text_at(invited, "invitation"), "rumor-1 x");
	json_decref(invited);
}
END_TEST

START_TEST(accept_responds_when_the_attempt_has_ended)
{
	int client = world_begin(&world, REQUEST);
	json_t *response;

	ck_assert(!world_has_answer(&world, client));
	ck_assert(asked.force && !asked.merge);
	outcome = ERR_OK;
	control_wake(world.control);
	response = world_hear(&world, client);
	ck_assert(json_equal(json_object_get(response, "result"), result));
	json_decref(response);
	close(client);
}
END_TEST

START_TEST(a_client_that_disconnects_abandons_its_attempt)
{
	int client = world_begin(&world, REQUEST);

	ck_assert(!world_has_answer(&world, client));
	ck_assert(!is_abandoned);
	close(client);
	control_wake(world.control);
	world_turn(&world);
	ck_assert(is_abandoned);
}
END_TEST

START_TEST(merge_and_force_exclude_each_other)
{
	ck_assert_int_eq(
		world_code(&world, "cluster.accept",
			"{\"invitation\":\"x\",\"merge\":true,\"force\":true}"),
		-32602);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("control_invitation");
	TCase *tcase = add_case(suite, "control_invitation");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, an_invitation_is_returned);
	tcase_add_test(tcase, accept_responds_when_the_attempt_has_ended);
	tcase_add_test(tcase, a_client_that_disconnects_abandons_its_attempt);
	tcase_add_test(tcase, merge_and_force_exclude_each_other);
	return run_suite(suite);
}
