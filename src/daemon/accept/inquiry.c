/* SPDX-License-Identifier: MIT */
#include "daemon/accept/inquiry.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include <event2/event.h>

#include "base/address.h"
#include "base/mem.h"
#include "conf/conf.h"
#include "net/resolver.h"
#include "seal/keyring.h"
#include "storage/folder.h"
#include "wire/limits.h"

#define ADDRESS_COUNT_MAX CONF_SEED_COUNT_MAX

/* How long an address is tried alone before the next one is tried as well. */
static const struct timeval head_start = {.tv_usec = 100000};

struct inquiry {
	struct event_base *base;
	struct inquiry_request request;
	struct resolver *resolver;
	struct event *timer;
	size_t unresolved_count;

	struct address addresses[ADDRESS_COUNT_MAX];
	struct contact *contacts[ADDRESS_COUNT_MAX];
	size_t address_count;
	size_t started_count;
	size_t failed_count;
	bool is_rejected; /* by some address */
	bool is_unclear;  /* some address may yet work */

	struct contact *target;
	struct contact *check;   /* of the keys in `checked` */
	struct keyring *checked; /* one key of the invitation, or the own keys */
	size_t key_index;        /* of that key; the key count for the own keys */

	struct inquiry_result result;
};

static void
stop_searching(struct inquiry *inquiry)
{
	event_del(inquiry->timer);
	for (size_t i = 0; i < inquiry->started_count; i++) {
		if (inquiry->contacts[i] != inquiry->target)
			contact_free(inquiry->contacts[i]);
		inquiry->contacts[i] = NULL;
	}
}

/* --- checking keys with the target --- */

static void check_next(struct inquiry *inquiry);

/* Returns false after ending the inquiry if the invitation has another number for the
 * accepted key. A host that ranks the keys differently never completes a rotation. */
static bool
check_number(struct inquiry *inquiry, const struct contact_view *view)
{
	const struct key *key = keyring_find(inquiry->request.invited_keys, view->key);
	char text[ADDRESS_TEXT_SIZE];

	if (view->key_number == key->number)
		return true;
	explain(inquiry->result.reason,
		"key %" PRIu32 " of the invitation is key %" PRIu32 " on %s",
		key->number, view->key_number, address_format(&view->address, text));
	inquiry->request.done(inquiry->request.context, ERR_INVALID);
	return false;
}

static void
on_checked(void *context, struct contact *contact, enum err err)
{
	struct inquiry *inquiry = context;
	const struct keyring *invited = inquiry->request.invited_keys;
	struct inquiry_result *result = &inquiry->result;

	if (err == ERR_OK && inquiry->key_index < keyring_count(invited) &&
		!check_number(inquiry, contact_view(contact)))
		return;
	contact_free(contact);
	inquiry->check = NULL;
	if (inquiry->key_index == keyring_count(invited)) {
		result->own_keys_tested = true;
		result->own_keys_work = err == ERR_OK;
	} else if (err != ERR_OK) {
		keyring_remove(
			result->keys, keyring_at(invited, inquiry->key_index)->name);
	}
	if ((err != ERR_OK && err != ERR_FOREIGN) ||
		keyring_best(result->keys) == NULL) {
		explain(result->reason, "the inviting cluster stopped responding");
		inquiry->request.done(inquiry->request.context, ERR_UNREACHABLE);
		return;
	}
	inquiry->key_index++;
	check_next(inquiry);
}

/* A single key has been proved by the first contact, and staged keys cannot be. */
static bool
needs_check(const struct keyring *invited, size_t index)
{
	return keyring_count(invited) > 1 && key_is_used(keyring_at(invited, index));
}

static struct keyring *
single_key(const struct keyring *keyring, size_t index)
{
	struct keyring *single = keyring_copy(keyring);

	for (size_t i = 0; i < keyring_count(keyring); i++)
		if (i != index)
			keyring_remove(single, keyring_at(keyring, i)->name);
	return single;
}

static void
check_next(struct inquiry *inquiry)
{
	const struct inquiry_request *request = &inquiry->request;
	size_t count = keyring_count(request->invited_keys);

	keyring_free(inquiry->checked);
	inquiry->checked = NULL;
	while (inquiry->key_index < count &&
		!needs_check(request->invited_keys, inquiry->key_index))
		inquiry->key_index++;
	if (inquiry->key_index < count) {
		inquiry->checked =
			single_key(request->invited_keys, inquiry->key_index);
	} else if (inquiry->key_index == count && request->own_keys != NULL) {
		inquiry->checked = keyring_copy(request->own_keys);
	} else {
		request->done(request->context, ERR_OK);
		return;
	}
	inquiry->check = contact_new(
		inquiry->base, &(struct contact_request){
				       .bind = request->bind,
				       .address = inquiry->result.target->address,
				       .keyring = inquiry->checked,
				       .done = on_checked,
				       .context = inquiry,
			       });
}

/* --- searching for a target --- */

static const char *
failure_text(enum err err)
{
	if (err == ERR_FOREIGN)
		return "rejects the key or the cluster name in the invitation";
	if (err == ERR_VERSION)
		return "does not encrypt its traffic";
	return err == ERR_MALFORMED ? "is not a compatible rumord"
				    : "does not respond over TCP";
}

