/* SPDX-License-Identifier: MIT */
#include "net/resolver.h"

#include <errno.h>
#include <netdb.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <event2/event.h>

#include "base/host_port.h"
#include "base/mem.h"
#include "base/prng.h"
#include "net/sockaddr.h"
#include "os/thread.h"

/* Longer than any host with its port. */
#define NAME_SIZE (HOST_LEN_MAX + 16)

/* A question and its outcome. While a thread looks it up, that thread owns it and the
 * event loop only reads `name` and `is_literal`. */
struct lookup {
	struct lookup *next;  /* in a queue */
	char name[NAME_SIZE]; /* as it was asked */
	bool is_literal;
	struct host_port host_port;
	uint64_t seed; /* for the choice among too many addresses */
	struct mailbox *mailbox;
	struct address *addresses;
	size_t count;
	int error; /* of getaddrinfo(), 0 for none */
	int system_error;
};

struct lookup_queue {
	struct lookup *first;
	struct lookup *last;
};

/* Takes answers to the event loop. Threads can outlive the resolver, so its last user
 * frees it. */
struct mailbox {
	pthread_mutex_t mutex;
	struct lookup_queue answers;
	size_t user_count;
	int wakeup; /* an eventfd, readable while there are answers */
};

struct resolver {
	resolver_handler handler;
	void *context;
	struct mailbox *mailbox;
	struct event *answered;
	struct prng prng;
	struct lookup_queue waiting; /* names without a thread */
	size_t started_count;        /* names with a thread or in the mailbox */
	struct lookup **open;        /* all questions without an answer */
	size_t open_count;
	size_t open_size;
	size_t literal_count; /* of the open ones */
};

static void
lookup_free(struct lookup *lookup)
{
	free(lookup->addresses);
	free(lookup);
}

static void
queue_push(struct lookup_queue *queue, struct lookup *lookup)
{
	lookup->next = NULL;
	*(queue->first == NULL ? &queue->first : &queue->last->next) = lookup;
	queue->last = lookup;
}

/* Returns NULL if the queue is empty. */
static struct lookup *
queue_pop(struct lookup_queue *queue)
{
	struct lookup *lookup = queue->first;

	if (lookup != NULL)
		queue->first = lookup->next;
	return lookup;
}

static void
queue_fini(struct lookup_queue *queue)
{
	while (queue->first != NULL)
		lookup_free(queue_pop(queue));
}

/* --- the mailbox --- */

static void
mailbox_hold(struct mailbox *mailbox)
{
	pthread_mutex_lock(&mailbox->mutex);
	mailbox->user_count++;
	pthread_mutex_unlock(&mailbox->mutex);
}

static void
mailbox_release(struct mailbox *mailbox)
{
	bool is_last;

	pthread_mutex_lock(&mailbox->mutex);
	is_last = --mailbox->user_count == 0;
	pthread_mutex_unlock(&mailbox->mutex);
	if (!is_last)
		return;
	queue_fini(&mailbox->answers);
	close(mailbox->wakeup);
	pthread_mutex_destroy(&mailbox->mutex);
	free(mailbox);
}

static void
mailbox_put(struct mailbox *mailbox, struct lookup *lookup)
{
	pthread_mutex_lock(&mailbox->mutex);
	if (mailbox->answers.first == NULL)
		eventfd_write(mailbox->wakeup, 1);
	queue_push(&mailbox->answers, lookup);
	pthread_mutex_unlock(&mailbox->mutex);
}

/* Returns NULL if there is no answer. */
static struct lookup *
mailbox_take(struct mailbox *mailbox)
{
	struct lookup *lookup;
	eventfd_t value;

	pthread_mutex_lock(&mailbox->mutex);
	lookup = queue_pop(&mailbox->answers);
	if (lookup != NULL && mailbox->answers.first == NULL)
		eventfd_read(mailbox->wakeup, &value);
	pthread_mutex_unlock(&mailbox->mutex);
	return lookup;
}

/* --- on the threads --- */

