# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: MIT
# Reads the examples of the README and the guides, so that tests run them as they are printed.

guides=("$top/README.md" "$top"/docs/*.md)

# marked_block MARK: prints the indented block after the line "<!-- MARK -->"
marked_block()
{
	awk -v marker="<!-- $1 -->" '
		$0 == marker { found = 1; next }
		found && sub(/^    /, "") { print; next }
		found && NF { exit }' "${guides[@]}" | grep .
}
