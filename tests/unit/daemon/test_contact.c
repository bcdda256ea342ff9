/* SPDX-License-Identifier: MIT */
#include "daemon/accept/contact.h"

#include <event2/event.h>

#include "base/now.h"
#include "base/pack.h"
#include "loop.h"
#include "net/tcp.h"
#include "net/tcp_stream.h"
#include "run.h"
#include "seal/drop.h"
#include "seal/keyring.h"
#include "wire/header.h"
#include "wire/limits.h"
#include "wire/message.h"

static const struct endpoint loopback = {
	.address = {.family = 4, .ip = {127, 0, 0, 1}}};

static struct event_base *base;
static struct keyring *keyring;
static struct contact *contact;
static bool has_ended;
static enum err result;

/* The inviting host sends `script`, and notes the header that it receives. */
static struct tcp *inviter;
static struct seal_drops drops[SEAL_DROP_COUNT];
static uint8_t script_data[256];
static struct writer script;
static struct header received;

static bool
on_accepted(void *, const struct address *, uint32_t *ret_stream)
{
	*ret_stream = 1;
	return true;
}

static bool
on_received(void *, uint32_t stream, struct bytes bytes)
{
	struct reader reader = reader_of(bytes);

	if (received.sender == 0)
		ck_assert_int_eq(header_read(&reader, &received), ERR_OK);
	tcp_wake(inviter, stream);
	return true;
}

static size_t
on_fill(void *, uint32_t, uint8_t *data, size_t size)
{
	struct writer writer = writer_of(data, size);

	if (received.sender != 0) {
		write_raw(&writer, writer_bytes(&script));
		script.len = 0;
	}
	return writer.len;
}

static uint64_t
now_us(void *)
{
	return 1;
}

static void
on_done(void *, struct contact *, enum err err)
{
	has_ended = true;
	result = err;
}

static bool
ended(void)
{
	return has_ended;
}

static void
set_up(void)
{
	static const struct tcp_handlers handlers = {
		.accepted = on_accepted,
		.received = on_received,
		.fill = on_fill,
		.now_us = now_us,
	};
	struct tcp_settings settings = {
		.bind = loopback,
		.connect_timeout_us = 60 * SECOND_US,
		.idle_timeout_us = 60 * SECOND_US,
		.stream_count_max = 1,
		.drops = drops,
	};

	base = event_base_new();
	keyring = keyring_new("test");
	ck_assert_int_eq(keyring_make(keyring), ERR_OK);
	keyring_keep(keyring);
	settings.keyring = keyring;
	ck_assert_int_eq(
		tcp_new(base, &settings, &handlers, nullptr, &inviter), ERR_OK);
	script = writer_of(script_data, sizeof(script_data));
	received = (struct header){};
	has_ended = false;
}

static void
tear_down(void)
{
	contact_free(contact);
	tcp_free(inviter);
	keyring_free(keyring);
	event_base_free(base);
}

static void
write_header(uint8_t level)
{
	header_write(&script, &(struct header){.version = WIRE_VERSION,
				      .features = level,
				      .cluster = header_cluster("test"),
				      .sender = 7});
}

static enum err
run_contact(void)
{
	message_write(&script, &(struct message){.type = MESSAGE_READY});
	contact = contact_new(base, &(struct contact_request){
					    .bind = &loopback,
					    .address = inviter->address,
					    .keyring = keyring,
					    .cluster = "test",
					    .done = on_done,
				    });
	ck_assert(loop_until(base, ended));
	return result;
}

START_TEST(it_announces_the_current_level)
{
	write_header(WIRE_FEATURES);
	ck_assert_int_eq(run_contact(), ERR_OK);
	ck_assert_uint_eq(received.features, WIRE_FEATURES);
	ck_assert(!contact_view(contact)->has_keys);
}
END_TEST

START_TEST(an_announced_record_counts_as_a_key)
{
	uint64_t room;
	struct message large = {.type = MESSAGE_LARGE, .hashes = hash_list_of(&room)};

	hash_list_add(&large.hashes, 1);
	write_header(WIRE_FEATURES);
	message_write(&script, &large);
	ck_assert_int_eq(run_contact(), ERR_OK);
	ck_assert(contact_view(contact)->has_keys);
}
END_TEST

START_TEST(a_daemon_below_level_4_is_refused)
{
	write_header(3);
	ck_assert_int_eq(run_contact(), ERR_DENIED);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("contact");
	TCase *tests = add_case(suite, "contact");

	tcase_add_checked_fixture(tests, set_up, tear_down);
	tcase_add_test(tests, it_announces_the_current_level);
	tcase_add_test(tests, an_announced_record_counts_as_a_key);
	tcase_add_test(tests, a_daemon_below_level_4_is_refused);
	return run_suite(suite);
}
