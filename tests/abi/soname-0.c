/* SPDX-License-Identifier: MIT */

/* What librumor.so.0 does and librumor.so.1 does not, with the daemon at $RUMOR_SOCKET.
 */
#include <errno.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "probe.h"

#define NOBODY 65534

static struct rumor *
open_daemon(void)
{
	struct rumor *rumor;

	require(rumor_open(NULL, 60000, &rumor) == RUMOR_OK, "rumor_open");
	return rumor;
}

/* The structure ends where an inaccessible page begins, and its padding is not zero. */
static void
try_guard_page(void)
{
	size_t page_size = (size_t)sysconf(_SC_PAGESIZE);
	char *pages = mmap(NULL, 2 * page_size, PROT_READ | PROT_WRITE,
		MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	require(pages != MAP_FAILED &&
			mprotect(pages + page_size, page_size, PROT_NONE) == 0,
		"mmap");
	memset(pages, 1, page_size);

	struct rumor_write *write =
		(struct rumor_write *)(void *)(pages + page_size) - 1;
	struct rumor *rumor = open_daemon();

	write->key = "guarded";
	write->value = "v";
	write->value_len = 1;
	write->ttl_ms = 3600000; /* which an ephemeral key may not have */
	write->if_version = NULL;
	write->if_absent = false;
	report("before a guard page", rumor, rumor_set(rumor, write, NULL));
	rumor_close(rumor);
	munmap(pages, 2 * page_size);
}

static int
lowest_free_descriptor(void)
{
	int fd = socket(AF_UNIX, SOCK_STREAM, 0);

	require(fd >= 0 && close(fd) == 0, "socket");
	return fd;
}

/* The daemon keeps running, so an attempt to reconnect would succeed. */
static void
try_loss(void)
{
	int free_fd = lowest_free_descriptor();
	struct rumor *rumor = open_daemon();

	printf("descriptors: %d\n", lowest_free_descriptor() - free_fd);
	printf("is the socket: %d\n", shutdown(rumor_fd(rumor), SHUT_RDWR) == 0);
	report("lost", rumor, call(rumor, "server.info", "{}"));
	printf("descriptor: %d\n", rumor_fd(rumor));
	report("call", rumor, call(rumor, "server.info", "{}"));
	report("delete", rumor, rumor_delete(rumor, "guarded", NULL));
	rumor_close(rumor);
}

static void
try_fork(void)
{
	struct rumor *rumor = open_daemon();
	pid_t child = fork();

	if (child == 0) {
		require(call(rumor, "server.info", "{}") == RUMOR_OK,
			"a call by a child");
		rumor_close(rumor);
		_exit(0);
	}
	require(child > 0 && waitpid(child, NULL, 0) == child, "fork");
	report("closed by a child", rumor, call(rumor, "server.info", "{}"));
	rumor_close(rumor);
}

/* The control socket is forbidden, and the read-only socket next to it is not. */
static void
try_denied(void)
{
	int control = listen_at("denied.sock");
	int read_only = listen_at("ro.sock");
	bool is_root = geteuid() == 0;
	struct rumor *rumor = NULL;

	require(chmod(".", 0755) == 0 && chmod("denied.sock", 0) == 0 &&
			chmod("ro.sock", 0666) == 0,
		"chmod");
	require(!is_root || seteuid(NOBODY) == 0, "seteuid");

	enum rumor_result result = rumor_open("denied.sock", 0, &rumor);
	int error = errno;

	require(!is_root || seteuid(0) == 0, "seteuid");
	printf("denied: %d, EACCES %d\n", (int)result, error == EACCES);
	rumor_close(rumor);
	close(control);
	close(read_only);
}

/* No params have a meaning to the library, and every notification is passed on. */
static void
try_params(void)
{
	char context[] = "notified";
	struct rumor *rumor;
	int fd = open_scripted("{\"id\":1,\"result\":{}}\n"
			       "{\"method\":\"kv.lost\",\"params\":{\"key\":\"e\"}}\n",
		&rumor);

	rumor_set_notification_handler(rumor, print_notification, context);
	report("ephemeral", rumor,
		call(rumor, "kv.set", "{\"key\":\"e\",\"ephemeral\":true}"));
	rumor_set_timeout(rumor, 20);
	report("timeout_ms of an hour", rumor,
		call(rumor, "cluster.wait", "{\"timeout_ms\":3600000}"));
	rumor_close(rumor);
	close(fd);
}

int
main(void)
{
	try_guard_page();
	try_loss();
	try_fork();
	try_denied();
	try_params();
	return 0;
}