/* The first failure is reported, unless a later one says more. */
static void
note_failure(struct inquiry *inquiry, const struct address *address, enum err err)
{
	char text[ADDRESS_TEXT_SIZE];

	if (inquiry->result.reason[0] == '\0' ||
		(err == ERR_FOREIGN && !inquiry->is_rejected))
		explain(inquiry->result.reason, "%s %s", address_format(address, text),
			failure_text(err));
	inquiry->is_rejected |= err == ERR_FOREIGN;
	inquiry->is_unclear |= err != ERR_FOREIGN;
}

static void
on_contact(void *context, struct contact *contact, enum err err)
{
	struct inquiry *inquiry = context;
	const struct contact_view *view = contact_view(contact);
	char text[ADDRESS_TEXT_SIZE];

	/* Another address would lead into the same cluster, which this host would
	 * split. */
	if (err == ERR_DENIED) {
		explain(inquiry->result.reason,
			"%s runs a release of rumord that is too old",
			address_format(&view->address, text));
		stop_searching(inquiry);
		inquiry->request.done(inquiry->request.context, err);
		return;
	}
	if (err == ERR_OK && view->start != inquiry->request.own_start) {
		inquiry->target = contact;
		inquiry->result.target = view;
		stop_searching(inquiry);
		if (check_number(inquiry, view))
			check_next(inquiry);
		return;
	}
	if (err != ERR_OK)
		note_failure(inquiry, &view->address, err);
	inquiry->failed_count++;
	event_active(inquiry->timer, EV_TIMEOUT, 0);
}

static void
on_timer(evutil_socket_t fd, short what, void *context)
{
	struct inquiry *inquiry = context;
	const struct inquiry_request *request = &inquiry->request;
	size_t next = inquiry->started_count;

	(void)fd;
	(void)what;
	if (next < inquiry->address_count) {
		inquiry->contacts[inquiry->started_count++] = contact_new(inquiry->base,
			&(struct contact_request){
				.bind = request->bind,
				.address = inquiry->addresses[next],
				.keyring = request->invited_keys,
				.cluster = request->invited->settings.cluster,
				.done = on_contact,
				.context = inquiry,
			});
		event_add(inquiry->timer, &head_start);
	} else if (inquiry->failed_count == next && inquiry->unresolved_count == 0) {
		enum err err = inquiry->is_rejected ? ERR_FOREIGN : ERR_DUPLICATE;

		stop_searching(inquiry);
		request->done(
			request->context, inquiry->is_unclear ? ERR_UNREACHABLE : err);
	}
}

static void
add_address(struct inquiry *inquiry, const struct address *address)
{
	if (inquiry->address_count < ADDRESS_COUNT_MAX &&
		address_index(inquiry->addresses, inquiry->address_count, address) ==
			inquiry->address_count)
		inquiry->addresses[inquiry->address_count++] = *address;
}

static void
note_unresolved(struct inquiry *inquiry, const char *name, const char *why)
{
	if (inquiry->result.reason[0] == '\0')
		explain(inquiry->result.reason, "cannot resolve %s: %s", name, why);
	inquiry->is_unclear = true;
}

static void
on_resolved(void *context, const char *name, const struct address *addresses,
	size_t count, const char *why)
{
	struct inquiry *inquiry = context;

	inquiry->unresolved_count--;
	if (inquiry->target != NULL)
		return;
	if (count == 0)
		note_unresolved(inquiry, name, why);
	for (size_t i = 0; i < count; i++)
		add_address(inquiry, &addresses[i]);
	if (!evtimer_pending(inquiry->timer, NULL))
		event_active(inquiry->timer, EV_TIMEOUT, 0);
}

static void
add_seed(struct inquiry *inquiry, const char *seed)
{
	struct address address;
	enum err err = ERR_OK;

	if (address_parse(seed, WIRE_PORT, &address) == ERR_OK) {
		add_address(inquiry, &address);
		return;
	}
	if (inquiry->resolver == NULL)
		err = resolver_new(
			inquiry->base, on_resolved, inquiry, &inquiry->resolver);
	if (err == ERR_OK)
		err = resolver_ask(inquiry->resolver, seed, WIRE_PORT);
	if (err == ERR_OK)
		inquiry->unresolved_count++;
	else
		note_unresolved(inquiry, seed, err_text(err));
}

struct inquiry *
inquiry_new(struct event_base *base, const struct inquiry_request *request)
{
	const struct conf_seeds *seeds = &request->invited->cluster.join;
	struct inquiry *inquiry = mem_new(sizeof(*inquiry));

	inquiry->base = base;
	inquiry->request = *request;
	inquiry->result.keys = keyring_copy(request->invited_keys);
	inquiry->timer = evtimer_new(base, on_timer, inquiry);
	for (size_t i = 0; i < seeds->count; i++)
		if (!conf_seed_is_repeated(seeds, i))
			add_seed(inquiry, seeds->items[i]);
	event_active(inquiry->timer, EV_TIMEOUT, 0);
	return inquiry;
}

void
inquiry_free(struct inquiry *inquiry)
{
	if (inquiry == NULL)
		return;
	stop_searching(inquiry);
	contact_free(inquiry->target);
	contact_free(inquiry->check);
	keyring_free(inquiry->checked);
	keyring_free(inquiry->result.keys);
	resolver_free(inquiry->resolver);
	event_free(inquiry->timer);
	free(inquiry);
}

const struct inquiry_result *
inquiry_result(const struct inquiry *inquiry)
{
	return &inquiry->result;
}
