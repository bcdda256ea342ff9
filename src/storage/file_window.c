/* SPDX-License-Identifier: MIT */
#include "storage/file_window.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "storage/journal_format.h"

static_assert(sizeof(off_t) == sizeof(uint64_t), "large file support is enabled");

void
file_window_init(struct file_window *window, int fd, size_t ahead)
{
	*window = (struct file_window){.fd = fd, .ahead = ahead};
}

void
file_window_fini(struct file_window *window)
{
	free(window->data);
	file_window_init(window, window->fd, window->ahead);
}

static bool
is_patched(const struct file_window *window, uint64_t at)
{
	for (size_t i = 0; i < window->patch_count; i++)
		if (window->patches[i].at == block_start(at))
			return true;
	return false;
}

static void
apply_patch(struct file_window *window, const struct file_patch *patch)
{
	uint64_t from = patch->at > window->at ? patch->at : window->at;
	uint64_t to = patch->at + patch->len;

	if (to > window->at + window->len)
		to = window->at + window->len;
	if (from < to)
		memcpy(window->data + (size_t)(from - window->at),
			patch->data + (size_t)(from - patch->at), (size_t)(to - from));
}

/* Returns how many bytes were added to the buffer; 0 at the end and after an error. */
static size_t
read_more(struct file_window *window, size_t wanted)
{
	uint64_t at = window->at + window->len;
	size_t in_block = (size_t)(block_start(at) + JOURNAL_BLOCK - at);
	uint8_t *to = window->data + window->len;
	ssize_t got;

	do
		got = pread(window->fd, to, wanted, (off_t)at);
	while (got < 0 && errno == EINTR);
	if (got >= 0)
		return (size_t)got;
	/* The error may be that of a later block. */
	wanted = wanted < in_block ? wanted : in_block;
	got = pread(window->fd, to, wanted, (off_t)at);
	if (got >= 0)
		return (size_t)got;
	if (!window->is_lenient && !is_patched(window, at))
		return 0;
	memset(to, FILE_WINDOW_UNREADABLE, wanted);
	return wanted;
}

const uint8_t *
file_window_move(struct file_window *window, uint64_t at, size_t len)
{
	size_t wanted = len > window->ahead ? len : window->ahead;
	size_t got = 1;

	assert(len > 0);
	if (window->size < wanted) {
		free(window->data);
		window->data = mem_resize(NULL, wanted, 1);
		window->size = wanted;
	}
	window->at = at;
	for (window->len = 0; window->len < len && got > 0; window->len += got)
		got = read_more(window, wanted - window->len);
	for (size_t i = 0; i < window->patch_count; i++)
		apply_patch(window, &window->patches[i]);
	return window->len < len ? NULL : window->data;
}
