/* SPDX-License-Identifier: MIT */

/*
 * Prints how many values a second all threads together read from a view. The keys and
 * their order are those of rate.c, which has to write them first.
 *
 * view-rate SOCKET KEYS THREADS
 */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

#include "client/rumor.h"
#include "measure.h"

#define KEY_COUNT_MAX 100000
#define THREAD_COUNT_MAX 64
#define READ_COUNT 5000000
#define VALUE_LEN 64

static struct rumor_view *view;
static char keys[KEY_COUNT_MAX][16];
static unsigned key_count;

static void *
read_keys(void *context)
{
	char value[VALUE_LEN + 1];
	size_t len;

	for (unsigned i = 0; i < READ_COUNT; i++)
		if (rumor_view_get(view, keys[i % key_count], value, sizeof(value),
			    &len) != RUMOR_OK ||
			len != VALUE_LEN)
			die("rumor_view_get");
	return context;
}

int
main(int argc, char **argv)
{
	pthread_t threads[THREAD_COUNT_MAX];
	size_t thread_count = argc == 4 ? strtoul(argv[3], NULL, 10) : 0;

	key_count = argc == 4 ? (unsigned)strtoul(argv[2], NULL, 10) : 0;
	if (key_count == 0 || key_count > KEY_COUNT_MAX ||
		thread_count > THREAD_COUNT_MAX) {
		fprintf(stderr, "usage: view-rate SOCKET KEYS THREADS\n");
		return 2;
	}
	for (unsigned i = 0; i < key_count; i++)
		snprintf(keys[i], sizeof(keys[i]), "key/%05u", i * 7919 % key_count);
	if (rumor_view_open(argv[1], "key/", &view) != RUMOR_OK ||
		rumor_view_wait(view, 30000) != RUMOR_OK)
		die("loading the view");

	double start_ms = now_ms();

	for (size_t i = 0; i < thread_count; i++)
		if (pthread_create(&threads[i], NULL, read_keys, NULL) != 0)
			die("pthread_create");
	for (size_t i = 0; i < thread_count; i++)
		pthread_join(threads[i], NULL);
	printf("%.0f\n",
		(double)thread_count * READ_COUNT * 1000 / (now_ms() - start_ms));
	rumor_view_close(view);
	return 0;
}
