/* SPDX-License-Identifier: MIT */
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <event2/event.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "daemon/accept/contact.h"
#include "fuzz.h"
#include "net/greeting.h"
#include "seal/keyring.h"
#include "seal/sealed_stream.h"
#include "steady.h"

/*
 * What the host in an invitation sends to `rumor accept` after the handshake: a byte
 * that gives the size of the portions, and then the plaintext. The contact ends exactly
 * once, and reports only members with printable names.
 */

struct exchange {
	struct event_base *base;
	bool is_greeted;
	unsigned done_count;
	enum err err;
};

static int sockets[2];

/* The linker puts this in the place of socket_connect(). */
int fuzz_connect(const struct endpoint *from, const struct address *to,
	int segment_size) __asm__("__wrap_socket_connect");

int
fuzz_connect(const struct endpoint *from, const struct address *to, int segment_size)
{
	(void)from;
	(void)to;
	(void)segment_size;
	MUST(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, sockets) == 0);
	return sockets[0];
}

static void
on_greeted(void *context, enum err err)
{
	struct exchange *exchange = context;

	MUST(err == ERR_OK);
	exchange->is_greeted = true;
}

static void
on_done(void *context, struct contact *contact, enum err err)
{
	struct exchange *exchange = context;

	(void)contact;
	exchange->done_count++;
	exchange->err = err;
}

static struct sealed_stream *
greet(struct exchange *exchange, const struct keyring *keyring)
{
	struct greeting greeting = {.done = on_greeted, .context = exchange};

	greeting_begin(&greeting, exchange->base, sockets[1], keyring, false);
	while (!exchange->is_greeted)
		event_base_loop(exchange->base, EVLOOP_ONCE);
	return greeting_take(&greeting);
}

static void
send_portions(struct exchange *exchange, struct sealed_stream *stream,
	struct bytes rest, size_t portion_len)
{
	while (rest.len > 0 && exchange->done_count == 0) {
		size_t len = rest.len < portion_len ? rest.len : portion_len;
		struct buffer output;

		buffer_init(&output, CHUNK_LEN_MAX);
		sealed_stream_send(stream, bytes_of(rest.data, len), &output);

		struct bytes sealed = buffer_bytes(&output);

		MUST(send(sockets[1], sealed.data, sealed.len, MSG_NOSIGNAL) ==
			(ssize_t)sealed.len);
		buffer_fini(&output);
		event_base_loop(exchange->base, EVLOOP_NONBLOCK);
		rest = bytes_of(rest.data + len, rest.len - len);
	}
	shutdown(sockets[1], SHUT_WR);
	event_base_dispatch(exchange->base);
}

static void
check_view(const struct contact_view *view)
{
	MUST(view->start != 0);
	for (size_t i = 0; i < view->member_count; i++) {
		const char *name = view->members[i].name;
		size_t len = strnlen(name, sizeof(view->members[i].name));

		MUST(len > 0 && len < sizeof(view->members[i].name));
		MUST(!bytes_has_control(bytes_of(name, len)));
	}
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const uint8_t secret[KEY_SECRET_SIZE] = {1};

	if (size == 0)
		return 0;
	steady_random();

	struct exchange exchange = {.base = event_base_new()};
	struct keyring *keyring = keyring_new("default");

	MUST(keyring_add(keyring, 1, KEY_SHARED, secret) == ERR_OK);
	keyring_keep(keyring);

	struct contact *contact =
		contact_new(exchange.base, &(struct contact_request){.keyring = keyring,
						   .cluster = "default",
						   .done = on_done,
						   .context = &exchange});
	struct sealed_stream *stream = greet(&exchange, keyring);

	send_portions(&exchange, stream, bytes_of(data + 1, size - 1),
		1 + (size_t)data[0] * 32);
	MUST(exchange.done_count == 1);
	if (exchange.err == ERR_OK)
		check_view(contact_view(contact));
	sealed_stream_free(stream);
	contact_free(contact);
	close(sockets[1]);
	keyring_free(keyring);
	event_base_free(exchange.base);
	return 0;
}
