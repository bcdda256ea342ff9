# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# What a release says about its own interface, in its --help, rpc.describe and manual pages:
# probes derived from that, and the parts of it that no written probe uses. Sourced.
# shellcheck disable=SC2154 # $compat, $prefix and $work come from lib.sh

# is_removed KIND NAME: whether the file "removed" lists it
is_removed()
{
	grep -qxF -e "$1 $2" "$compat/removed"
}

# commands RELEASE [COMMAND]: those that the help of rumor, or of that command, lists
commands()
{
	"$(program "$1" rumor)" "${@:2}" --help | sed '/^Examples\?:/,/^$/d; /^Options:/,$d' |
		awk '/^  [a-z]/ { print $1 }'
}

# invocations RELEASE: each program of the release, and each of its commands and subcommands
invocations()
{
	local name
	printf '%s\n' rumord rumor-consul rumor-web rumor
	commands "$1" | grep . | while read -r name; do
		echo "rumor $name"
		commands "$1" "$name" | sed "s/^/rumor $name /"
	done
	"$(program "$1" rumor-sim)" --help | awk -F : '/^rumor-sim / { print $1 }'
}

# options RELEASE PROGRAM [COMMAND...]: "LONG SHORT [ARGUMENT]" of each, with "-" for no SHORT
options()
{
	local path
	path=$(program "$1" "$2")
	if [ "$2" = rumor-sim ]; then
		"$path" --help | sed -n "/^rumor-sim $3:/,/^\$/p"
	else
		"$path" "${@:3}" --help
	fi | sed -nE 's/^ +((-.), )?(--[a-z-]+)( [A-Z]+)?.*/\3 -\2\4/p' | sed 's/ --/ -/'
}

# option_probes RELEASE PROGRAM [COMMAND...]: it accepts each option, in each spelling
option_probes()
{
	echo "2 - ${*:2} --no-such-option --help"
	options "$@" | while read -r long rest; do
		is_removed option "${*:2} $long" || echo "$long $rest"
	done | awk -v command="${*:2}" '
		function step(words) { print "0 - " command " " words " --help" }
		{ argument = $3 == "" ? "" : " 1s"; step($1 argument) }
		$2 != "-" { step($2 argument) }
		$3 != "" { step($1 "=1s") }
		END { exit NR == 0 }'
}

# settings RELEASE: KEY=VALUE for the default and both ends of the range of each key
settings()
{
	awk '
		/^\.It Cm [a-z]+\./ {
			key = $3
			getline
			gsub(/,|\.$/, "")
			if ($1 != "Default:" || (NF != 2 && NF != 6))
				exit 1
			print key "=" ($2 == "empty" ? "" : $2)
			if (NF == 6)
				print key "=" $4 "\n" key "=" $6
		}
		END { if (key == "") exit 1 }' "${prefix[$1]}/share/man/man5/rumord.conf.5"
}

# setting_probes RELEASE: each of these is accepted, and read as the same value
setting_probes()
{
	local one arguments
	settings "$1" | while read -r one; do
		! is_removed setting "${one%%=*}" || continue
		# Other keys make room for the ends of these ranges.
		case $one in
		failure.probe_interval=*) arguments="failure.probe_timeout{,_min}=1ms" ;;
		failure.probe_timeout=*)
			arguments="failure.probe_{interval=10min,timeout_min=1ms}" ;;
		failure.probe_timeout_min=*) arguments="failure.probe_{interval,timeout}=10min" ;;
		control.line_size_max=4KiB) # plus the smallest value in base64
			one=control.line_size_max=4184 arguments=limits.value_size_max=64 ;;
		*) arguments= ;;
		esac
		arguments="-c /dev/null ${arguments:+--set=$arguments }--set '$one'"
		echo "0 text setting ${one%%=*} $arguments"
	done
}

# derive RELEASE DIRECTORY: writes a probe file there for each program
derive()
{
	local name command subcommand
	mkdir "$2"
	invocations "$1" | while read -r name command subcommand; do
		[ "$name" != rumor-sim ] || continue
		[ -e "$2/$name.probes" ] || echo "[each option in --help]" >"$2/$name.probes"
		option_probes "$1" "$name" ${command:+"$command"} ${subcommand:+"$subcommand"} \
			>>"$2/$name.probes"
	done
	{
		echo "[each key in rumord.conf(5), at its default and the ends of its range]"
		setting_probes "$1"
	} >>"$2/rumord.probes"
}

# unused_options RELEASE TRACE: the commands and options that no probe has put to work
unused_options()
{
	local name command long short
	invocations "$1" | while read -r name command; do
		matches -aE "^\++ (spawn \w+ )?$name( -[^ ]+ [^ ]+)* ${command:+$command( |$)}" \
			"$2" | matches -av ' --help$' >"$work/uses"
		[ -s "$work/uses" ] || echo "$name $command"
		# shellcheck disable=SC2086 # a command and perhaps a subcommand
		options "$1" "$name" $command | while read -r long short _; do
			case $command:$long in
			*:--help | ?*:--socket | ?*:--timeout) continue ;;
			esac
			! is_removed option "$name $long" || continue
			! is_removed option "$name $command $long" || continue
			[ "$short" != - ] || short=$long
			grep -aqE -e " ($long|$short)( |=|$)" "$work/uses" ||
				echo "$name $command $long"
		done
	done
}

# unused_params DESCRIPTION REQUESTS: the methods and params that no probe has sent
unused_params()
{
	jq -nr --slurpfile description "$1" '
		[$description[0].methods[] | .name, "\(.name) \(.params.properties | keys[])"] -
		[inputs | .method, "\(.method) \(.params // {} | keys[])"] | .[]' "$2" | while read -r name; do
		is_removed param "$name" || echo "$name"
	done
}

# unseen_errors RELEASE DIRECTORY: the error reasons of rumor-control(7) that no probe has
# provoked there. The exceptions need a race, a wrong clock or a second user; "code" is
# the name of a field.
unseen_errors()
{
	local reason
	cat "$2"/*.facts >"$work/facts"
	sed -n '/^\.Ss Errors/,/^\.Sh/p' "${prefix[$1]}/share/man/man7/rumor-control.7" |
		awk '/^\.Va [a-z_]+ [:,]$/ { print $2 }' |
		grep -vxE 'busy|clock|code|denied|left|unknown' |
		while read -r reason; do
			grep -qxF ".error.data.reason = \"$reason\"" "$work/facts" || echo "$reason"
		done
}
