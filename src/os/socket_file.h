/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

#include "base/err.h"

/*
 * A listening Unix socket and its file. The file appears complete, with its mode, or
 * not at all; one that a dead process left is replaced, a live one is left alone.
 */
struct socket_file {
	int fd;
	char *path;
	dev_t device;
	ino_t inode;
};

/* ERR_DUPLICATE when a process listens at the path; ERR_IO with errno, which is EEXIST
 * when the path is no socket. The caller closes the descriptor, before or after
 * socket_file_fini(). */
enum err socket_file_init(struct socket_file *file, const char *path, mode_t mode);

/* Lets the socket outlast this process image, with its file: whoever connects meanwhile
 * waits. Returns a descriptor that execve(2) leaves open. */
int socket_file_keep(struct socket_file *file);

/* Takes over a socket that was kept, with a descriptor of its own. Returns false if it
 * was made for another path, or its file has gone. */
bool socket_file_adopt(struct socket_file *file, int fd, const char *path, mode_t mode);

/* Removes the file, if it is still the one made here. */
void socket_file_fini(struct socket_file *file);
