/* SPDX-License-Identifier: MIT */
/* Streams that a host of release 0.2 or 0.3 opens. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/pack.h"
#include "run.h"
#include "seal/keyring.h"
#include "seal/stream_format.h"

#define MESSAGE_SIZE 128
#define MARK "hasNoise"
#define TEXT "hello"

static const struct stream_format *const format = &compat_stream_format;
static struct keyring *keyring;
static void *opener;
static void *acceptor;
static uint8_t hello[MESSAGE_SIZE];
static uint8_t answer[MESSAGE_SIZE];
static uint8_t header[MESSAGE_SIZE];
static uint8_t chunk[MESSAGE_SIZE];

/* The nonce of those releases does not announce Noise. */
static void
remove_mark(void *data, size_t size)
{
	void *mark = memmem(data, size, MARK, strlen(MARK));

	ck_assert_ptr_nonnull(mark);
	memset(mark, 0, strlen(MARK));
}

static enum err
accept_hello(void)
{
	struct writer writer = writer_of(answer, sizeof(answer));

	memset(acceptor, 0, format->state_size);
	return format->take_offer(acceptor, keyring_at(keyring, 0),
		bytes_of(hello, format->prefix_size),
		bytes_of(hello + format->prefix_size, format->offer_size), &writer);
}

static bool
open_chunk(void)
{
	uint8_t text[MESSAGE_SIZE];

	return format->open(
		acceptor, bytes_of(chunk, strlen(TEXT) + format->tag_size), text);
}

/* Completes a handshake, and encrypts the opener's first chunk. */
static void
set_up(void)
{
	struct writer writer = writer_of(hello, sizeof(hello));
	struct reader reader = reader_of(bytes_of(answer, sizeof(answer)));
	uint32_t number;

	keyring = keyring_new("test");
	ck_assert_int_eq(keyring_make(keyring), ERR_OK);
	opener = mem_new(format->state_size);
	acceptor = mem_new(format->state_size);
	format->write_prefix(opener, &writer);
	remove_mark(opener, format->state_size);
	remove_mark(hello, sizeof(hello));
	format->write_offer(opener, keyring_at(keyring, 0), &writer);
	ck_assert_int_eq(accept_hello(), ERR_OK);
	writer = writer_of(header, sizeof(header));
	ck_assert(format->take_answer(
		opener, keyring_at(keyring, 0), &reader, &writer, &number));
	format->take_header(acceptor, writer_bytes(&writer));
	format->seal(opener, bytes_of_string(TEXT), chunk);
}

static void
tear_down(void)
{
	free(opener);
	free(acceptor);
	keyring_free(keyring);
}

START_TEST(a_modified_hello_is_refused)
{
	hello[0] ^= 1;
	ck_assert_int_eq(accept_hello(), ERR_FOREIGN);
}
END_TEST

START_TEST(a_modified_chunk_is_refused)
{
	chunk[1] ^= 1;
	ck_assert(!open_chunk());
}
END_TEST

START_TEST(a_replayed_stream_is_refused)
{
	ck_assert(open_chunk());
	ck_assert_int_eq(accept_hello(), ERR_OK);
	format->take_header(acceptor, bytes_of(header, format->header_size));
	ck_assert(!open_chunk());
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("compat_stream");
	TCase *tests = add_case(suite, "compat_stream");

	tcase_add_checked_fixture(tests, set_up, tear_down);
	tcase_add_test(tests, a_modified_hello_is_refused);
	tcase_add_test(tests, a_modified_chunk_is_refused);
	tcase_add_test(tests, a_replayed_stream_is_refused);
	return run_suite(suite);
}
