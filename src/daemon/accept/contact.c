/* SPDX-License-Identifier: MIT */
#include "daemon/accept/contact.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <event2/event.h>
#include <sodium.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/mem.h"
#include "base/pack.h"
#include "net/greeting.h"
#include "net/socket.h"
#include "seal/sealed_stream.h"
#include "wire/header.h"
#include "wire/limits.h"
#include "wire/member_info.h"
#include "wire/message.h"
#include "wire/record.h"

#define RECEIVE_SIZE ((size_t)16 << 10)
#define MEMBER_COUNT_MAX 100000

/* The other side counts an unfinished sync as a broken stream, so a small state is read
 * to its end, unless the link is slow. */
#define READ_ON_SIZE_MAX ((size_t)32 << 10)
static const struct timeval read_on_timeout = {.tv_usec = 250000};

/* For connecting and for the handshake; and afterwards, when a sync may fill the link.
 */
static const struct timeval connect_timeout = {.tv_sec = 5};
static const struct timeval idle_timeout = {.tv_sec = 20};

struct contact {
	struct event_base *base;
	struct contact_request request;
	uint64_t cluster;
	int socket;
	struct event *io;
	struct event *timer;
	struct greeting greeting;
	struct sealed_stream *stream;
	struct buffer input;
	size_t members_size;
	size_t read_on_size; /* bytes received after the last member */
	bool is_past_members;
	bool is_complete;
	struct contact_view view;
};

static void
finish(struct contact *contact, enum err err)
{
	event_del(contact->timer);
	if (contact->io != NULL)
		event_del(contact->io);
	contact->request.done(contact->request.context, contact, err);
}

/* Succeeds without the rest of the state, which may have keys. An open socket would
 * still receive it. */
static void
cut_short(struct contact *contact)
{
	contact->view.has_keys = true;
	event_del(contact->io);
	close(contact->socket);
	contact->socket = -1;
	finish(contact, ERR_OK);
}

/* The socket buffer has room for the few bytes that are ever sent. */
static void
send_plain(struct contact *contact, const struct writer *writer)
{
	struct buffer output;
	struct bytes bytes;

	buffer_init(&output, writer->len + CHUNK_OVERHEAD);
	sealed_stream_send(contact->stream, writer_bytes(writer), &output);
	bytes = buffer_bytes(&output);
	(void)send(contact->socket, bytes.data, bytes.len, MSG_NOSIGNAL);
	buffer_fini(&output);
}

static void
send_empty_list(struct contact *contact)
{
	uint8_t data[WIRE_HEADER_SIZE + WIRE_MESSAGE_OVERHEAD_MAX];
	struct writer writer = writer_of(data, sizeof(data));
	uint64_t no_hash = 0;
	struct header header = {
		.version = WIRE_VERSION,
		.features = WIRE_FEATURES,
		.cluster = contact->cluster,
	};

	randombytes_buf(&header.sender, sizeof(header.sender));
	header.sender |= 1;
	header_write(&writer, &header);
	message_write(&writer, &(struct message){.type = MESSAGE_LIST,
				       .hashes = hash_list_of(&no_hash)});
	send_plain(contact, &writer);
}

static void
send_done(struct contact *contact)
{
	uint8_t data[2 * WIRE_MESSAGE_OVERHEAD_MAX];
	struct writer writer = writer_of(data, sizeof(data));

	message_write(&writer, &(struct message){.type = MESSAGE_READY});
	message_write(&writer, &(struct message){.type = MESSAGE_DONE});
	send_plain(contact, &writer);
}

/* --- receiving --- */

static enum err
add_member(struct contact *contact, const struct record_view *record)
{
	struct contact_view *view = &contact->view;
	struct contact_member *member;
	struct member_info info;

	if (record->deleted)
		return ERR_OK;
	if (record->key.len != NODE_ID_SIZE || view->member_count == MEMBER_COUNT_MAX ||
		member_info_read(record->value, &info) != ERR_OK)
		return ERR_MALFORMED;
	view->members = mem_grow(view->members, view->member_count,
		&contact->members_size, sizeof(*view->members));
	member = &view->members[view->member_count++];
	*member = (struct contact_member){.is_live = info.claim == CLAIM_ALIVE};
	memcpy(member->id, record->key.data, NODE_ID_SIZE);
	memcpy(member->name, info.name.data, info.name.len);
	return ERR_OK;
}

static enum err
take_message(struct contact *contact, const struct message *message)
{
	struct contact_view *view = &contact->view;

	if (message->type == MESSAGE_STATE) {
		view->is_synced = message->state.synced;
	} else if (message->type == MESSAGE_RECORD) {
		const struct record_view *record = &message->record.view;

		if (record->kind == RECORD_MEMBER)
			return add_member(contact, record);
		contact->is_past_members = true;
		view->has_keys |= record->kind != RECORD_FACT;
	} else if (message->type == MESSAGE_LARGE) {
		contact->is_past_members = true;
		view->has_keys = true;
	} else if (message->type == MESSAGE_TOMBSTONES) {
		contact->is_past_members = true;
		view->has_tombstones = true;
	} else if (message->type == MESSAGE_READY) {
		send_done(contact);
		contact->is_complete = true;
	}
	return ERR_OK;
}

