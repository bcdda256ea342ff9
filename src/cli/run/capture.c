/* SPDX-License-Identifier: MIT */
#include "cli/run/capture.h"

#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/err.h"
#include "os/file.h"

#define READ_SIZE 4096

bool
capture_open(struct capture *capture, size_t size, bool echoes)
{
	int ends[2];

	if (pipe2(ends, O_CLOEXEC) != 0)
		return false;
	*capture = (struct capture){
		.reader = ends[0], .writer = ends[1], .echoes = echoes};
	buffer_init(&capture->tail, size);
	return true;
}

void
capture_close(struct capture *capture)
{
	if (capture->writer == 0)
		return;
	close(capture->reader);
	close(capture->writer);
	buffer_fini(&capture->tail);
	*capture = (struct capture){0};
}

static void
keep(struct capture *capture, struct bytes output)
{
	struct buffer *tail = &capture->tail;

	capture->is_truncated |= buffer_len(tail) + output.len > tail->len_max;
	if (output.len > tail->len_max)
		output = bytes_after(output, output.len - tail->len_max);
	if (buffer_len(tail) + output.len > tail->len_max)
		buffer_consume(tail, buffer_len(tail) + output.len - tail->len_max);
	if (buffer_append(tail, output) != ERR_OK)
		abort();
}

void
capture_read(struct capture *capture)
{
	uint8_t data[READ_SIZE];
	int left = 0;
	ssize_t got;

	if (capture->writer == 0 || ioctl(capture->reader, FIONREAD, &left) != 0)
		return;
	while (left > 0 && (got = read(capture->reader, data, sizeof(data))) > 0) {
		struct bytes output = bytes_of(data, (size_t)got);
		bool is_echoed =
			capture->echoes && file_write_all(STDERR_FILENO, output);

		(void)is_echoed;
		keep(capture, output);
		left -= (int)got;
	}
}

void
capture_clear(struct capture *capture)
{
	capture_read(capture);
	buffer_clear(&capture->tail);
	capture->is_truncated = false;
}
