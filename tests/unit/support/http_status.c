/* SPDX-License-Identifier: MIT */
#include "http_status.h"

#include <check.h>
#include <event2/event.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

long
http_status(
	struct event_base *base, http_handler handler, void *context, const char *head)
{
	char directory[] = "/tmp/http_status.XXXXXX";
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	const struct http_settings settings = {
		.place.path = address.sun_path,
		.handler = handler,
		.context = context,
		.descriptor_count_max = 1000,
		.body_size_max = HTTP_BODY_SIZE_MAX,
	};
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	char response[32] = "";
	struct http *http;

	ck_assert_ptr_nonnull(mkdtemp(directory));
	snprintf(address.sun_path, sizeof(address.sun_path), "%s/socket", directory);
	http = http_new(base, &settings);
	ck_assert_ptr_nonnull(http);
	ck_assert_int_eq(connect(fd, (struct sockaddr *)&address, sizeof(address)), 0);
	dprintf(fd, "%s\r\n\r\n", head);
	while (recv(fd, response, sizeof(response) - 1, MSG_DONTWAIT) < 0)
		event_base_loop(base, EVLOOP_ONCE);
	http_free(http);
	close(fd);
	ck_assert_int_eq(rmdir(directory), 0);
	return strtol(response + strlen("HTTP/1.1 "), NULL, 10);
}
