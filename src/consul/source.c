/* SPDX-License-Identifier: MIT */
#include "consul/source.h"

#include <assert.h>
#include <stdlib.h>

#include <event2/event.h>

#include "base/mem.h"

static bool
has_state(const struct source *source, enum rumor_watch_state state)
{
	for (size_t i = 0; i < source->watch_count; i++)
		if (rumor_watch_status(source->rumor, source->watch_ids[i]) == state)
			return true;
	return false;
}

static struct rumor_watch_info
describe(const struct source *source)
{
	return rumor_watch_describe(source->rumor, source->watch_ids[0]);
}

bool
source_is_listed(const struct source *source)
{
	return !has_state(source, RUMOR_WATCH_WAITING);
}

const char *
source_problem(const struct source *source)
{
	if (source_is_listed(source))
		return has_state(source, RUMOR_WATCH_HOLDING)
			       ? "rumord has lost its state; the former one is served "
				 "until it has synced from a peer, or rumor-consul is "
				 "restarted"
			       : NULL;

	struct rumor_watch_info info = describe(source);

	if (!source->is_denied && info.is_connected && info.wait_reason[0] != '\0')
		return info.wait_reason;
	return source->error != NULL ? source->error
				     : "rumord has yet to send its listing";
}

/* An error stays while a watch waits, since librumor forgets it at each retry. */
static void
on_readable(evutil_socket_t fd, short what, void *context)
{
	struct source *source = context;
	enum rumor_result result = rumor_process(source->rumor);

	(void)fd;
	(void)what;
	if (result == RUMOR_OK && !source_is_listed(source))
		return;
	free(source->error);
	source->error = result != RUMOR_OK
				? mem_copy_string(rumor_error_text(source->rumor))
				: NULL;
	source->is_denied = result == RUMOR_DENIED && describe(source).is_connected &&
			    !source_is_listed(source);
	if (source->is_denied)
		source->on_denial(source->context);
}

void
source_watch(struct source *source, const char *prefix, rumor_change_handler handler)
{
	const struct rumor_watch watch = {
		.prefixes = &prefix,
		.prefix_count = prefix != NULL ? 1 : 0,
		.members = prefix == NULL,
		.handler = handler,
		.context = source->context,
	};

	assert(source->watch_count < SOURCE_WATCH_COUNT_MAX);
	if (rumor_watch_async(source->rumor, &watch,
		    &source->watch_ids[source->watch_count++]) != RUMOR_OK)
		mem_fail();
}

void
source_init(struct source *source, struct event_base *base, const char *socket_path,
	void (*on_denial)(void *context), void *context)
{
	*source = (struct source){.on_denial = on_denial, .context = context};
	if (rumor_open_async(socket_path, 0, &source->rumor) != RUMOR_OK)
		mem_fail();
	source->readable = event_new(base, rumor_fd(source->rumor),
		EV_READ | EV_PERSIST, on_readable, source);
	event_add(source->readable, NULL);
}

void
source_fini(struct source *source)
{
	event_free(source->readable);
	rumor_close(source->rumor);
	free(source->error);
}
