/* SPDX-License-Identifier: MIT */
#include "cli/run/watch_operand.h"

#include <string.h>

#include "cli/run/prefix.h"

enum rumor_result
watch_operand_check_form(const struct invocation *invocation, const char *prefix)
{
	if (prefix[0] == '\0')
		return report_usage(
			invocation, "PREFIX is empty; check for an unset variable");
	if (prefix[strlen(prefix) - 1] == '*')
		return report_usage(invocation,
			"%s is a prefix, not a pattern; omit the *", prefix);
	return RUMOR_OK;
}

enum rumor_result
watch_operand_check_program(
	const struct invocation *invocation, size_t index, const char *prefix)
{
	const char *operand = invocation->operands[index];
	bool has_argument = index + 1 < invocation->operand_count &&
			    prefix_is_open(invocation->operands[index + 1]);
	bool is_script = strncmp(operand, "./", 2) == 0 && prefix_is_open(operand);

	/* "test" in `app test -- PROGRAM` is a prefix, unlike "npm" in `app npm run --
	 * x`. */
	if ((invocation->command_line != nullptr && !has_argument) ||
		(!is_script && !hint_names_program(operand)) ||
		prefix_probe(invocation->rumor, prefix) != RUMOR_NEGATIVE)
		return RUMOR_OK;
	return report_usage(invocation,
		"no key begins with %s; to run that program, put -- before it, or else "
		"%s",
		operand,
		invocation_given(invocation, "exact") != nullptr
			? "name the key last"
			: "end the prefix with a slash");
}

enum rumor_result
watch_operand_check_spelling(
	const struct invocation *invocation, enum hint_kind kind, const char *text)
{
	if (text[0] == '/' || strncmp(text, "./", 2) == 0 ||
		strstr(text, "//") != nullptr ||
		(kind == HINT_KEY && hint_has_empty_part(text)))
		return hint_check_spelling(invocation, kind, text);
	hint_warn_if_misspelled(invocation, kind, text);
	return RUMOR_OK;
}
