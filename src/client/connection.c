/* SPDX-License-Identifier: MIT */
#include "client/connection.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "client/async.h"
#include "client/call.h"
#include "client/lease.h"
#include "client/node_state.h"
#include "client/ownership.h"
#include "client/session.h"
#include "os/clock.h"

#define READ_SIZE_MIN ((size_t)16 << 10)

/* The read-only socket, in the directory of the control socket. */
#define READ_ONLY_NAME "ro.sock"

/* --- time and memory --- */

/* Returns 0 once the deadline has passed. */
static uint64_t
left_ms(uint64_t deadline_ms)
{
	uint64_t time_ms = clock_boot_ms();

	return time_ms < deadline_ms ? deadline_ms - time_ms : 0;
}

int
poll_timeout_ms(uint64_t deadline_ms)
{
	uint64_t wait_ms = left_ms(deadline_ms);

	return wait_ms < INT_MAX ? (int)wait_ms : INT_MAX;
}

char *
queue_reserve(struct queue *queue, size_t len)
{
	size_t used = queue->end - queue->start;

	if (queue->size - queue->end >= len)
		return queue->data + queue->end;
	if (len > SIZE_MAX / 2 - used)
		return NULL;
	if (queue->start > 0) {
		memmove(queue->data, queue->data + queue->start, used);
		queue->start = 0;
		queue->end = used;
	}
	if (queue->size - used < len) {
		size_t size = 2 * (used + len);
		char *data = realloc(queue->data, size);

		if (data == NULL)
			return NULL;
		queue->data = data;
		queue->size = size;
	}
	return queue->data + queue->end;
}

/* --- the descriptor of the program --- */

/* Returns false and sets errno if it fails. */
static bool
add_descriptor(struct rumor *rumor, int fd)
{
	struct epoll_event event = {.events = EPOLLIN};

	return epoll_ctl(rumor->epoll_fd, EPOLL_CTL_ADD, fd, &event) == 0;
}

bool
connection_init(struct rumor *rumor)
{
	rumor->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
	rumor->timer_fd = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
	return rumor->epoll_fd >= 0 && rumor->timer_fd >= 0 &&
	       add_descriptor(rumor, rumor->timer_fd);
}

void
connection_fini(struct rumor *rumor)
{
	connection_close(rumor, 0);
	if (rumor->timer_fd >= 0)
		close(rumor->timer_fd);
	if (rumor->epoll_fd >= 0)
		close(rumor->epoll_fd);
}

void
connection_wake(struct rumor *rumor, uint64_t time_ms)
{
	const struct itimerspec timer = {
		.it_value = {
			.tv_sec = (time_t)(time_ms / 1000),
			.tv_nsec = (long)(time_ms % 1000 * 1000000),
		}};
	bool awaits_room = rumor->output.end > rumor->output.start;
	struct epoll_event event = {
		.events = awaits_room ? EPOLLIN | EPOLLOUT : EPOLLIN,
	};

	if (!ownership_claim(&rumor->ownership))
		return;
	if (time_ms != rumor->wake_ms)
		timerfd_settime(rumor->timer_fd, TFD_TIMER_ABSTIME, &timer, NULL);
	rumor->wake_ms = time_ms;
	if (rumor->fd >= 0 && awaits_room != rumor->awaits_room)
		epoll_ctl(rumor->epoll_fd, EPOLL_CTL_MOD, rumor->fd, &event);
	rumor->awaits_room = awaits_room;
}

/* --- opening and closing --- */

/* Returns false and sets errno if it fails. If the daemon has not yet accepted earlier
 * connections, connect(2) blocks for up to SO_SNDTIMEO. */
static bool
connect_until(int fd, const char *path, uint64_t deadline_ms)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	size_t path_len = strlen(path);

	if (path_len >= sizeof(address.sun_path)) {
		errno = ENAMETOOLONG;
		return false;
	}
	memcpy(address.sun_path, path, path_len);
	do {
		uint64_t wait_ms = left_ms(deadline_ms);
		struct timeval wait = {
			.tv_sec = (time_t)(wait_ms / 1000),
			/* 0 would mean to wait for ever. */
			.tv_usec = (suseconds_t)(wait_ms % 1000 * 1000 + 1),
		};

		if (setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &wait, sizeof(wait)) != 0)
			return false;
		if (connect(fd, (struct sockaddr *)&address, sizeof(address)) == 0)
			return true;
		if (errno != EINTR && errno != EAGAIN)
			return false;
	} while (left_ms(deadline_ms) > 0);
	errno = ETIMEDOUT;
	return false;
}

static enum rumor_result
result_of_errno(int error)
{
	if (error == ETIMEDOUT)
		return RUMOR_TIMEOUT;
	return error == EACCES || error == EPERM ? RUMOR_DENIED : RUMOR_UNREACHABLE;
}

/* Sets errno if it fails. */
static enum rumor_result
connection_open_path(struct rumor *rumor, const char *path, uint64_t deadline_ms)
{
	int fd = socket(AF_UNIX,
		SOCK_STREAM | SOCK_CLOEXEC | (deadline_ms == 0 ? SOCK_NONBLOCK : 0), 0);

	if (fd >= 0 && connect_until(fd, path, deadline_ms) &&
		add_descriptor(rumor, fd)) {
		rumor->fd = fd;
		return RUMOR_OK;
	}

	int error = errno;

	if (fd >= 0)
		close(fd);
	errno = error;
	return result_of_errno(error);
}

