/* SPDX-License-Identifier: MIT */
#pragma once

#define FAILURE_TEXT_SIZE 4096

/* The applier's last failure, as a follower publishes it. */
struct failure {
	int number;                   /* errno; 0 if a program has failed */
	char text[FAILURE_TEXT_SIZE]; /* printable UTF-8 */
};

/* Prints a message on standard error, and replaces the failure by it. */
__attribute__((format(printf, 3, 4))) void failure_report(
	struct failure *failure, int number, const char *format, ...);

/* Appends as much of the end of a printable text as fits. */
void failure_add_output(struct failure *failure, const char *output);