static void
collect_addresses(struct lookup *lookup, const struct addrinfo *infos)
{
	size_t size = 0;

	for (const struct addrinfo *info = infos; info != NULL; info = info->ai_next) {
		struct address address = sockaddr_address(info->ai_addr);

		if (address_is_none(&address))
			continue;
		address.port = lookup->host_port.port;
		if (address_index(lookup->addresses, lookup->count, &address) <
			lookup->count)
			continue;
		lookup->addresses = mem_grow(
			lookup->addresses, lookup->count, &size, sizeof(address));
		lookup->addresses[lookup->count++] = address;
	}
}

/* getaddrinfo() sorts its result, so cutting off the end would drop the same addresses
 * each time. */
static void
drop_excess_addresses(struct lookup *lookup)
{
	struct prng prng;

	prng_init(&prng, lookup->seed);
	while (lookup->count > RESOLVER_ADDRESS_COUNT_MAX) {
		size_t dropped = (size_t)prng_below(&prng, lookup->count);

		lookup->addresses[dropped] = lookup->addresses[--lookup->count];
	}
}

static void *
run(void *context)
{
	/* Without a type each address would come once for each type of socket. */
	struct addrinfo hints = {.ai_family = AF_UNSPEC, .ai_socktype = SOCK_DGRAM};
	struct addrinfo *infos = NULL;
	struct lookup *lookup = context;
	struct mailbox *mailbox = lookup->mailbox;

	lookup->error = getaddrinfo(lookup->host_port.host, NULL, &hints, &infos);
	lookup->system_error = errno;
	if (lookup->error == 0) {
		collect_addresses(lookup, infos);
		freeaddrinfo(infos);
		drop_excess_addresses(lookup);
		if (lookup->count == 0)
			lookup->error = EAI_NONAME;
	}
	mailbox_put(mailbox, lookup);
	mailbox_release(mailbox);
	return NULL;
}

/* --- on the event loop --- */

/* Returns 0 or an error number. */
static int
start_thread(struct lookup *lookup)
{
	pthread_t thread;
	int error;

	mailbox_hold(lookup->mailbox);
	error = thread_start(&thread, run, lookup);
	if (error == 0)
		pthread_detach(thread);
	else
		mailbox_release(lookup->mailbox);
	return error;
}

/* In a small container the stacks of threads that wait for a silent name server would
 * otherwise use up the memory limit. */
static size_t
thread_count_max(void)
{
	struct rlimit data;
	rlim_t count;

	if (getrlimit(RLIMIT_DATA, &data) != 0)
		return RESOLVER_THREAD_COUNT_MAX;
	count = data.rlim_cur / 4 / THREAD_STACK_SIZE;
	if (count > RESOLVER_THREAD_COUNT_MAX)
		return RESOLVER_THREAD_COUNT_MAX;
	return count == 0 ? 1 : (size_t)count;
}

/* If the system refuses a thread, the name waits for the next answer, which frees one.
 * If no answer is to come, the refusal is its answer. */
static void
start_waiting(struct resolver *resolver)
{
	while (resolver->waiting.first != NULL &&
		resolver->started_count < thread_count_max()) {
		struct lookup_queue before = resolver->waiting;
		struct lookup *lookup = queue_pop(&resolver->waiting);
		int error = start_thread(lookup);

		if (error != 0 && resolver->started_count != 0) {
			resolver->waiting = before;
			return;
		}
		resolver->started_count++;
		if (error != 0) {
			lookup->error = EAI_SYSTEM;
			lookup->system_error = error;
			mailbox_put(resolver->mailbox, lookup);
		}
	}
}

static size_t
find_open(const struct resolver *resolver, const char *name)
{
	size_t i = 0;

	while (i < resolver->open_count && strcmp(resolver->open[i]->name, name) != 0)
		i++;
	return i;
}

static void
give_answer(struct resolver *resolver, const struct lookup *lookup)
{
	size_t index = find_open(resolver, lookup->name);
	const char *why = NULL;

	resolver->open[index] = resolver->open[--resolver->open_count];
	if (lookup->is_literal)
		resolver->literal_count--;
	else
		resolver->started_count--;
	if (lookup->error != 0)
		why = lookup->error == EAI_SYSTEM ? strerror(lookup->system_error)
						  : gai_strerror(lookup->error);
	resolver->handler(
		resolver->context, lookup->name, lookup->addresses, lookup->count, why);
}