static enum err
take_input(struct contact *contact)
{
	struct reader reader = reader_of(buffer_bytes(&contact->input));
	struct header header;
	enum err err = ERR_OK;

	if (contact->view.start == 0) {
		if (reader.len < WIRE_HEADER_SIZE)
			return ERR_OK;
		if (header_read(&reader, &header) != ERR_OK ||
			header.cluster != contact->cluster || header.sender == 0)
			return ERR_MALFORMED;
		if (header.features < WIRE_FEATURES_MIN)
			return ERR_DENIED;
		contact->view.start = header.sender;
	}
	while (err == ERR_OK && !contact->is_complete) {
		struct message message;
		enum message_result result =
			message_read(&reader, WIRE_BODY_LEN_MAX, &message);

		if (result == MESSAGE_PARTIAL)
			break;
		if (result == MESSAGE_BAD)
			err = ERR_MALFORMED;
		else if (result == MESSAGE_TAKEN)
			err = take_message(contact, &message);
	}
	buffer_consume(&contact->input, reader.pos);
	return err;
}

static void
on_readable(evutil_socket_t socket, short what, void *context)
{
	struct contact *contact = context;
	uint8_t data[RECEIVE_SIZE];
	ssize_t len = recv(socket, data, sizeof(data), 0);
	bool had_keys = contact->view.has_keys;
	enum err err = ERR_UNREACHABLE;

	(void)what;
	if (len < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (len > 0)
		err = sealed_stream_receive(
			contact->stream, bytes_of(data, (size_t)len), &contact->input);
	if (err == ERR_OK)
		err = take_input(contact);
	if (err == ERR_OK && contact->is_past_members)
		contact->read_on_size += (size_t)len;
	if (err != ERR_OK || contact->is_complete)
		finish(contact, err);
	else if (contact->read_on_size > READ_ON_SIZE_MAX)
		cut_short(contact);
	else if (!had_keys)
		event_add(contact->timer,
			contact->view.has_keys ? &read_on_timeout : &idle_timeout);
}

/* --- connecting --- */

static void
on_greeted(void *context, enum err err)
{
	struct contact *contact = context;

	contact->stream = greeting_take(&contact->greeting);
	if (err == ERR_OK)
		contact->view.key =
			sealed_stream_key(contact->stream, &contact->view.key_number);
	if (err != ERR_OK || contact->request.cluster == NULL) {
		finish(contact, err);
		return;
	}
	send_empty_list(contact);
	event_assign(contact->io, contact->base, contact->socket, EV_READ | EV_PERSIST,
		on_readable, contact);
	event_add(contact->io, NULL);
	event_add(contact->timer, &idle_timeout);
}

static void
on_connected(evutil_socket_t socket, short what, void *context)
{
	struct contact *contact = context;
	int error = 0;
	socklen_t len = sizeof(error);

	(void)what;
	if (getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &len) != 0 || error != 0) {
		finish(contact, ERR_UNREACHABLE);
		return;
	}
	event_add(contact->timer, &connect_timeout);
	greeting_begin(&contact->greeting, contact->base, socket,
		contact->request.keyring, true);
}

static void
on_timer(evutil_socket_t socket, short what, void *context)
{
	struct contact *contact = context;

	(void)socket;
	(void)what;
	greeting_end(&contact->greeting);
	if (contact->view.has_keys)
		cut_short(contact);
	else
		finish(contact, contact->socket < 0 ? ERR_UNREACHABLE : ERR_TIMEOUT);
}

static void
begin_connecting(struct contact *contact)
{
	const struct contact_request *request = &contact->request;

	contact->socket = socket_connect(
		request->bind, &request->address, SOCKET_NARROW_SEGMENT_SIZE);
	if (contact->socket < 0) {
		event_active(contact->timer, EV_TIMEOUT, 0);
		return;
	}
	contact->io = event_new(
		contact->base, contact->socket, EV_WRITE, on_connected, contact);
	event_add(contact->io, NULL);
	event_add(contact->timer, &connect_timeout);
}

struct contact *
contact_new(struct event_base *base, const struct contact_request *request)
{
	struct contact *contact = mem_new(sizeof(*contact));

	contact->base = base;
	contact->request = *request;
	contact->view.address = request->address;
	contact->greeting = (struct greeting){.done = on_greeted, .context = contact};
	if (request->cluster != NULL)
		contact->cluster = header_cluster(request->cluster);
	buffer_init(&contact->input, (size_t)2 * WIRE_BODY_LEN_MAX);
	contact->timer = evtimer_new(base, on_timer, contact);
	begin_connecting(contact);
	return contact;
}

void
contact_free(struct contact *contact)
{
	if (contact == NULL)
		return;
	greeting_end(&contact->greeting);
	sealed_stream_free(contact->stream);
	if (contact->io != NULL)
		event_free(contact->io);
	event_free(contact->timer);
	if (contact->socket >= 0)
		close(contact->socket);
	buffer_fini(&contact->input);
	free(contact->view.members);
	free(contact);
}

const struct contact_view *
contact_view(const struct contact *contact)
{
	return &contact->view;
}
