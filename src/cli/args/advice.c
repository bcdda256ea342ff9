/* SPDX-License-Identifier: MIT */
#include "cli/args/advice.h"

#include <stdbool.h>
#include <string.h>
#include <strings.h>

#define RECURSIVE "--prefix -r -rf -recurse --recurse --recursive"

static const struct {
	const char *command;
	const char *words; /* separated by spaces */
	const char *advice;
} entries[] = {
	{"", "cat exists read show", "did you mean get?"},
	{"", "add create put update write", "did you mean set?"},
	{"", "remove rm unset", "did you mean del?"},
	{"", "ls mget scan tree", "did you mean list?"},
	{"", "import mset restore", "did you mean load?"},
	{"", "backup export save snapshot", "did you mean dump?"},
	{"", "log", "did you mean history?"},
	{"", "rollback undo", "did you mean revert?"},
	{"", "endpoint health info ping", "did you mean status?"},
	{"", "nodes peers", "did you mean members?"},
	{"", "force-leave", "did you mean forget?"},
	{"", "monitor subscribe", "did you mean watch?"},
	{"", "publish", "did you mean event?"},
	{"", "query", "did you mean ask?"},
	{"", "elect", "did you mean lock?"},
	{"", "catalog maint register", "did you mean service?"},
	{"", "expire lease persist", "use set --ttl or touch --ttl"},
	{"", "ttl", "use get --meta"},
	{"", "kv", "omit it, and use get, set, del, list, dump or load"},
	{"", "agent restart start stop",
		"the daemon is rumord; control it with systemctl"},
	{"get", RECURSIVE " -keys --keys-only " ADVICE_OPERAND,
		"for several keys, use rumor list PREFIX"},
	{"list", RECURSIVE, "the argument is always a prefix"},
	{"dump", RECURSIVE, "the argument is always a prefix"},
	{"watch", RECURSIVE, "each argument is a prefix, unless --exact is given"},
	{"del", RECURSIVE, "for a subtree, use --prefix"},
	{"set", "EX PX --lease", "for an expiry, use --ttl TIME"},
	{"set", "NX", "use --if-absent"},
	{"dump", "--env --json", "use --format json or --format env"},
	{"set", ADVICE_OPERAND,
		"give one key and one value, and quote a value with spaces"},
	{"touch", ADVICE_OPERAND, "give the time with --ttl"},
	{"dump", ADVICE_OPERAND, "to write a file, use -o"},
	{"load", ADVICE_OPERAND, "give one file, and a prefix with --prefix"},
	{"event", ADVICE_OPERAND, "quote a payload with spaces"},
	{"ask", ADVICE_OPERAND, "quote a payload with spaces"},
	{"wait", ADVICE_OPERAND, "to wait for a key, use --key"},
	{"members", ADVICE_OPERAND, "omit it, or select members with --state"},
	{"invite", ADVICE_OPERAND, "run: rumor invite | ssh HOST sudo rumor accept"},
	{"leave", ADVICE_OPERAND, "to remove another host, use rumor forget"},
	{"service", "ls status", "did you mean list?"},
	{"service", "add", "did you mean register?"},
	{"service", "delete deregister remove rm unregister",
		"stop its rumor service register, or use disable"},
	{"service register", ADVICE_OPERAND,
		"give the port with --port, and put -- before a program"},
	{"release", "apply create deploy publish upgrade", "did you mean push?"},
	{"release", "list ls show", "did you mean status?"},
	{"release", "install pull watch", "did you mean follow?"},
	{"release", "revert undo", "did you mean rollback?"},
	{"release", "del remove rm uninstall", "did you mean delete?"},
};

/* Ignores case, as Redis does. */
static bool
has_word(const char *words, const char *word)
{
	while (*words != '\0') {
		size_t len = strcspn(words, " ");

		if (len == strlen(word) && strncasecmp(words, word, len) == 0)
			return true;
		words += len + (words[len] == ' ');
	}
	return false;
}

const char *
advice_find(const char *command, const char *word)
{
	for (size_t i = 0; i < sizeof(entries) / sizeof(entries[0]); i++)
		if (strcmp(entries[i].command, command) == 0 &&
			has_word(entries[i].words, word))
			return entries[i].advice;
	return NULL;
}
