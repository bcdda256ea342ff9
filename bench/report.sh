# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# How a benchmark reports its figures: as Markdown tables among its TAP diagnostics. Sourced
# after tests/tap.sh, or a library that includes it. See bench/README.md.

# Some waits are the limit of a benchmark, which is the same on every machine.
export TEST_TIME_FACTOR=1

# table NAME HEADING...: starts a table, which the document calls BENCHMARK/NAME
table()
{
	table_name=$1
	shift
	diag "table $table_name"
	diag "$(printf '| %s ' "$@")|"
}

# row CELL...: adds a row to the current table. Fails if a cell is empty or has missed its limit.
row()
{
	local cell
	diag "$(printf '| %s ' "$@")|"
	for cell; do
		[ -n "$cell" ] || fail "$table_name: $1: every cell has a value"
	done
	case $* in
	*', missed)'*) echo "not ok $((++tap_count)) - limit: $table_name: $1" ;;
	*'(≤ '* | *'(≥ '*) pass "limit: $table_name: $1" ;;
	esac
}

# limit VALUE <=|>= BOUND [UNIT]: prints a cell with both, or nothing if VALUE is not a number
limit()
{
	local sign unit=${4:+ $4}
	case $2 in
	'<=') sign=≤ ;;
	'>=') sign=≥ ;;
	*) return 1 ;;
	esac
	[[ $1 =~ ^-?[0-9][0-9,]*(\.[0-9]+)?$ ]] || return 1
	if awk "BEGIN { exit !(${1//,/} $2 ${3//,/}) }"; then
		echo "$1$unit ($sign $3)"
	else
		echo "**$1$unit ($sign $3, missed)**"
	fi
}

# number EXPRESSION: prints its value rounded to three digits, as in 0.0312, 4.5 or
# 12,300, or nothing if an operand is missing
number()
{
	[[ $1 =~ ^[\ \(]*-?[0-9] && ! $1 =~ [-+*/]\ *([-+*/\)]|$) ]] || return 1
	awk "BEGIN { printf \"%.2e\", $1 }" | awk -F e '/^-?[0-9]/ {
		text = sprintf("%." ($1 == 0 || $2 > 2 ? 0 : 2 - $2) "f", $0)
		if (text ~ /\./)
			sub(/\.?0+$/, "", text)
		while (text !~ /\./ && match(text, /[0-9][0-9][0-9][0-9](,|$)/))
			text = substr(text, 1, RSTART) "," substr(text, RSTART + 1)
		print text
	}'
}

# median NUMBER...
median()
{
	printf '%s\n' "$@" | sort -g | sed -n "$(($# / 2 + 1))p"
}

# worst NUMBER...: the largest
worst()
{
	printf '%s\n' "$@" | sort -g | tail -n 1
}

# size FULL QUICK: prints the first, or the second if $QUICK is set
size()
{
	[ -z "${QUICK:-}" ] || shift
	echo "$1"
}
