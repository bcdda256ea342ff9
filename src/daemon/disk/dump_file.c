/* SPDX-License-Identifier: MIT */
#include "daemon/disk/dump_file.h"

#include <fcntl.h>
#include <stdint.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"
#include "os/file.h"
#include "storage/folder.h"

#define FORMAT 1
#define WRITE_SIZE ((size_t)256 << 10)

static struct reply
begin_line(struct buffer *output)
{
	struct reply line = {.output = output};

	reply_open(&line, NULL, '{');
	return line;
}

static void
end_line(struct reply *line)
{
	reply_close(line, '}');
	(void)buffer_append(line->output, bytes_of_string("\n"));
}

static void
put_header(struct buffer *output, const struct node *node, struct now now)
{
	struct reply line = begin_line(output);
	struct status status;

	node_status(node, &status);
	reply_text(&line, "dump", "begin");
	reply_uint(&line, "format", FORMAT);
	reply_text(&line, "cluster", status.cluster);
	reply_text(&line, "node", status.name);
	reply_time(&line, "time", now.wall_ms);
	reply_uint(&line, "count", status.key_count);
	end_line(&line);
}

static void
put_item(struct buffer *output, const struct item *item)
{
	struct reply line = begin_line(output);
	char version[VERSION_TEXT_SIZE];

	reply_string(&line, "key", item->key);
	reply_value(&line, item->value);
	reply_text(&line, "version", version_format(item->version, version));
	reply_text(&line, "origin", item->origin);
	reply_time(&line, "modified", item->modified_ms);
	if (item->expires_ms != 0)
		reply_time(&line, "expires", item->expires_ms);
	end_line(&line);
}

static bool
drain(struct buffer *output, int fd)
{
	bool is_written = file_write_all(fd, buffer_bytes(output));

	buffer_consume(output, buffer_len(output));
	return is_written;
}

static bool
write_lines(const struct node *node, struct now now, struct buffer *output, int fd)
{
	struct bytes all = bytes_of_string("");
	uint64_t count = 0;
	struct reply line;
	struct item item;

	put_header(output, node, now);
	for (bool has = node_next(node, all, all, true, &item); has;
		has = node_following(node, all, true, &item)) {
		if (item.is_gap || item.is_ephemeral)
			continue;
		put_item(output, &item);
		count++;
		if (buffer_len(output) >= WRITE_SIZE && !drain(output, fd))
			return false;
	}
	line = begin_line(output);
	reply_text(&line, "dump", "end");
	reply_uint(&line, "count", count);
	end_line(&line);
	return drain(output, fd);
}

enum err
dump_file_write(const struct node *node, const char *path, struct now now,
	char reason[STORAGE_REASON_SIZE])
{
	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	struct buffer output;
	enum err err = ERR_OK;

	if (fd < 0)
		return explain_errno(reason, "write", path);
	buffer_init(&output, SIZE_MAX / 2);
	if (!write_lines(node, now, &output, fd) || fsync(fd) != 0 ||
		!directory_flush_parent(path)) {
		err = explain_errno(reason, "write", path);
		unlink(path);
	}
	buffer_fini(&output);
	close(fd);
	return err;
}
