/* SPDX-License-Identifier: MIT */
#include "conf_fixture.h"

#include <check.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

struct conf *conf;

void
conf_setup(void)
{
	conf = conf_new();
}

void
conf_teardown(void)
{
	conf_free(conf);
}

size_t
count_errors(void)
{
	size_t count = 0;

	for (size_t i = 0; i < conf->message_count; i++)
		count += conf->messages[i].level == LOG_ERR;
	return count;
}

bool
set(const char *assignment)
{
	size_t before = count_errors();

	conf_set(conf, assignment);
	return count_errors() == before;
}

void
assert_message_list(const char *const *wanted)
{
	for (size_t i = 0; i < conf->message_count; i++) {
		const char *text = conf->messages[i].text;

		/* Only a host that has this group gives the warning. */
		if (strstr(text, "default rule `group:rumord admin`") != nullptr)
			continue;
		ck_assert_pstr_eq(text, *wanted);
		wanted++;
	}
	ck_assert_pstr_eq(*wanted, nullptr);
}

void
assert_join(const char *wanted)
{
	const struct conf_seeds *join = &conf->cluster.join;
	char text[256] = "";
	size_t len = 0;

	for (size_t i = 0; i < join->count; i++)
		len += (size_t)snprintf(text + len, sizeof(text) - len, "%s%s",
			i == 0 ? "" : ", ", join->items[i]);
	ck_assert_str_eq(text, wanted);
}
