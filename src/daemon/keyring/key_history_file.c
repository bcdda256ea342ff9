/* SPDX-License-Identifier: MIT */
#include "daemon/keyring/key_history_file.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include <sodium.h>

#include "base/mem.h"
#include "os/log.h"
#include "rotation/key_history.h"

#define CHECKSUM_SIZE crypto_generichash_BYTES_MIN
#define DATA_SIZE_MAX (KEY_HISTORY_SIZE_MAX + CHECKSUM_SIZE)
#define TEXT_SIZE (2 * DATA_SIZE_MAX + 2)

static void
make_checksum(struct bytes bytes, uint8_t checksum[CHECKSUM_SIZE])
{
	(void)crypto_generichash(
		checksum, CHECKSUM_SIZE, bytes.data, bytes.len, NULL, 0);
}

struct file
key_history_file(const char *path, struct bytes bytes)
{
	uint8_t data[DATA_SIZE_MAX];
	size_t len = bytes.len + CHECKSUM_SIZE;
	char *text = sodium_malloc(TEXT_SIZE);

	if (text == NULL)
		abort();
	assert(len <= sizeof(data));
	memcpy(data, bytes.data, bytes.len);
	make_checksum(bytes, data + bytes.len);
	sodium_bin2hex(text, TEXT_SIZE, data, len);
	memcpy(text + 2 * len, "\n", 2);
	return (struct file){.path = mem_copy_string(path), .text = text};
}

static bool
decode(struct key_history *history, const char *text, size_t text_len, struct now now)
{
	uint8_t data[DATA_SIZE_MAX];
	uint8_t checksum[CHECKSUM_SIZE];
	size_t len = 0;

	if (text_len >= TEXT_SIZE ||
		sodium_hex2bin(data, sizeof(data), text, text_len, "\n", &len, NULL) !=
			0 ||
		len < CHECKSUM_SIZE)
		return false;
	len -= CHECKSUM_SIZE;
	make_checksum(bytes_of(data, len), checksum);
	return memcmp(checksum, data + len, CHECKSUM_SIZE) == 0 &&
	       key_history_read(history, bytes_of(data, len), now);
}

void
key_history_load(struct key_history *history, const char *path, struct now now)
{
	char text[TEXT_SIZE];
	ssize_t len;
	int fd;

	file_clean(path);
	fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (fd < 0 && errno == ENOENT)
		return;
	len = fd >= 0 ? read(fd, text, sizeof(text)) : -1;
	if (len < 0 || !decode(history, text, (size_t)len, now))
		log_message(LOG_WARNING, "ignoring %s: %s", path,
			len < 0 ? strerror(errno)
				: "damaged, or written by a later version");
	if (fd >= 0)
		close(fd);
}
