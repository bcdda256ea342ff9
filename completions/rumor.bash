# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Completes the command lines of rumor(1) in bash. bash-completion loads this file when it
# is first needed; without it, source it in ~/.bashrc.
#
# Keys come from other hosts, and bash inserts a completion as it is. So each one is quoted
# for the place where it goes, and neither keys nor typed words are ever evaluated.
# shellcheck disable=SC1003,SC2016 # backslashes and dollar signs are meant literally

# _rumor_split LINE: splits and unquotes like bash, but expands nothing. Sets
#   words        the words; the last one is unfinished
#   quote        the quote that is open at the end: ", ', $' or none
#   start        the offset after the last unquoted word break
#   is_literal   whether the last word is free of expansions and operators
_rumor_split()
{
	local rest=$1 token text depth=0
	local ansi_escape='^\\(x[[:xdigit:]]{1,2}|u[[:xdigit:]]{1,4}|U[[:xdigit:]]{1,8}|[0-7]{1,3}|.)'

	words=("") quote='' start=0 is_literal=true
	while [[ $rest ]]; do
		token=${rest:0:1} text=${rest:0:1}
		case $quote:$rest in
		:\$\'*) token=\$\' text='' quote=\$\' ;;
		:[\"\']*) text='' quote=$token ;;
		\":\"* | \':\'* | \$\':\'*) text='' quote='' ;;
		:\\* | \":\\[\"\\\$\`]* | \":\\) token=${rest:0:2} text=${rest:1:1} ;;
		\$\':\\*)
			text=''
			[[ $rest =~ $ansi_escape ]] && token=${BASH_REMATCH[0]} text=${token@E}
			;;
		\":[\$\`!]*) is_literal=false ;;
		:*)
			case $token in
			\() depth=$((depth + 1)) is_literal=false ;;
			\)) depth=$((depth > 0 ? depth - 1 : 0)) ;;
			[\$\`!\<\>]) is_literal=false ;;
			[$' \t\n'])
				if ((depth == 0)); then
					text='' is_literal=true
					[[ ${rest:1:1} == [$' \t\n'] ]] || words+=("")
				fi
				;;
			esac
			if [[ $COMP_WORDBREAKS == *"$token"* ]]; then
				start=$((${#1} - ${#rest}))
				# Readline counts these two as part of the word that follows.
				[[ $token == [@\$] ]] || start=$((start + 1))
			fi
			;;
		esac
		words[-1]+=$text
		rest=${rest:${#token}}
	done
}

# _rumor_quote TEXT: sets `quoted` to TEXT as it has to be typed after the open `quote`
_rumor_quote()
{
	local rest=$1 token text
	local plain=$'^[-[:alnum:]_./:=@%+,\x80-\xc1\xc3-\xd7\xd9-\xe1\xe3-\xff]+'
	# Control characters, as in src/base/printable.c, which would reach the terminal.
	local control=$'^([\x01-\x1f\x7f]|\xc2[\x80-\x9f]|\xd8\x9c|\xe2\x80[\x8e\x8f\xa8-\xae]|\xe2\x81[\xa6-\xa9])'

	quoted=''
	while [[ $rest ]]; do
		if [[ $rest =~ $plain ]]; then
			token=${BASH_REMATCH[0]} text=$token
		elif [[ $rest =~ $control ]]; then
			token=${BASH_REMATCH[0]}
			printf -v text %q "$token"
			text=${quote#\$}$text$quote
		else
			token=${rest:0:1}
			case $quote:$token in
			*:[$'\x80'-$'\xff']) text=$token ;;
			:* | \":[\"\\\$\`] | \$\':\\) text=\\$token ;;
			# Within these quotes there is no escape that bash and readline agree on.
			\":! | *\':\') text=${quote#\$}\\$token$quote ;;
			*) text=$token ;;
			esac
		fi
		quoted+=$text
		rest=${rest:${#token}}
	done
}

# _rumor_reply TEXT [whole]: adds a completion. Readline has two habits to make up for: it
# does not close the quote after a text that ends with the quote character, and it drops
# the opening quote before a text that begins with it.
_rumor_reply()
{
	local quoted mark=${quote#\$}

	_rumor_quote "$1"
	[[ ${2-} && $mark$quoted == *"$mark" ]] && quoted+=$mark
	[[ $quoted == "$mark"* ]] && quoted=$mark$quoted
	COMPREPLY+=("$quoted")
}

# _rumor_offer TEXT...: sets COMPREPLY
_rumor_offer()
{
	local text common=$1 quoted

	for text; do
		_rumor_reply "$text" whole
		while [[ $text != "$common"* || ${text:${#common}:1} == [$'\x80'-$'\xbf'] ]]; do
			[[ $common ]] || break
			common=${common%?}
		done
	done
	if [[ $# -eq 1 ]]; then
		# The next part of a key follows without a blank.
		[[ $1 != */ ]] || compopt -o nospace
		return
	fi
	# Readline inserts the common prefix, which must not end within an escape or a
	# character. One more completion limits it. The types that are left out list the
	# completions (?), cycle through them (%) or insert all of them (*).
	case ${COMP_TYPE-} in 63 | 37 | 42) return ;; esac
	for text; do
		[[ ${text:${#common}:1} != [[:alnum:]_./-] ]] || return 0
	done
	_rumor_reply "$common"
}

_rumor()
{
	local line=${COMP_LINE:0:COMP_POINT} # in characters, so before the locale changes
	local LC_ALL=C quote start is_literal candidate open kept
	local closed_quotes=$'^([^\\"\']|\\\\.|\'[^\']*\'|"([^\\"]|\\\\.)*")*(["\']?)'
	local -a words candidates texts=()

	COMPREPLY=()
	line=${line#"${line%%[![:space:]]*}"} # after `sudo` it begins with a blank
	_rumor_split "$line"
	mapfile -t candidates < <("${words[0]}" complete -- "${words[@]:1}" 2>/dev/null)
	case ${candidates[0]-} in
	$'\tfiles')
		compopt -o default
		return
		;;
	$'\tcommands') mapfile -t candidates < <(compgen -c -- "${words[-1]}" | sort -u) ;;
	esac

	# Readline replaces the text after an open quote, or else after the last word break,
	# such as : or =. $2 should be that text, but is not after `sudo`.
	[[ $line =~ $closed_quotes ]] && open=${BASH_REMATCH[3]}
	[[ -z ${open-} ]] || start=${#BASH_REMATCH[0]}
	_rumor_split "${line:0:start}"
	[[ $is_literal == true && ${quote#\$} == "${open-}" ]] || return 0
	kept=${words[-1]}

	for candidate in "${candidates[@]%%$'\t'*}"; do
		[[ $candidate != "$kept"* ]] || texts+=("${candidate:${#kept}}")
	done
	[[ ${#texts[@]} -eq 0 ]] || _rumor_offer "${texts[@]}"
}
complete -F _rumor rumor
