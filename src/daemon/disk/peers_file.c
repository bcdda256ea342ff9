/* SPDX-License-Identifier: MIT */
#include "daemon/disk/peers_file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include <sodium.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/mem.h"
#include "base/now.h"
#include "base/text.h"
#include "daemon/disk/file_writer.h"
#include "gossip/node.h"
#include "gossip/request.h"
#include "gossip/settings.h"
#include "os/log.h"
#include "os/text_file.h"
#include "storage/storage.h"

/* The least time between two writes, and after a failure. The ages of lost peers are
 * saved once in the longest one. */
#define WRITE_INTERVAL_US (200 * MS_US)
#define RETRY_INTERVAL_US (10 * SECOND_US)
#define AGE_INTERVAL_US (3600 * SECOND_US)

/* With many peers, one change matters little, and a partition brings dozens. */
#define MANY_COUNT 16
#define MANY_INTERVAL_US (3 * SECOND_US)

#define LINE_SIZE ((size_t)256)
#define FILE_SIZE_MAX ((size_t)64 * 1024)

#define SECONDS_SIZE 13

#define BLANKS " \t"
#define CLUSTER_WORD "cluster "

static const char *const state_words[PEER_STATE_COUNT] = {
	[PEER_LIVE] = "live",
	[PEER_MISSING] = "missing",
	[PEER_DEAD] = "dead",
	[PEER_LEFT] = "left",
};

/* --- reading --- */

/* Copies the next word, and moves past the blanks after it. Returns false if there is
 * none, or if it does not fit. */
static bool
read_word(const char **line, char *word, size_t size)
{
	size_t len = strcspn(*line, BLANKS);

	if (len == 0 || len >= size)
		return false;
	memcpy(word, *line, len);
	word[len] = '\0';
	*line += len + strspn(*line + len, BLANKS);
	return true;
}

static bool
read_state(const char **line, enum peer_state *state)
{
	char word[sizeof("missing")];

	if (!read_word(line, word, sizeof(word)))
		return false;
	for (*state = 0; *state < PEER_STATE_COUNT; ++*state)
		if (strcmp(word, state_words[*state]) == 0)
			return true;
	return false;
}

static bool
read_id(const char **line, uint8_t id[NODE_ID_SIZE])
{
	char word[2 * NODE_ID_SIZE + 1];
	size_t len = 0;

	return read_word(line, word, sizeof(word)) &&
	       sodium_hex2bin(id, NODE_ID_SIZE, word, strlen(word), NULL, &len, NULL) ==
		       0 &&
	       len == NODE_ID_SIZE;
}

static bool
is_name(struct bytes name)
{
	return name.len > 0 && name.len <= NODE_NAME_LEN_MAX && bytes_is_utf8(name) &&
	       !bytes_has_control(name);
}

enum err
peers_file_parse(const char *line, struct remembered_peer *ret_peer)
{
	struct remembered_peer peer = {0};
	char address[ADDRESS_TEXT_SIZE];
	char seconds[SECONDS_SIZE];

	if (!read_state(&line, &peer.state) || !read_id(&line, peer.id) ||
		!read_word(&line, address, sizeof(address)) ||
		address_parse(address, 0, &peer.address) != ERR_OK ||
		peer.address.port == 0 || !read_word(&line, seconds, sizeof(seconds)) ||
		seconds[strspn(seconds, "0123456789")] != '\0' ||
		!is_name(bytes_of_string(line)))
		return ERR_MALFORMED;
	peer.lost_ms = strtoull(seconds, NULL, 10) * SECOND_MS;
	snprintf(peer.name, sizeof(peer.name), "%s", line);
	*ret_peer = peer;
	return ERR_OK;
}

/* `error` names the file. */
static void
note_error(struct peers_file *file, const char *error)
{
	log_message(LOG_WARNING, "%s; some remembered peers may be lost", error);
	node_restore_peer(file->node, NULL);
}

static void
note_damage(struct peers_file *file, const char *what)
{
	char *error = mem_format("%s: %s", file->path, what);

	note_error(file, error);
	free(error);
}

static void
take_lines(struct peers_file *file, char *text)
{
	bool is_damaged = false;
	char *rest;

	text_simplify(text);
	for (char *line = strtok_r(text, "\n", &rest); line != NULL;
		line = strtok_r(NULL, "\n", &rest)) {
		struct remembered_peer peer;

		line += strspn(line, BLANKS);
		for (size_t len = strlen(line);
			len > 1 && strchr(BLANKS, line[len - 1]) != NULL;)
			line[--len] = '\0';
		if (line[0] == '#' || line[0] == '\0')
			continue;
		if (strncmp(line, CLUSTER_WORD, strlen(CLUSTER_WORD)) == 0) {
			file->is_due =
				strcmp(line + strlen(CLUSTER_WORD), file->cluster) != 0;
			if (file->is_due)
				return;
		} else if (peers_file_parse(line, &peer) == ERR_OK) {
			node_restore_peer(file->node, &peer);
		} else {
			is_damaged = true;
		}
	}
	if (is_damaged)
		note_damage(file, "invalid line");
}

