/* SPDX-License-Identifier: MIT */
#include "base/mem.h"

#include <assert.h>
#include <errno.h>
#include <poll.h>
#include <stdarg.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

void
mem_fail(void)
{
	struct pollfd errors = {.fd = STDERR_FILENO, .events = POLLOUT};

	/* Keeps a second thread from ending the process before this one has said why.
	 */
	flockfile(stderr);
	/* The process would block if standard error is a full pipe. */
	if (poll(&errors, 1, 0) > 0)
		fprintf(stderr, "%s: out of memory\n", program_invocation_short_name);
	quick_exit(MEM_EXHAUSTED);
}

static void *
or_exit(void *memory)
{
	if (memory == NULL)
		mem_fail();
	return memory;
}

static size_t
array_size(size_t count, size_t size)
{
	size_t product;

	if (ckd_mul(&product, count, size))
		abort();
	/* malloc(0) and realloc(p, 0) do different things on different systems. */
	return product > 0 ? product : 1;
}

void *
mem_allocate(size_t size)
{
	return mem_resize(NULL, size, 1);
}

void *
mem_new(size_t size)
{
	return mem_new_array(1, size);
}

void *
mem_new_array(size_t count, size_t size)
{
	return or_exit(calloc(1, array_size(count, size)));
}

void *
mem_resize(void *array, size_t count, size_t size)
{
	return or_exit(realloc(array, array_size(count, size)));
}

void *
mem_grow(void *array, size_t count, size_t *size, size_t element_size)
{
	assert(count <= *size);
	if (count < *size)
		return array;
	*size = 2 * count + 16;
	return mem_resize(array, *size, element_size);
}

void *
mem_copy(const void *data, size_t size)
{
	void *copy = mem_resize(NULL, size, 1);

	if (size > 0)
		memcpy(copy, data, size);
	return copy;
}

char *
mem_copy_string(const char *string)
{
	return mem_copy(string, strlen(string) + 1);
}

char *
mem_format(const char *format, ...)
{
	char *text = NULL;
	va_list args;
	int len;

	va_start(args, format);
	len = vasprintf(&text, format, args);
	va_end(args);
	return or_exit(len < 0 ? NULL : text);
}

struct stream {
	char **text;
	size_t *len;
	size_t size;
};

static ssize_t
write_stream(void *cookie, const char *data, size_t len)
{
	struct stream *stream = cookie;
	size_t end = *stream->len + len;

	if (end >= stream->size) {
		*stream->text = mem_resize(*stream->text, end, 2);
		stream->size = 2 * end;
	}
	if (len > 0)
		memcpy(*stream->text + *stream->len, data, len);
	(*stream->text)[end] = '\0';
	*stream->len = end;
	return (ssize_t)len;
}

static int
close_stream(void *cookie)
{
	free(cookie);
	return 0;
}

FILE *
mem_open_stream(char **text, size_t *len)
{
	const cookie_io_functions_t functions = {
		.write = write_stream, .close = close_stream};
	struct stream *stream = mem_new(sizeof(*stream));

	*stream = (struct stream){.text = text, .len = len, .size = 1};
	*text = mem_new(1);
	*len = 0;
	return or_exit(fopencookie(stream, "w", functions));
}
