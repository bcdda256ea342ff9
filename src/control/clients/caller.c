/* SPDX-License-Identifier: MIT */
#include "control/clients/caller.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/mem.h"

struct groups {
	gid_t *ids;
	size_t count;
};

/* The supplementary groups. */
static enum err
read_groups(int fd, struct groups *ret_groups)
{
	socklen_t size = 0;
	gid_t *ids;

	/* The kernel tells how much room it needs. */
	if (getsockopt(fd, SOL_SOCKET, SO_PEERGROUPS, NULL, &size) != 0 &&
		errno != ERANGE)
		return ERR_IO;
	ids = mem_new(size + sizeof(*ids));
	if (getsockopt(fd, SOL_SOCKET, SO_PEERGROUPS, ids, &size) != 0) {
		free(ids);
		return ERR_IO;
	}
	*ret_groups = (struct groups){ids, size / sizeof(*ids)};
	return ERR_OK;
}

static bool
concerns(const struct control_rule *rule, const struct ucred *peer,
	const struct groups *groups)
{
	if (rule->whom == RULE_FOR_ALL)
		return true;
	/* The caller may be the one whose name was misspelled or not found. */
	if (rule->id == RULE_ID_NONE)
		return rule->denies;
	if (rule->whom == RULE_FOR_USER)
		return rule->id == peer->uid;
	for (size_t i = 0; i < groups->count; i++)
		if (groups->ids[i] == rule->id)
			return true;
	return rule->id == peer->gid;
}

static enum err
find_rules(struct caller *caller, int fd, const struct ucred *peer,
	const struct control_rules *rules)
{
	struct groups groups;
	enum err err = read_groups(fd, &groups);

	if (err != ERR_OK)
		return err;
	caller->rules = mem_new_array(rules->count, sizeof(*caller->rules));
	for (size_t i = 0; i < rules->count; i++)
		if (concerns(&rules->items[i], peer, &groups))
			caller->rules[caller->rule_count++] = &rules->items[i];
	free(groups.ids);
	return ERR_OK;
}

/* The unit of the daemon may hide other processes from it. */
static void
read_program(struct caller *caller)
{
	char path[48];
	ssize_t len;
	int fd;

	snprintf(path, sizeof(path), "/proc/%jd/comm", (intmax_t)caller->pid);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return;
	len = read(fd, caller->program, sizeof(caller->program) - 1);
	caller->program[len > 0 ? len : 0] = '\0';
	caller->program[strcspn(caller->program, "\n")] = '\0';
	close(fd);
}

enum err
caller_init(struct caller *caller, int fd, const struct control_settings *settings)
{
	struct ucred peer;
	socklen_t size = sizeof(peer);

	if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0)
		return ERR_IO;
	*caller = (struct caller){
		.uid = peer.uid,
		.pid = peer.pid,
		.may_all = peer.uid == 0 || peer.uid == geteuid(),
	};
	if (settings->audits)
		read_program(caller);
	return caller->may_all ? ERR_OK
			       : find_rules(caller, fd, &peer, &settings->rules);
}

void
caller_fini(struct caller *caller)
{
	free(caller->rules);
}
