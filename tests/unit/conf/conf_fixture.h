/* SPDX-License-Identifier: MIT */
#pragma once

#include "conf/conf.h"

/* A configuration at its defaults, fresh for each test. */
extern struct conf *conf;

void conf_setup(void);
void conf_teardown(void);

/* Sets a key as the command line does. Whether there was no error. */
bool set(const char *assignment);

/* How many of the messages are errors. */
size_t count_errors(void);

/* Fails the test unless the messages so far have these texts, in this order. */
#define assert_messages(...) \
	assert_message_list((const char *const[]){__VA_ARGS__, NULL})

/* The same for an array that ends with NULL. */
void assert_message_list(const char *const *wanted);

/* Fails the test unless these are the items of cluster.join, with ", " between them. */
void assert_join(const char *wanted);
