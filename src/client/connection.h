/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "client/rumor.h"

/*
 * The socket, and the descriptor that tells the program when to call rumor_process().
 * That contains the socket, if there is one, and a timer.
 */

/* A buffer in which bytes are added at the end and removed from the start. */
struct queue {
	char *data;
	size_t start;
	size_t end;
	size_t size; /* of the allocation */
};

/* The longest line that is accepted from the daemon. The largest value fits, in base64
 * and with all other members. */
#define LINE_LEN_MAX ((size_t)64 << 20)

/* All times in the library are those of clock_boot_ms(), since leases run on while the
 * host is suspended. */

/* Returns the time until the deadline, as far as poll(2) can wait; 0 once it has
 * passed.
 */
int poll_timeout_ms(uint64_t deadline_ms);

/* Returns room for `len` more bytes at the end, or NULL if memory is short. The caller
 * writes there and then increases `end`. */
char *queue_reserve(struct queue *queue, size_t len);

/* Makes the descriptors that remain until the end. False, with errno, if it fails. */
bool connection_init(struct rumor *rumor);
void connection_fini(struct rumor *rumor);

/* Connects to the control socket, or if this is denied, to the read-only one. Does not
 * wait if the deadline has passed. Sets `error` if it fails. */
enum rumor_result connection_open(struct rumor *rumor, uint64_t deadline_ms);

/* Closes the socket and empties the buffers. All requests on it are lost. Can be called
 * again. */
void connection_close(struct rumor *rumor, int error);

/* Sets the error of a connection that could not be made or was lost. */
enum rumor_result connection_fail(struct rumor *rumor);
enum rumor_result connection_fail_with(struct rumor *rumor, int error);

/* Sends as much as the socket accepts without waiting. */
void connection_send(struct rumor *rumor);

/* Sends and receives what is possible without waiting. `*ret_is_idle` tells that
 * nothing was received. A failure closes the connection. */
enum rumor_result connection_exchange(struct rumor *rumor, bool *ret_is_idle);

/* Waits until something can be received or, if there is output, sent. Returns false if
 * the deadline has passed. */
bool connection_wait(struct rumor *rumor, uint64_t deadline_ms);

/* Returns whether a whole line was received. The line is without its newline, and valid
 * until the next connection_exchange(). */
bool connection_has_line(struct rumor *rumor);
bool connection_take_line(struct rumor *rumor, struct bytes *ret_line);

/* Makes the descriptor of the program readable at this time, 0 = only by the socket. */
#define WAKE_AT_ONCE 1
void connection_wake(struct rumor *rumor, uint64_t time_ms);
