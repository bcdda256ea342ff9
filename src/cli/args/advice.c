/* SPDX-License-Identifier: MIT */
#include "cli/args/advice.h"

#include <stdbool.h>
#include <stdcountof.h>
#include <string.h>
#include <strings.h>

#define RECURSIVE "-prefix -r -rf -recurse -recursive"
#define LOCAL_DAEMON "rumor uses only the local daemon; give its path with --socket"

static const struct {
	const char *command;
	const char *words; /* separated by spaces; options have one hyphen */
	const char *advice;
} entries[] = {
	{"", "cat exists read show", "did you mean get?"},
	{"", "add create put update write", "did you mean set?"},
	{"", "remove rm unset", "did you mean del?"},
	{"", "ls mget scan tree", "did you mean list?"},
	{"", "import mset restore", "did you mean load?"},
	{"", "backup export save snapshot", "did you mean dump?"},
	{"", "change modify nano vi vim", "did you mean edit?"},
	{"", "confd consul-template template", "did you mean render?"},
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
	{"", "agent restart start stop", "the daemon is rumord; see rumord(8)"},
	{"", "-p -port", LOCAL_DAEMON},
	{ADVICE_ANY_COMMAND, "-endpoint -endpoints -host -http-addr -rpc-addr -server",
		LOCAL_DAEMON},
	{ADVICE_ANY_COMMAND, "-cacert -cert -password -rpc-auth -token -user",
		"omit it; access depends on the local user"},
	{ADVICE_ANY_COMMAND, "-command-timeout -dial-timeout", "use --timeout"},
	{ADVICE_ANY_COMMAND, "-no-pager -stale", "omit it; that is the default"},
	{ADVICE_JSON_COMMAND, "-format -o -output -pretty -w -write-out",
		"for structured output, use --json"},
	{"get", "-print-value-only -raw", "omit it; that is the default"},
	{"get", "-detailed", "use --meta"},
	{"get", "-consistency -consistent", "for a quorum read, use --wait majority"},
	{"get", "-rev -revision", "use --version"},
	{"get", "-f -follow -watch", "use rumor watch"},
	{"get", RECURSIVE " -keys -keys-only " ADVICE_OPERAND,
		"for several keys, use rumor list PREFIX"},
	{"list", RECURSIVE " -pattern", "the argument is always a prefix"},
	{"dump", RECURSIVE, "the argument is always a prefix"},
	{"watch", RECURSIVE, "each argument is a prefix, unless --exact is given"},
	{"del", RECURSIVE, "for a subtree, use --prefix"},
	{"set", "EX PX -ex -px -expire -lease", "for an expiry, use --ttl TIME"},
	{"set", "NX -nx -if-not-exists", "use --if-absent"},
	{"set", "-cas -modify-index", "use --if-version VERSION"},
	{"set", "-f -file -x", "omit the value to read standard input"},
	{"del", "-cas -modify-index", "use --if-version VERSION"},
	{"history", "-f -follow", "use rumor watch"},
	{"history", "-lines -n -since -until",
		"it prints all changes; filter them with tail, or --json and jq"},
	{"members", "-tag", "members have facts instead; use rumor facts NAME"},
	{"revert", "-since", "use --to TIME"},
	{"load", "-f -force", "to replace existing keys, use --overwrite"},
	{"service list", "-passing", "omit it; that is the default"},
	{"lock", "-check-interval", "use --interval"},
	{"lock", "-n", "use --limit"},
	{"lock", "-ttl", "use --lease"},
	{"lock", "-try", "use --wait TIME"},
	{"service register", "-check-interval", "use --interval"},
	{"dump", "-env -json", "use --format json or --format env"},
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

/* Ignores case, as Redis does, and takes -name for --name, as Go programs do. */
static bool
has_word(const char *words, const char *word)
{
	if (strncmp(word, "--", 2) == 0)
		word++;
	while (*words != '\0') {
		size_t len = strcspn(words, " ");

		if (len == strlen(word) && strncasecmp(words, word, len) == 0)
			return true;
		words += len + (words[len] == ' ');
	}
	return false;
}

const char *
advice_for_removed_option(const char *command, const char *word)
{
	size_t len = strcspn(word, "=");

	if (len == strlen("--members") && strncmp(word, "--members", len) == 0 &&
		has_word("del edit get lock set", command))
		return "remove it, since the voters decide what a quorum is";
	return nullptr;
}

const char *
advice_find(const char *command, const char *word)
{
	for (size_t i = 0; i < countof(entries); i++)
		if (strcmp(entries[i].command, command) == 0 &&
			has_word(entries[i].words, word))
			return entries[i].advice;
	return NULL;
}
