# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Tells new files from those of release 0.2, which clang-tidy and ESLint leave alone even
# after they have been moved or changed. Sourced after lib.sh.

baseline=9869d5de0e001705ce1eb68dd8143e5132b5e829

# require_history: skips the test unless this tree has its own git history back to the
# baseline. A repository that git cannot read is no reason to skip: old_files fails on it.
require_history()
{
	[ -e .git ] || skip_all "no git history, which is needed to find the new files"
	command -v git >/dev/null || skip_all "no git"
	if git rev-parse --verify --quiet HEAD >/dev/null &&
		! git merge-base --is-ancestor "$baseline" HEAD 2>/dev/null; then
		skip_all "the git history does not reach back to release 0.2"
	fi
}

# changes: the files of the baseline, then the additions, deletions and renames of each
# later commit and of the working tree, as history.awk reads them
changes()
{
	local git=(git -c core.quotePath=false) objects scratch
	local options=(--name-status --find-renames -l0 --diff-filter=ADR)

	"${git[@]}" ls-tree -r --name-only "$baseline" | sed 's/^/B\t/'
	"${git[@]}" rev-list --reverse --first-parent "$baseline..HEAD" |
		"${git[@]}" diff-tree --stdin -r --diff-merges=first-parent "${options[@]}"

	# git finds a rename only if the new path is in the index. A temporary index and
	# object directory leave the repository untouched.
	echo "working tree"
	objects=$(git rev-parse --path-format=absolute --git-path objects)
	scratch=$(mktemp -d "${work:?}/git.XXXXXX")
	git=(env GIT_INDEX_FILE="$scratch/index" GIT_OBJECT_DIRECTORY="$scratch"
		GIT_ALTERNATE_OBJECT_DIRECTORIES="$objects" "${git[@]}")
	"${git[@]}" read-tree HEAD
	text_files | "${git[@]}" --literal-pathspecs add --force --intent-to-add \
		--pathspec-from-file=-
	"${git[@]}" diff-index "${options[@]}" HEAD
}

# old_files: the present paths of the files of the baseline
old_files()
{
	changes | awk -f "${top:?}/tests/tidy/history.awk" | sort | nonempty "old files"
}

# new_files PATTERN: all other files whose path matches, committed or not. There may be none.
new_files()
{
	old_files >"$work/old-files"
	files_matching "$1" | comm -23 - "$work/old-files"
}