static void
load(struct peers_file *file)
{
	struct text text;
	enum err err = text_read_file(&text, file->path, FILE_SIZE_MAX);

	/* Invalid UTF-8 only damages its line. */
	if ((err == ERR_OK || err == ERR_INVALID) && text.len > 0)
		take_lines(file, text.data);
	else if (err == ERR_OK)
		note_damage(file, "the file is empty");
	else if (err != ERR_NOT_FOUND)
		note_error(file, text.error);
	text_fini(&text);
}

/* --- writing --- */

static struct file
file_of(struct peers_file *file)
{
	size_t size = (PEER_COUNT_MAX + 2) * LINE_SIZE;
	char *text = sodium_malloc(size);
	struct remembered_peer peer;
	size_t cursor = 0;
	size_t len;

	if (text == NULL)
		abort();
	len = (size_t)snprintf(text, size,
		"# Remembered peers, written by rumord(8).\n" CLUSTER_WORD "%s\n",
		file->cluster);
	while (node_next_peer(file->node, &cursor, &peer)) {
		char id[2 * NODE_ID_SIZE + 1];
		char address[ADDRESS_TEXT_SIZE];

		len += (size_t)snprintf(text + len, size - len,
			"%s %s %s %" PRIu64 " %s\n", state_words[peer.state],
			sodium_bin2hex(id, sizeof(id), peer.id, NODE_ID_SIZE),
			address_format(&peer.address, address),
			peer.lost_ms / SECOND_MS, peer.name);
	}
	file->written_count = cursor;
	return (struct file){.path = mem_copy_string(file->path), .text = text};
}

static void
on_written(void *context, enum err result, const char *reason)
{
	struct peers_file *file = context;

	if (result != ERR_OK && !file->is_failing)
		log_message(LOG_WARNING, "%s; retrying", reason);
	file->is_failing = result != ERR_OK;
	file->is_due |= file->is_failing;
}

static bool
has_changed(const struct peers_file *file)
{
	return file->is_due || file->version != node_peers_version(file->node);
}

static bool
has_lost_peers(const struct peers_file *file)
{
	struct remembered_peer peer;
	size_t cursor = 0;

	while (node_next_peer(file->node, &cursor, &peer))
		if (peer.state != PEER_LIVE)
			return true;
	return false;
}

static uint64_t
interval_us(const struct peers_file *file)
{
	if (!has_changed(file))
		return AGE_INTERVAL_US;
	if (file->is_failing)
		return RETRY_INTERVAL_US;
	return file->written_count >= MANY_COUNT ? MANY_INTERVAL_US : WRITE_INTERVAL_US;
}

void
peers_file_turn(struct peers_file *file, uint64_t now_us)
{
	struct file files[FILES_MAX] = {{0}};

	if (now_us - file->written_us < interval_us(file) ||
		file_writer_is_busy(file->writer) ||
		(!has_changed(file) && !has_lost_peers(file)))
		return;
	file->version = node_peers_version(file->node);
	file->is_due = false;
	file->written_us = now_us;
	files[0] = file_of(file);
	file_writer_start(file->writer, files);
}

/* --- starting and ending --- */

void
peers_file_start(struct peers_file *file, const char *directory, const char *cluster,
	struct event_base *base, struct node *node)
{
	if (sodium_init() < 0)
		abort();
	*file = (struct peers_file){
		.path = mem_format("%s/" PEERS_FILE, directory),
		.cluster = cluster,
		.node = node,
		.writer = file_writer_new(base, on_written, file),
	};
	file_clean(file->path);
	load(file);
}

void
peers_file_close(struct peers_file *file, bool is_disk_working)
{
	char reason[STORAGE_REASON_SIZE];
	struct file last;

	/* A write that is under way may never end. */
	if (file->path == NULL ||
		(!is_disk_working && file_writer_is_busy(file->writer)))
		return;
	file_writer_free(file->writer);
	if (is_disk_working && (has_changed(file) || has_lost_peers(file))) {
		last = file_of(file);
		if (file_write(&last, reason) != ERR_OK)
			log_message(LOG_WARNING, "%s", reason);
		file_fini(&last);
	}
	free(file->path);
	*file = (struct peers_file){0};
}