enum rumor_result
connection_open(struct rumor *rumor, uint64_t deadline_ms)
{
	const char *slash = strrchr(rumor->path, '/');
	int folder_len = slash == NULL ? 0 : (int)(slash + 1 - rumor->path);
	/* A path that does not fit is too long for a socket, too. */
	char beside[2 * sizeof(((struct sockaddr_un *)0)->sun_path)];
	enum rumor_result result =
		connection_open_path(rumor, rumor->path, deadline_ms);

	rumor->error = errno;
	rumor->is_read_only = false;
	if (result == RUMOR_DENIED) {
		snprintf(beside, sizeof(beside), "%.*s" READ_ONLY_NAME, folder_len,
			rumor->path);
		if (connection_open_path(rumor, beside, deadline_ms) == RUMOR_OK)
			rumor->is_read_only = true;
	}
	return rumor->is_read_only ? RUMOR_OK : result;
}

void
connection_close(struct rumor *rumor, int error)
{
	if (rumor->fd >= 0 && !ownership_claim(&rumor->ownership))
		session_disown(rumor);
	if (rumor->fd >= 0) {
		/* If the program has forked, the other process has the socket, too.
		 * Without this it would remain in there, and open. */
		epoll_ctl(rumor->epoll_fd, EPOLL_CTL_DEL, rumor->fd, NULL);
		shutdown(rumor->fd, SHUT_RDWR);
		close(rumor->fd);
		rumor->error = error;
		leases_disconnect(rumor, error != ECONNRESET);
	}
	async_disconnect(&rumor->async, error);
	rumor->fd = -1;
	rumor->awaits_room = false;
	free(rumor->input.data);
	free(rumor->output.data);
	rumor->input = (struct queue){0};
	rumor->output = (struct queue){0};
	rumor->searched_len = 0;
	rumor->answered_id = rumor->id;
	rumor->first_id = rumor->id + 1;
	rumor->has_generic_watch = false;
	node_state_fini(&rumor->node);
	rumor->status_id = 0;
	rumor->refusal_count = 0;
}

enum rumor_result
connection_fail(struct rumor *rumor)
{
	return connection_fail_with(rumor, rumor->error);
}

enum rumor_result
connection_fail_with(struct rumor *rumor, int error)
{
	char text[256];

	if (error == ENOMEM)
		return fail_memory(rumor);
	snprintf(text, sizeof(text), "cannot reach rumord at %s: %s", rumor->path,
		strerror(error));
	return fail(rumor, result_of_errno(error), "unreachable", text);
}

/* --- sending and receiving --- */

bool
connection_wait(struct rumor *rumor, uint64_t deadline_ms)
{
	bool is_sending = rumor->output.end > rumor->output.start;
	struct pollfd ready = {
		.fd = rumor->fd,
		.events = (short)(is_sending ? POLLIN | POLLOUT : POLLIN),
	};
	int wait_ms = poll_timeout_ms(deadline_ms);

	if (wait_ms > 0) {
		poll(&ready, 1, wait_ms);
		return true;
	}
	/* If the daemon never reads, the queue would grow with each request that times
	 * out. */
	if (is_sending)
		connection_close(rumor, ETIMEDOUT);
	return false;
}

void
connection_send(struct rumor *rumor)
{
	struct queue *output = &rumor->output;
	ssize_t sent;

	if (rumor->fd < 0 || output->end == output->start ||
		!ownership_claim(&rumor->ownership))
		return;
	sent = send(rumor->fd, output->data + output->start,
		output->end - output->start, MSG_NOSIGNAL | MSG_DONTWAIT);
	if (sent >= 0)
		output->start += (size_t)sent;
	else if (errno != EAGAIN && errno != EINTR)
		/* The daemon has closed the connection, but its last answers can still
		 * be read. */
		output->start = output->end;
}

enum rumor_result
connection_exchange(struct rumor *rumor, bool *ret_is_idle)
{
	struct queue *input = &rumor->input;
	char *room = queue_reserve(input, READ_SIZE_MIN);
	char text[128];

	/* A handler may have forked since the call began. */
	if (!ownership_claim(&rumor->ownership))
		return fail_forked(rumor);
	if (rumor->searched_len > LINE_LEN_MAX)
		return fail_protocol(rumor, "invalid response: line too long");
	if (room == NULL) {
		connection_close(rumor, ENOMEM);
		return fail_memory(rumor);
	}
	connection_send(rumor);

	ssize_t got = recv(rumor->fd, room, input->size - input->end, MSG_DONTWAIT);

	*ret_is_idle = got < 0 && errno == EAGAIN;
	if (got > 0)
		input->end += (size_t)got;
	if (got > 0 || *ret_is_idle || (got < 0 && errno == EINTR))
		return RUMOR_OK;
	snprintf(text, sizeof(text), "the connection to rumord failed: %s",
		strerror(errno));
	connection_close(rumor, got < 0 ? errno : ECONNRESET);
	return fail(rumor, RUMOR_UNREACHABLE, "unreachable",
		got < 0 ? text : "rumord closed the connection");
}

bool
connection_has_line(struct rumor *rumor)
{
	const struct queue *input = &rumor->input;
	size_t len = input->end - input->start;
	const char *newline = NULL;

	if (len > rumor->searched_len) {
		const char *unsearched =
			input->data + input->start + rumor->searched_len;

		newline = memchr(unsearched, '\n', len - rumor->searched_len);
		/* The newline itself is found again by the next search. */
		rumor->searched_len =
			newline == NULL
				? len
				: rumor->searched_len + (size_t)(newline - unsearched);
	}
	return newline != NULL;
}

bool
connection_take_line(struct rumor *rumor, struct bytes *ret_line)
{
	struct queue *input = &rumor->input;

	if (!connection_has_line(rumor))
		return false;
	*ret_line = bytes_of(input->data + input->start, rumor->searched_len);
	input->start += rumor->searched_len + 1;
	rumor->searched_len = 0;
	return true;
}
