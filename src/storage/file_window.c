/* SPDX-License-Identifier: MIT */
#include "storage/file_window.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/mem.h"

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

const uint8_t *
file_window_move(struct file_window *window, uint64_t at, size_t len)
{
	size_t wanted = len > window->ahead ? len : window->ahead;

	assert(len > 0);
	if (window->size < wanted) {
		free(window->data);
		window->data = mem_resize(NULL, wanted, 1);
		window->size = wanted;
	}
	window->at = at;
	window->len = 0;
	while (window->len < len) {
		ssize_t got = pread(window->fd, window->data + window->len,
			wanted - window->len, (off_t)(at + window->len));

		if (got < 0 && errno == EINTR)
			continue;
		if (got <= 0)
			return NULL;
		window->len += (size_t)got;
	}
	return window->data;
}
