# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: MIT
# Registered web servers, and the requests that the load balancers in $balancers pass to them.
# Sourced after lib.sh. The output of tests/hosts/http-load belongs in $work/responses.

# add_backend HOST PORT: a server that responds with HOST:PORT, and exits at once on SIGTERM
add_backend()
{
	cat >"$(root_of "$1")/etc/backend-$2.conf" <<-END
		daemon off; master_process off; pid /run/backend-$2.pid; events {}
		http { access_log off; server { listen $2; return 200 $1:$2; } }
	END
	cat >"$(root_of "$1")/etc/systemd/system/backend@.service" <<-END
		[Unit]
		After=rumord.service
		[Service]
		ExecStart=rumor service register web --port %i --drain $(scaled 3)s --interval 200ms \\
			--check 'socat /dev/null TCP:127.0.0.1:%i' -- nginx -c /etc/backend-%i.conf
		KillMode=mixed
		[Install]
		WantedBy=multi-user.target
	END
	in_host "$1" systemctl --quiet enable --now "backend@$2"
}

# reach BACKENDS: whether all load balancers use exactly these. The load shares their round
# robin, so one attempt can miss a backend: call it with wait_until.
reach()
{
	local balancer
	for balancer in $balancers; do
		[ "$(for _ in {1..12}; do
			curl -s --noproxy '*' "http://$balancer/" && echo
		done | sort -u | paste -sd ' ')" = "$1" ] || return
	done
}

response_count()
{
	wc -l <"$work/responses"
}

has_responses()
{
	[ "$(response_count)" -ge "$1" ]
}

# used_after COUNT BALANCER: the backends that have served the load after its first COUNT responses
used_after()
{
	awk -v first="$1" -v last="$(response_count)" -v balancer="$2" \
		'NR > first && NR <= last && $1 == balancer { print $3 }' "$work/responses" |
		sort -u | paste -sd ' '
}
