# SPDX-License-Identifier: MIT
# Follows the files of a baseline through later commits and prints their final paths.
#
# Input: "B<tab>PATH" for each file of the baseline, then the output of git's --name-status
# for each commit, after a line without a tab. Renames are followed one commit at a time,
# so a file stays old however much it changes before or after it is moved.
BEGIN {
	FS = "\t"
}

function base_name(path)
{
	sub(/.*\//, "", path)
	return path
}

# git misses the move of a short file whose include lines change with it. Therefore a file
# also counts as moved if the same commit deletes an old file of the same name.
function end_commit(    path)
{
	for (path in added)
		if (deleted[base_name(path)]-- > 0)
			old[path] = 1
	for (path in renamed)
		old[path] = 1
	delete added
	delete deleted
	delete renamed
}

NF == 1 {
	end_commit()
}

$1 == "B" {
	old[$2] = 1
}

$1 == "A" {
	added[$2] = 1
}

$1 == "D" && ($2 in old) {
	delete old[$2]
	deleted[base_name($2)]++
}

$1 ~ /^R/ && ($2 in old) {
	delete old[$2]
	renamed[$3] = 1
}

END {
	end_commit()
	for (path in old)
		print path
}
