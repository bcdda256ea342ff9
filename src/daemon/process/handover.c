/* SPDX-License-Identifier: MIT */
#include "daemon/process/handover.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include <sodium.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "conf/conf.h"
#include "conf/keys.h"
#include "daemon/keyring/key_file.h"
#include "os/file.h"
#include "os/log.h"
#include "seal/sealer.h"

#define VARIABLE "RUMORD_HANDOVER"

/* --- giving --- */

static void
put(const struct handover *handover)
{
	char text[160];

	/* The process id tells it from what a child process inherits. */
	snprintf(text, sizeof(text), "%d %" PRIu64 " %" PRIu64 " %d %d %d %d %d %d %d",
		getpid(), handover->start, handover->packet_number, handover->program,
		handover->conf, handover->listening[0], handover->listening[1],
		handover->is_return, handover->is_rolled_back, handover->is_unsynced);
	setenv(VARIABLE, text, 1);
}

/* Returns an open file with a line "key=value" for each key that was set. */
static int
write_conf(const struct conf *conf)
{
	int fd = memfd_create("configuration", 0);

	for (const struct conf_key *key = conf_keys; key->name != NULL; key++)
		if (conf_origin(conf, key) != NULL)
			dprintf(fd, "%s=%s\n", key->name, conf_text(conf, key));
	return fd;
}

/* They share the file of the configuration, which every release closes. */
static void
append_secrets(int fd, const struct keyring *keyring, const struct sealer *sealer)
{
	char *text = key_file_text(keyring, NULL);
	struct buffer sessions;

	sealer_save(sealer, &sessions);
	if (!file_write_all(fd, bytes_of_string("\n")) ||
		!file_write_all(fd, bytes_of(text, strlen(text) + 1)) ||
		!file_write_all(fd, buffer_bytes(&sessions)))
		log_message(LOG_WARNING,
			"cannot pass the cluster keys to the new process: %s",
			strerror(errno));
	buffer_fini(&sessions);
	sodium_free(text);
}

void
handover_give(struct handover *handover, const struct conf *conf,
	const struct keyring *keyring, const struct sealer *sealer)
{
	handover->program = conf != NULL ? open("/proc/self/exe", O_RDONLY) : -1;
	handover->conf = conf != NULL ? write_conf(conf) : -1;
	if (handover->conf >= 0 && keyring != NULL)
		append_secrets(handover->conf, keyring, sealer);
	put(handover);
}

void
handover_give_rolled_back(void)
{
	put(&(struct handover){.program = -1,
		.conf = -1,
		.listening = {-1, -1},
		.is_rolled_back = true});
}

/* --- taking --- */

/* Says whether execve(2) closes the files. */
static void
set_closing(const struct handover *handover, bool is_closing)
{
	const int files[] = {handover->program, handover->conf, handover->listening[0],
		handover->listening[1]};

	for (size_t i = 0; i < countof(files); i++)
		if (files[i] >= 0)
			(void)fcntl(files[i], F_SETFD, is_closing ? FD_CLOEXEC : 0);
}

struct handover
handover_take(void)
{
	struct handover handover = {.program = -1, .conf = -1, .listening = {-1, -1}};
	const char *text = getenv(VARIABLE);
	uint64_t numbers[10] = {0};
	char *end = NULL;

	for (size_t i = 0; text != NULL && i < countof(numbers); i++, text = end)
		numbers[i] = strtoull(text, &end, 10);
	unsetenv(VARIABLE);
	if (numbers[0] != (uint64_t)getpid())
		return handover;
	handover = (struct handover){
		.start = numbers[1],
		.packet_number = numbers[2],
		.program = (int)numbers[3],
		.conf = (int)numbers[4],
		.listening = {(int)numbers[5], (int)numbers[6]},
		.is_return = numbers[7] != 0,
		.is_rolled_back = numbers[8] != 0,
		.is_unsynced = numbers[9] != 0,
	};
	set_closing(&handover, true);
	return handover;
}

/* Returns the file with a NUL after it, for sodium_free(); or NULL. */
static char *
read_file(const struct handover *handover, size_t *ret_len)
{
	struct stat status;
	char *text;

	if (fstat(handover->conf, &status) != 0 || sodium_init() < 0)
		return NULL;
	*ret_len = (size_t)status.st_size;
	text = sodium_malloc(*ret_len + 1);
	if (text == NULL)
		return NULL;
	if (pread(handover->conf, text, *ret_len, 0) != status.st_size)
		*ret_len = 0;
	text[*ret_len] = '\0';
	return text;
}

/* The configuration and the keys only count after a return. */
static char *
read_text(const struct handover *handover)
{
	size_t len;

	return handover->is_return ? read_file(handover, &len) : NULL;
}

/* Takes the next line of the configuration; NULL at its end. */
static const char *
next_setting(char **rest)
{
	const char *line = strsep(rest, "\n");

	return line != NULL && line[0] != '\0' ? line : NULL;
}

void
handover_read(const struct handover *handover, struct conf *conf)
{
	char *text = read_text(handover);
	char *rest = text;

	for (const char *line; (line = next_setting(&rest)) != NULL;)
		conf_set(conf, line);
	sodium_free(text);
}

char *
handover_keys(const struct handover *handover)
{
	char *text = read_text(handover);
	char *rest = text;

	while (next_setting(&rest) != NULL)
		;
	if (rest == NULL) {
		sodium_free(text);
		return NULL;
	}
	return memmove(text, rest, strlen(rest) + 1);
}

void
handover_sessions(const struct handover *handover, struct sealer *sealer)
{
	size_t len = 0;
	char *text = read_file(handover, &len);

	if (text != NULL && strlen(text) < len)
		sealer_restore(
			sealer, bytes_after(bytes_of(text, len), strlen(text) + 1));
	sodium_free(text);
}

/* --- the end --- */

void
handover_end(struct handover *handover)
{
	int *files[] = {&handover->program, &handover->conf, &handover->listening[0],
		&handover->listening[1]};

	for (size_t i = 0; i < countof(files); i++) {
		if (*files[i] >= 0)
			close(*files[i]);
		*files[i] = -1;
	}
}

void
handover_return(const struct handover *handover, char *argv[])
{
	struct handover back = *handover;
	char path[32];

	log_message(LOG_ERR,
		"reload failed; reverting to the previous binary and configuration");
	log_flush();
	snprintf(path, sizeof(path), "/proc/self/fd/%d", handover->program);
	back.program = -1;
	back.is_return = true;
	set_closing(&back, false);
	put(&back);
	execv(path, argv);
	log_message(LOG_ERR, "cannot execute the previous binary: %s", strerror(errno));
}
