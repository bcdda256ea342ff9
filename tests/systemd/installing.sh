# shellcheck shell=bash disable=SC2034
# SPDX-License-Identifier: MIT
# For the tests that install the archive and the package by the recipes of the guides. Sourced.
# shellcheck source=tests/systemd/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=tests/blocks.sh
. "$top/tests/blocks.sh"

installer='sudo rumord-*/sbin/rumord-install'

# guide HOST RECIPE: the administrator pastes it there
guide()
{
	pastes "$1" "$(marked_block "recipe: $2")"
}

# printed HOST: the output of the administrator's last commands
printed()
{
	cat "$work/$1/output"
}

# offer HOST FILE...: these replace the packages and archives in the administrator's home
offer()
{
	rm -rf "$(home_of "$1")"/rumor*
	bring "$@"
}

# relist DIRECTORY: makes an unpacked archive valid again after a change
relist()
{
	chmod -R a+rX "$1" && "$top/packaging/manifest" "$1"
}

# provision HOST SEEDS
provision()
{
	local etc
	etc=$(root_of "$1")/etc
	[ -e "$work/key" ] || head -c 32 /dev/urandom | base64 >"$work/key"
	install -D -m 600 "$work/key" "$etc/credstore/rumord.key"
	install -D -m 644 /dev/stdin "$etc/rumord/rumord.conf" <<<"cluster { join = { $2 } }"
}

# program HOST [UNIT]: its process, and what that runs
program()
{
	local process
	process=$(in_host "$1" systemctl show -P MainPID "${2:-rumord}")
	echo "$process $(in_host "$1" readlink "/proc/$process/exe" || echo none)"
}

# rumord_files HOST: those outside the data, the settings and the administrator's home
rumord_files()
{
	in_host "$1" find /usr /etc/systemd /run -xdev -ipath '*rumor*' ! -path '/run/systemd/*' | sort
}

# service_state HOST UNIT
service_state()
{
	echo "$(in_host "$1" systemctl is-enabled "$2" 2>/dev/null) $(in_host "$1" systemctl is-active "$2")"
}

# outcome COMMAND...: its output and exit status
outcome()
{
	"$@" 2>&1
	echo "status $?"
}
