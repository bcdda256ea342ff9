/* SPDX-License-Identifier: MIT */
#include "net/strangers.h"

#include <assert.h>
#include <stdbool.h>
#include <stdlib.h>
#include <unistd.h>

#include <event2/event.h>

#include "base/mem.h"
#include "net/greeting.h"
#include "os/clock.h"
#include "seal/sealed_stream.h"

struct stranger {
	TAILQ_ENTRY(stranger) link;
	struct strangers *strangers;
	struct greeting greeting;
	struct event *timer;
	struct address from;
	int socket; /* -1 when somebody else has it */
};

static void
stranger_free(struct stranger *stranger)
{
	TAILQ_REMOVE(&stranger->strangers->all, stranger, link);
	stranger->strangers->count--;
	greeting_end(&stranger->greeting);
	event_free(stranger->timer);
	if (stranger->socket >= 0)
		close(stranger->socket);
	free(stranger);
}

static void
fail(struct stranger *stranger, enum err err)
{
	struct strangers *strangers = stranger->strangers;
	struct address from = stranger->from;

	stranger_free(stranger);
	strangers->failed(strangers->context, err, &from);
}

static void
on_timer(evutil_socket_t socket, short what, void *context)
{
	(void)socket;
	(void)what;
	fail(context, ERR_TIMEOUT);
}

static void
on_greeted(void *context, enum err err)
{
	struct stranger *stranger = context;
	struct strangers *strangers = stranger->strangers;
	struct address from = stranger->from;
	struct sealed_stream *stream;
	int socket = stranger->socket;

	if (err != ERR_OK) {
		fail(stranger, err);
		return;
	}
	stream = greeting_take(&stranger->greeting);
	stranger->socket = -1;
	stranger_free(stranger);
	strangers->known(strangers->context, socket, stream, &from);
}

/* Returns who gives way to another one, or NULL if there is room. */
static struct stranger *
find_first_to_go(const struct strangers *strangers)
{
	struct stranger *stranger;

	if (strangers->count < STRANGER_COUNT_MAX)
		return NULL;
	TAILQ_FOREACH(stranger, &strangers->all, link)
	{
		if (!stranger->greeting.is_answered)
			return stranger;
	}
	return TAILQ_FIRST(&strangers->all);
}

void
strangers_add(struct strangers *strangers, int socket, const struct address *from)
{
	struct stranger *leaving = find_first_to_go(strangers);
	struct stranger *stranger = mem_new(sizeof(*stranger));
	struct timeval timeout = timeval_of(strangers->timeout_us);

	if (leaving != NULL)
		fail(leaving, ERR_TIMEOUT);
	stranger->strangers = strangers;
	stranger->from = *from;
	stranger->socket = socket;
	stranger->timer = event_new(strangers->base, -1, 0, on_timer, stranger);
	assert(stranger->timer != NULL);
	(void)event_add(stranger->timer, &timeout);
	stranger->greeting.done = on_greeted;
	stranger->greeting.context = stranger;
	TAILQ_INSERT_TAIL(&strangers->all, stranger, link);
	strangers->count++;
	greeting_begin(&stranger->greeting, strangers->base, socket, strangers->keyring,
		false);
}

void
strangers_init(struct strangers *strangers)
{
	TAILQ_INIT(&strangers->all);
}

void
strangers_fini(struct strangers *strangers)
{
	while (!TAILQ_EMPTY(&strangers->all))
		stranger_free(TAILQ_FIRST(&strangers->all));
}
