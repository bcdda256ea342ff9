/* SPDX-License-Identifier: MIT */
#include "five.h"

#include <check.h>

#include "sample.h"

struct lan five;

void
five_start(unsigned number)
{
	struct settings settings = sample_settings(number);

	settings.identity.start += five.elapsed_us;
	settings.init = INIT_NONE;
	settings.keeps = true;
	lan_start(&five, number, &settings);
	node_restored(five.nodes[number], lan_now(&five, number));
	node_flushed(five.nodes[number], UINT64_MAX, false, lan_now(&five, number));
}

void
five_set_up(void)
{
	lan_init(&five);
	for (unsigned i = 1; i <= FIVE; i++) {
		five_start(i);
		if (i == 1)
			ck_assert_int_eq(
				node_bootstrap(five.nodes[1], lan_now(&five, 1)),
				ERR_OK);
		else
			lan_join(&five, i, 1);
	}
	lan_run_ms(&five, 5000);
}

void
five_tear_down(void)
{
	lan_fini(&five);
}

/* --- what programs do --- */

enum err
five_try_settle(
	unsigned number, const struct settle *settle, struct settling **ret_settling)
{
	enum err err = node_settle(
		five.nodes[number], settle, lan_now(&five, number), ret_settling);

	lan_settle(&five);
	return err;
}

struct settling *
five_begin(unsigned number, struct write write)
{
	struct settle settle = {.write = write};
	struct settling *settling;

	write.key = bytes_of_string("key");
	settle.write.key = write.key;
	settle.write.value = bytes_of_string(sample_name(number));
	ck_assert_int_eq(five_try_settle(number, &settle, &settling), ERR_OK);
	return settling;
}

struct settled
five_end(unsigned number, struct settling *settling)
{
	struct settled settled = node_settled(five.nodes[number], settling);

	node_end_settle(five.nodes[number], settling, lan_now(&five, number));
	lan_settle(&five);
	return settled;
}

/* Within a second. */
struct settled
five_settle(unsigned number, struct write write)
{
	struct settling *settling = five_begin(number, write);

	lan_run_ms(&five, 1000);
	return five_end(number, settling);
}

const struct write anyway = {0};
const struct write if_absent = {.if_absent = true};
const struct write lock = {.is_ephemeral = true};

struct version
five_version(unsigned number)
{
	struct item item;

	ck_assert_int_eq(
		node_get(five.nodes[number], bytes_of_string("key"), false, &item),
		ERR_OK);
	return item.version;
}

void
five_expect(const char *value)
{
	for (unsigned i = 1; i <= FIVE; i++)
		if (five.nodes[i] != NULL)
			lan_expect(&five, i, "key", value);
}

void
five_isolate(unsigned number, bool is_cut)
{
	for (unsigned i = 1; i <= FIVE; i++)
		if (i != number)
			lan_cut(&five, number, i, is_cut);
}
