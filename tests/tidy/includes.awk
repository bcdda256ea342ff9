# SPDX-License-Identifier: MIT
# Reads C as code.awk prints it, all of it twice. Prints what a file
# uses without including it, and what it includes without using it.
#
# A name belongs to the header in src/ that declares it. A C file may leave out what the
# header that it includes first brings along, since that is its own.

function room_of(one)
{
	sub(/\/.*/, "", one)
	return one
}

function declare(name)
{
	if (name != "" && !(name in home))
		home[name] = header
	near[room_of(header) " " name] = header
}

# The names that a line of a header declares, as far as others would use them.
function read_header(line,    name, words)
{
	if (match(line, /^#[ \t]*define[ \t]+[A-Za-z_0-9]+/)) {
		name = substr(line, RSTART, RLENGTH)
		sub(/^.*[ \t]/, "", name)
		declare(name)
		if (substr(line, RSTART + RLENGTH, 1) == "(")
			takes_arguments[name] = 1
	} else if (match(line, /^(struct|enum|union) [a-z_0-9]+( : [a-z_0-9]+)? \{/)) {
		split(line, words, " ")
		declare(words[1] " " words[2])
		is_enum = words[1] == "enum"
	} else if (line ~ /^struct [a-z_0-9]+;/) {
		split(line, words, /[ ;]/)
		promised["struct " words[2]] = promised["struct " words[2]] " " header
	} else if (line ~ /^(static )?constexpr / && match(line, /[A-Za-z_0-9]+ =/)) {
		declare(substr(line, RSTART, RLENGTH - 2))
	} else if (is_enum && match(line, /^\t[A-Z][A-Z_0-9]*/)) {
		declare(substr(line, 2, RLENGTH - 1))
	} else if (line ~ /^[a-zA-Z_]/ && match(line, /[a-z_0-9]+\(/)) {
		name = substr(line, RSTART, RLENGTH - 1)
		if (name != "__attribute__")
			declare(name)
	} else if (line ~ /^extern / && match(line, /[a-z_0-9]+\[\];/)) {
		declare(substr(line, RSTART, RLENGTH - 3))
	} else if (line ~ /^\}/) {
		is_enum = 0
	}
}

# Two rooms may use the same name, and then each means its own.
function home_of(name)
{
	if (room_of(self) " " name in near)
		return near[room_of(self) " " name]
	return name in home ? home[name] : ""
}

# Whether the header belongs to another program, and this file does not borrow it.
function is_elsewhere(one)
{
	return one ~ /^(cli|daemon|sim|web)\// && room_of(one) != room_of(self) &&
		!(one in direct)
}

function use(name,    one)
{
	one = home_of(name)
	if (one != "" && one != self && !(name in own) && !is_elsewhere(one)) {
		used[one] = 1
		if (!(one in example))
			example[one] = name
	}
}

# The names in a line. Whoever only has a pointer to a struct does not use it, and a field
# that is followed is taken for a struct of that name. A macro with arguments is only used
# where it is called.
function read_use(line,    word, rest, count, list, i)
{
	while (match(line, /[A-Za-z_][A-Za-z_0-9]*/)) {
		word = substr(line, RSTART, RLENGTH)
		line = substr(line, RSTART + RLENGTH)
		if (word == "struct" || word == "enum" || word == "union") {
			match(line, /[a-z_0-9]+/)
			rest = substr(line, RSTART + RLENGTH)
			word = word " " substr(line, RSTART, RLENGTH)
			line = rest
			count = split(promised[word] " " home_of(word), list, " ")
			for (i = 1; i <= count; i++)
				mentioned[list[i]] = 1
			if (rest ~ /^ \*/ || rest ~ /^;/)
				continue
		} else if (line ~ /^->/) {
			mentioned[home_of("struct " word)] = 1
		}
		if (!(word in takes_arguments) || line ~ /^\(/)
			use(word)
	}
}

function finish(    one)
{
	for (one in used)
		if (!(one in direct) && !(one in brought))
			print self " uses " example[one] " without \"" one "\""
	for (one in direct)
		if (!(one in used) && !(one in mentioned) && one != first)
			print self " includes \"" one "\" for nothing"
	delete used
	delete example
	delete direct
	delete brought
	delete mentioned
	delete own
	first = ""
}

{
	split($0, parts, ":")
	file = parts[1]
	line = substr($0, length(parts[1]) + length(parts[2]) + 3)
	sub(/^enum (\[\[nodiscard\]\]|RUMOR_NODISCARD) /, "enum ", line)
	sub(/^\[\[nodiscard\]\] /, "", line)
	header = file
	sub(/^src\//, "", header)
	is_header = file ~ /\.h$/ && file ~ /^src\//
}

# The first time: what each header declares and includes.
FNR == NR {
	if (!is_header)
		next
	if (line ~ /^#[ \t]*include "/) {
		split(line, quoted, "\"")
		brings[header] = brings[header] " " quoted[2]
	} else {
		read_header(line)
	}
	next
}

header != self {
	if (self != "")
		finish()
	self = header
}

line ~ /^#[ \t]*include "/ {
	split(line, quoted, "\"")
	direct[quoted[2]] = 1
	if (first == "" && file ~ /\.c$/) {
		first = quoted[2]
		count = split(brings[first], list, " ")
		for (i = 1; i <= count; i++)
			brought[list[i]] = 1
	}
	next
}

# What the file itself declares may be called like something elsewhere.
file ~ /\.c$/ && /:(struct|enum|union) [a-z_0-9]+ \{/ {
	split(line, words, " ")
	own[words[1] " " words[2]] = 1
}

file ~ /\.c$/ && match(line, /^#[ \t]*define[ \t]+[A-Za-z_0-9]+/) {
	name = substr(line, RSTART, RLENGTH)
	sub(/^.*[ \t]/, "", name)
	own[name] = 1
}

file ~ /\.c$/ && match(line, /^[a-z_0-9]+\(/) {
	name = substr(line, 1, RLENGTH - 1)
	own[name] = 1
	mentioned[home_of(name)] = 1
}

line !~ /^#[ \t]*include/ {
	read_use(line)
}

END {
	finish()
}
