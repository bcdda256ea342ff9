# SPDX-License-Identifier: MIT
# Prints the steps of probe files, one a line, with these fields separated by tabs: number,
# program, probe, exit status, comparison, command.

function flush() {
	if (step != "")
		print ++count "\t" step
	step = ""
}

/^#/ || /^$/ { next }

/^\t/ && step != "" {
	sub(/^\t+/, " ")
	step = step $0
	next
}

{ flush() }

/^\[[^]]+\]$/ {
	program = FILENAME
	gsub(/.*\/|\.probes$/, "", program)
	probe = substr($0, 2, length($0) - 2)
	next
}

/^[0-9]+ +(-|empty|text|lines|fields|values) +[^\t]+$/ {
	command = $0
	sub(/^[^ ]+ +[^ ]+ +/, "", command)
	step = program "\t" probe "\t" $1 "\t" $2 "\t" command
	next
}

{
	print FILENAME ":" FNR ": neither a probe nor a step" >"/dev/stderr"
	failed = 1
}

END {
	flush()
	exit failed
}
