# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: MIT
# Runs the recipes of the guides on the hosts of lib.sh. Sourced after that.
#
# A recipe is the indented block that follows a line "<!-- recipe: NAME -->". Its ssh logs in as the
# administrator of admin.sh.

# shellcheck source=tests/blocks.sh
. "$top/tests/blocks.sh"

# The administrator's working directory, with the files that the recipes read and write.
admin=$work/admin

# recipe_text NAME [OLD=NEW...]: prints its commands, with host OLD renamed to NEW
recipe_text()
{
	local name=$1 pair script=''
	shift
	# The underscore keeps a later pair from renaming the result of an earlier one.
	for pair; do
		script+="s/\\b${pair%=*}\\b/_${pair#*=}/g;"
	done
	marked_block "recipe: $name" | sed -E "$script s/_(web[0-9])/\\1/g" | grep .
}

# recipe NAME [OLD=NEW...]: runs it up to the first command that fails, and then shows its output.
# Leaves that in $recipe_output.
recipe()
{
	local text
	text=$(recipe_text "$@") || {
		diag "no guide has the recipe $1"
		return 1
	}
	mkdir -p "$admin"
	# A new shell, because bash ignores -e in anything that is called as a condition.
	recipe_output=$(cd "$admin" && bash -e -u -o pipefail -c \
		"$(declare -p ip work; declare -f ssh_admin); ssh() { ssh_admin \"\$@\"; }
		trap 'echo \"failed: \$BASH_COMMAND\"' ERR
		$text" 2>&1 </dev/null) || {
		diag "$text"$'\n'"$recipe_output"
		return 1
	}
}
