# SPDX-License-Identifier: MIT
# Prints the steps of probe files that apply to `release`, one a line, with these fields
# separated by tabs: number, program, probe, exit status, comparison, command.

function flush() {
	if (step != "" && applies)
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

/^\[[^]]+\]( except( [0-9.]+)+)?$/ {
	program = FILENAME
	gsub(/.*\/|\.probes$/, "", program)
	split(substr($0, 2), header, "]")
	probe = header[1]
	applies = !index(header[2] " ", " " release " ")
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
