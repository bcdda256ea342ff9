# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Followers, pushers and a service for the tests of rumor release. Sourced after lib.sh.
# shellcheck disable=SC2034,SC2154 # variables of lib.sh and of the tests

declare -A pid

cd "$work" || exit 1
umask 022
unset SSH_AUTH_SOCK SUDO_USER
name=app

# The service: `service STAGE DIRECTORY` logs the stage with the text of the file conf. It
# fails if that text is bad-STAGE or the file DIRECTORY.no-STAGE exists, and blocks while
# DIRECTORY.hold-STAGE does.
cat >service <<'EOF'
#!/bin/sh
text=
[ ! -e "$2/conf" ] || read -r text <"$2/conf"
while [ -e "$2.hold-$1" ]; do
	: >"$2.held"
	sleep 0.02
done
echo "$text" >>"$2.$1"
[ "$text" != "bad-$1" ] && [ ! -e "$2.no-$1" ] && exit
printf 'line 3: \033[2Jnonsense\n' >&2
exit 3
EOF
chmod +x service

# follow DIRECTORY [OPTION...]: on the host that is the first letter of the directory
follow()
{
	local directory=$1
	shift
	RUMOR_SOCKET=$work/${directory::1}.sock "$RUMOR" release follow "$name" "$directory" \
		--check "./service check $directory" --health "./service health $directory" \
		--settle 1ms "$@" -- ./service reload "$directory" 2>>"$directory.log" &
	pid[$directory]=$!
}

# release HOST SUBCOMMAND [ARGUMENT...]: leaves its exit status in $code and its output in out
release()
{
	code=0
	on "$1" --timeout "$(scaled 20)s" release "$2" "$name" "${@:3}" >out 2>&1 || code=$?
	diag "$(echo "release ${*:2} on $1: $code" && cat out)"
}

# push TEXT [OPTION...]
push()
{
	echo "$1" >src/conf
	release a push src -m "$@"
}

# begin_push TEXT [OPTION...]: in the background
begin_push()
{
	echo "$1" >src/conf
	: >pushed
	RUMOR_SOCKET=$work/a.sock "$RUMOR" --timeout "$(scaled 20)s" release push "$name" src -m "$@" \
		>>pushed 2>&1 &
	pid[pusher]=$!
}

# end_push: leaves its exit status in $code
end_push()
{
	wait_until 60 ended pusher || kill -9 "${pid[pusher]}"
	code=0
	wait "${pid[pusher]}" 2>/dev/null || code=$?
	unset "pid[pusher]"
	diag "$(echo "push: $code" && cat pushed)"
}

# pause_push TEXT [OPTION...]: leaves a rollout in which only host a is admitted
pause_push()
{
	begin_push "$@" --batch 1 --pause 1h
	wait_until 20 grep -q pausing pushed
	kill "${pid[pusher]}"
	end_push
}

# texts DIRECTORY...
texts()
{
	local directory text all=
	for directory; do
		text=-
		[ ! -e "$directory/conf" ] || read -r text <"$directory/conf"
		all+=" $text"
	done
	echo "${all# }"
}

has_texts()
{
	[ "$(texts "${@:2}")" = "$1" ]
}

# has_states STATES: of all followers, as host a sees them
has_states()
{
	[ "$(on a release status "$name" 2>/dev/null |
		awk '/^[abc] / { printf "%s%s", blank, $2; blank = " " }')" = "$1" ]
}

await_states()
{
	wait_until 20 has_states "$1" ||
		fail "the followers become $1" "$(on a release status "$name" 2>&1)"
}

says()
{
	grep -qF -- "$1" "${2:-out}"
}

hash_of()
{
	on a release log "$name" | awk -v text="$1" '$5 == text { print $1; exit }'
}

bundle_count()
{
	on a list --keys "release/$name/" | grep -cE "^release/$name/[0-9a-f]{64}$"
}

has_quorum()
{
	on a status | grep -q 'yes, voters present 3'
}
