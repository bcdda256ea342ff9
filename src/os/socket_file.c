/* SPDX-License-Identifier: MIT */
#include "os/socket_file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/mem.h"

/* All clients reconnect at once during a reload, and a full backlog refuses those that
 * do not block. The kernel lowers this to net.core.somaxconn. */
#define BACKLOG INT_MAX

static enum err
address_of(const char *path, struct sockaddr_un *ret_address)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};

	if (path[0] == '\0' || strlen(path) >= sizeof(address.sun_path)) {
		errno = path[0] == '\0' ? ENOENT : ENAMETOOLONG;
		return ERR_IO;
	}
	memcpy(address.sun_path, path, strlen(path));
	*ret_address = address;
	return ERR_OK;
}

static int
open_socket(void)
{
	return socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
}

/* ERR_DUPLICATE if a process listens there, even one whose backlog is full. */
static enum err
check_nobody_answers(const struct sockaddr_un *address)
{
	int fd = open_socket();
	bool is_answered;

	if (fd < 0)
		return ERR_IO;
	is_answered =
		connect(fd, (const struct sockaddr *)address, sizeof(*address)) == 0 ||
		errno == EAGAIN;
	close(fd);
	if (is_answered)
		return ERR_DUPLICATE;
	return errno == ECONNREFUSED || errno == ENOENT ? ERR_OK : ERR_IO;
}

static enum err
check_path_is_free(const struct sockaddr_un *address)
{
	struct stat stat;

	if (lstat(address->sun_path, &stat) != 0)
		return errno == ENOENT ? ERR_OK : ERR_IO;
	if (!S_ISSOCK(stat.st_mode)) {
		errno = EEXIST;
		return ERR_IO;
	}
	return check_nobody_answers(address);
}

/* Another name in the same folder. It is no longer, as a socket address has little
 * room. */
static struct sockaddr_un
temporary_address(const struct sockaddr_un *address)
{
	struct sockaddr_un temporary = *address;
	char *last = &temporary.sun_path[strlen(temporary.sun_path) - 1];

	*last = *last == '~' ? '+' : '~';
	return temporary;
}

/* The socket listens before its file gets its name: a client that sees the file is
 * never refused. */
static enum err
publish(int fd, const struct sockaddr_un *address, mode_t mode)
{
	struct sockaddr_un temporary = temporary_address(address);
	enum err err = check_path_is_free(&temporary);

	if (err != ERR_OK)
		return err;
	unlink(temporary.sun_path);
	if (bind(fd, (const struct sockaddr *)&temporary, sizeof(temporary)) != 0)
		return ERR_IO;
	if (chmod(temporary.sun_path, mode) != 0 || listen(fd, BACKLOG) != 0 ||
		rename(temporary.sun_path, address->sun_path) != 0) {
		int error = errno;

		unlink(temporary.sun_path);
		errno = error;
		return ERR_IO;
	}
	return ERR_OK;
}

/* Remembers the file, to remove only that one. */
static enum err
remember(struct socket_file *file, int fd, const char *path)
{
	struct stat stat;

	if (lstat(path, &stat) != 0)
		return ERR_IO;
	*file = (struct socket_file){
		.fd = fd,
		.path = mem_copy_string(path),
		.device = stat.st_dev,
		.inode = stat.st_ino,
	};
	return ERR_OK;
}

enum err
socket_file_init(struct socket_file *file, const char *path, mode_t mode)
{
	struct sockaddr_un address;
	enum err err = address_of(path, &address);

	if (err == ERR_OK)
		err = check_path_is_free(&address);
	if (err != ERR_OK)
		return err;

	int fd = open_socket();

	if (fd < 0)
		return ERR_IO;
	err = publish(fd, &address, mode);
	if (err == ERR_OK)
		err = remember(file, fd, path);
	if (err != ERR_OK)
		close(fd);
	return err;
}

int
socket_file_keep(struct socket_file *file)
{
	free(file->path);
	file->path = NULL;
	return fcntl(file->fd, F_DUPFD, 0);
}

bool
socket_file_adopt(struct socket_file *file, int fd, const char *path, mode_t mode)
{
	struct sockaddr_un address;
	struct sockaddr_un bound = {0};
	socklen_t len = sizeof(bound);

	if (address_of(path, &address) != ERR_OK ||
		getsockname(fd, (struct sockaddr *)&bound, &len) != 0)
		return false;
	/* It was bound before its file got its name. */
	address = temporary_address(&address);
	return strncmp(bound.sun_path, address.sun_path, sizeof(bound.sun_path)) == 0 &&
	       chmod(path, mode) == 0 && listen(fd, BACKLOG) == 0 &&
	       remember(file, fcntl(fd, F_DUPFD_CLOEXEC, 0), path) == ERR_OK;
}

void
socket_file_fini(struct socket_file *file)
{
	struct stat stat;

	if (file->path != NULL && lstat(file->path, &stat) == 0 &&
		stat.st_dev == file->device && stat.st_ino == file->inode)
		unlink(file->path);
	free(file->path);
	*file = (struct socket_file){.fd = -1};
}