/* A handler may ask again at once, and has work to do for each address. So a turn of
 * the loop takes a limited number of both answers and addresses. */
static void
on_answered(evutil_socket_t fd, short what, void *context)
{
	struct resolver *resolver = context;
	size_t left_count = resolver->open_count;
	size_t address_count = 0;
	struct lookup *lookup;

	(void)fd;
	(void)what;
	while (left_count-- > 0 && address_count < RESOLVER_ADDRESS_COUNT_MAX &&
		(lookup = mailbox_take(resolver->mailbox)) != NULL) {
		address_count += lookup->count;
		give_answer(resolver, lookup);
		lookup_free(lookup);
	}
	start_waiting(resolver);
}

/* A literal address is its own answer. */
static enum err
parse_question(struct lookup *lookup, uint16_t default_port)
{
	struct address address;

	if (address_parse(lookup->name, default_port, &address) != ERR_OK)
		return host_port_parse(lookup->name, default_port, &lookup->host_port);
	lookup->is_literal = true;
	lookup->addresses = mem_copy(&address, sizeof(address));
	lookup->count = 1;
	return address.port == 0 ? ERR_INVALID : ERR_OK;
}

static bool
has_room(const struct resolver *resolver, const struct lookup *lookup)
{
	size_t name_count = resolver->open_count - resolver->literal_count;

	return (lookup->is_literal ? resolver->literal_count : name_count) <
	       RESOLVER_QUESTION_COUNT_MAX;
}

static void
begin(struct resolver *resolver, struct lookup *lookup)
{
	resolver->open = mem_grow(resolver->open, resolver->open_count,
		&resolver->open_size, sizeof(struct lookup *));
	resolver->open[resolver->open_count++] = lookup;
	if (lookup->is_literal) {
		resolver->literal_count++;
		mailbox_put(resolver->mailbox, lookup);
		return;
	}
	lookup->mailbox = resolver->mailbox;
	lookup->seed = prng_next(&resolver->prng);
	queue_push(&resolver->waiting, lookup);
	start_waiting(resolver);
}

enum err
resolver_ask(struct resolver *resolver, const char *name, uint16_t default_port)
{
	struct lookup *lookup;
	enum err err;

	if (strlen(name) >= NAME_SIZE)
		return ERR_INVALID;
	if (find_open(resolver, name) < resolver->open_count)
		return ERR_OK;
	lookup = mem_new(sizeof(*lookup));
	memcpy(lookup->name, name, strlen(name) + 1);
	err = parse_question(lookup, default_port);
	if (err == ERR_OK && !has_room(resolver, lookup))
		err = ERR_BUSY;
	if (err == ERR_OK)
		begin(resolver, lookup);
	else
		lookup_free(lookup);
	return err;
}

/* --- life --- */

enum err
resolver_new(struct event_base *base, resolver_handler handler, void *context,
	struct resolver **ret_resolver)
{
	struct resolver *resolver;
	uint64_t seed;
	int wakeup;

	if (getrandom(&seed, sizeof(seed), 0) != (ssize_t)sizeof(seed))
		return ERR_IO;
	wakeup = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (wakeup < 0)
		return ERR_IO;
	resolver = mem_new(sizeof(*resolver));
	resolver->handler = handler;
	resolver->context = context;
	prng_init(&resolver->prng, seed);
	resolver->mailbox = mem_new(sizeof(*resolver->mailbox));
	pthread_mutex_init(&resolver->mailbox->mutex, NULL);
	resolver->mailbox->user_count = 1;
	resolver->mailbox->wakeup = wakeup;
	resolver->answered =
		event_new(base, wakeup, EV_READ | EV_PERSIST, on_answered, resolver);
	event_add(resolver->answered, NULL);
	*ret_resolver = resolver;
	return ERR_OK;
}

void
resolver_free(struct resolver *resolver)
{
	if (resolver == NULL)
		return;
	event_free(resolver->answered);
	queue_fini(&resolver->waiting);
	mailbox_release(resolver->mailbox);
	free(resolver->open);
	free(resolver);
}
