/* SPDX-License-Identifier: MIT */
#include "cli/apply/access_options.h"

#include <grp.h>
#include <pwd.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

static bool
parse_number(const char *text, int base, uint64_t max, uint64_t *ret_number)
{
	char *end;

	*ret_number = strtoull(text, &end, base);
	return text[0] >= '0' && text[0] <= '9' && *end == '\0' && *ret_number <= max;
}

static bool
find_user(const char *name, uid_t *ret_uid)
{
	const struct passwd *user = getpwnam(name);
	uint64_t id = user != NULL ? user->pw_uid : 0;

	if (user == NULL && !parse_number(name, 10, UINT32_MAX - 1, &id))
		return false;
	*ret_uid = (uid_t)id;
	return true;
}

static bool
find_group(const char *name, gid_t *ret_gid)
{
	const struct group *group = getgrnam(name);
	uint64_t id = group != NULL ? group->gr_gid : 0;

	if (group == NULL && !parse_number(name, 10, UINT32_MAX - 1, &id))
		return false;
	*ret_gid = (gid_t)id;
	return true;
}

static enum rumor_result
read_owner(const struct invocation *invocation, const char *owner,
	struct access_choice *choice)
{
	const char *colon = strchr(owner, ':');
	char *user = mem_format("%.*s", (int)strcspn(owner, ":"), owner);
	enum rumor_result result = RUMOR_OK;

	if (owner[0] == '\0' || (colon != NULL && colon[1] == '\0'))
		result = report_usage(
			invocation, "--owner needs USER, USER:GROUP or :GROUP");
	else if (user[0] != '\0' && !find_user(user, &choice->uid))
		result = report_usage(invocation, "--owner: no such user: %s", user);
	else if (colon != NULL && !find_group(colon + 1, &choice->gid))
		result = report_usage(
			invocation, "--owner: no such group: %s", colon + 1);
	free(user);
	return result;
}

enum rumor_result
access_options_read(const struct invocation *invocation, bool finds_owner,
	struct access_choice *ret_choice)
{
	const char *mode = invocation_option(invocation, "mode");
	const char *owner = invocation_option(invocation, "owner");
	uint64_t bits = 0;

	*ret_choice = ACCESS_NOT_CHOSEN;
	if (mode != NULL && !parse_number(mode, 8, 0777, &bits)) {
		return report_usage(invocation,
			"--mode needs an octal mode up to 777, such as 640, not `%s`",
			mode);
	}
	if (mode != NULL)
		ret_choice->mode = (int)bits;
	return owner != NULL && finds_owner ? read_owner(invocation, owner, ret_choice)
					    : RUMOR_OK;
}
