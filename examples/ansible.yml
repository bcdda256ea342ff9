# SPDX-License-Identifier: MIT
# Installs, upgrades, downgrades and configures rumord on the Debian hosts of the group "rumord".
# Copy this file to a directory with the package, as rumord.deb, and with the rumord.key and
# rumord.conf of "Provision many hosts" in docs/install.md. Open port 7117 between the hosts, and run:
#
#     ansible-playbook -i inventory ansible.yml -e rumord_bootstrap=true    # once, for a new cluster
#     ansible-playbook -i inventory ansible.yml                             # from then on
#
# Only that option starts a cluster, since hosts that have lost their disks look like new ones. It is
# refused with --limit, and if a host is unreachable or in a cluster already.
#
# Hosts without a peer start first, and together. The members follow one at a time. The run stops at
# the first failure: fix the cause and repeat it. If a host needs over two minutes to sync, add
# `-e rumord_retries=100`.
#
# A run succeeds only if all hosts of the group are live members of one cluster, and reach each other.
# That holds with --limit too.
# If a host is lost, run `rumor forget`, and rebuild it or remove it from the inventory.
#
# To change the key, run the playbook after each step of "Changing the key" in rumord(8). Members
# outside the inventory, such as VMs of cloud-config.yaml, need those steps too. Before a change of
# version, read docs/upgrade.md; rumor-web and rumor-consul are not upgraded here. For a cluster
# that is already running, see "Move an invited cluster to Ansible" in docs/install.md.
#
# Scripts are passed as stdin, so that a failure shows only their message, under "stderr".

- name: Start the hosts that are not in a cluster
  hosts: "{{ groups.rumord | default(undef('the inventory has no hosts in the group rumord'), true) }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    # This overrides the inventory, where the option would outlast the first run.
    rumord_bootstrap: false
  tasks:
    - name: Check each host before anything changes
      ansible.builtin.command:
        cmd: sh
        stdin: |
          stop() { echo "$*" >&2; exit 1; }
          setting() { rumord --print-config $2 2>/dev/null | cut -f 1 | sed -n "s/^$1=//p"; }

          [ ! -e /usr/local/sbin/rumord ] || stop "/usr/local/sbin/rumord would hide the package;" \
            "install the package, then run: sudo /usr/local/sbin/rumord-install --uninstall"

          # The names under the new configuration. If no installed rumord can read it, the cluster's
          # is unknown, and so is the node's if conf.d may set it.
          new=$(mktemp -d) && trap 'rm -r "$new"' EXIT || exit
          printf '%s\n' {{ lookup('file', 'rumord.conf') | quote }} >"$new/rumord.conf"
          ln -s /etc/rumord/conf.d "$new"
          cluster=$(setting cluster.name "--config $new/rumord.conf")
          name=$(setting node.name "--config $new/rumord.conf")
          [ -z "$cluster" ] && [ -n "$(ls "$new/conf.d/")" ] || name=${name:-$(uname -n)}

          member=false status=null
          if systemctl --quiet is-active rumord; then
            status=$(rumor call cluster.status) || exit
            # Hosts that wait for a cluster list each other too.
            if rumor call server.info | grep -q '"initialized":true'; then
              [ "$(rumor members --state alive,suspect --names | wc -l)" -lt 2 ] || member=true
            fi
          fi
          # A member must keep its cluster name and one of its keys.
          if $member; then
            current=$(echo "$status" | grep -oP '"cluster":"\K[^"]+')
            [ "${cluster:-$current}" = "$current" ] ||
              stop "this host is in the cluster $current, not $cluster; correct rumord.conf"
            key=$(setting security.key_file)
            [ -e "${key:=/run/credentials/rumord.service/rumord.key}" ] ||
              key=$(setting storage.path)/key
            # For each of its keys, from the oldest to the newest. One without a number has 1.
            keys=$(sed -E 's,(#|// ).*,,; s,^\s*{{ key_pattern }},1 &,' "$key" | sort -n)
            fates=$(echo "$keys" | grep -oE '{{ key_pattern }}' | while read -r one; do
              printf %s "$one" | sha256sum | grep -qE '{{ key_hashes | join("|") or "none" }}' &&
                echo kept || echo dropped
            done)
            case $fates in
            *dropped*kept)
              ! lacking=$(rumor keys list --json | grep -oP '"lacking":\[\K[^]]+' | tr -d '"' | grep .) ||
                stop "rumord.key would cut off $lacking; keep the old key until all have the new one." \
                  "If a member is gone or was rebuilt, run here: sudo rumor forget NAME" ;;
            *kept*) ;;
            *) stop "rumord.key would cut this host off its cluster; keep the keys of $key in it" ;;
            esac
          fi
          printf '{"name": "%s", "member": %s, "status": %s}' "$name" $member "$status"
      vars:
        key_pattern: "[A-Za-z0-9+/]{43}="
        key_lines: "{{ lookup('file', 'rumord.key') | regex_replace('(#|// ).*', '') }}"
        key_hashes: "{{ key_lines | regex_findall(key_pattern) | map('hash', 'sha256') }}"
      # This also reaches the hosts that --limit excludes.
      run_once: true
      loop: "{{ groups.rumord }}"
      delegate_to: "{{ item }}"
      register: checks
      check_mode: false
      changed_when: false

    - name: Collect the results
      ansible.builtin.set_fact:
        found: "{{ dict(groups.rumord | zip(checks.results | map(attribute='stdout') | map('from_json'))) }}"
      run_once: true

    - name: Check that the names are unique
      ansible.builtin.fail:
        msg: >-
          {{ namesakes | join(' and ') }} have the same node name, {{ node_name }}; change the host
          name, or set node.name in /etc/rumord/conf.d/name.conf, and restart any daemon that you rename
      vars:
        node_name: "{{ found[inventory_hostname].name }}"
        namesakes: "{{ found | dict2items | selectattr('value.name', '==', node_name) | map(attribute='key') }}"
      when: node_name != '' and namesakes | length > 1

    - when: not found[inventory_hostname].member
      block: &deploy
        - name: Create the directories
          ansible.builtin.file: {path: "{{ item.path }}", mode: "{{ item.mode }}", state: directory}
          loop:
            - {path: /etc/credstore, mode: "700"}
            # If this exists, the package does not start the daemon before it has its files.
            - {path: /run/rumord, mode: "755"}

        - name: Copy the package
          ansible.builtin.copy: {src: rumord.deb, dest: /var/cache/rumord.deb, mode: "644"}

        # The apt module needs python3-apt, and ignores a rebuilt package of the same version.
        - name: Install the package
          ansible.builtin.command:
            cmd: sh
            stdin: |
              deb=/var/cache/rumord.deb
              is_installed() {
                [ "$(dpkg-query -Wf '${db:Status-Status} ${Version}' rumord)" = \
                  "installed $(dpkg-deb --field $deb Version)" ] || return
                for part in md5sums postinst prerm postrm; do
                  [ "$(dpkg-query --control-show rumord $part)" = "$(dpkg-deb --info $deb $part)" ] || return
                done
              } 2>/dev/null
              install() {
                apt-get -y install --reinstall --allow-downgrades --no-remove \
                  -o DPkg::Lock::Timeout=300 $deb </dev/null
              }
              # Only missing libraries need current lists, and not those of every source.
              is_installed || install || { apt-get update; install; }
          environment: {DEBIAN_FRONTEND: noninteractive, LC_ALL: C}
          register: apt
          # apt waits for the lock of dpkg, but not for those of its lists and downloads.
          until: apt is success or apt.stderr is not search('Could not get lock \S*/apt/')
          retries: 60
          delay: 5
          changed_when: "'Setting up' in apt.stdout"

        - name: Validate and install rumord.conf
          ansible.builtin.copy:
            src: rumord.conf
            dest: /etc/rumord/rumord.conf
            mode: "644"
            validate: rumord --check --config %s
          register: conf

        - name: Validate and install rumord.key
          ansible.builtin.copy:
            src: rumord.key
            dest: /etc/credstore/rumord.key
            owner: root
            mode: "600"
            validate: rumord --check --config /dev/null --state-dir none --set security.key_file=%s
          register: key
          diff: false

        # A handler would miss the files that an interrupted run has installed.
        - name: Find the files that are newer than the daemon
          ansible.builtin.shell: >-
            started=$(systemctl show --timestamp=us+utc -P ExecMainStartTimestamp rumord) &&
            find -L /usr/sbin/rumord /etc/credstore/rumord.key /etc/rumord /etc/rumord/rumord.conf
            $(ls -d /etc/rumord/conf.d /etc/rumord/conf.d/*.conf 2>/dev/null)
            -maxdepth 0 -newerct "${started:-@0}"
          register: newer
          changed_when: false

        # This also covers conf.d, the permissions, and settings that an older version lacks.
        - name: Check that the daemon can start, and will use rumord.key
          ansible.builtin.command:
            cmd: sh
            stdin: |
              rumord --check || exit
              if rumord --print-config | grep -P '^security.key_file=\S' >&2; then
                echo "with this setting, rumord.key would be ignored; remove it" >&2
                exit 1
              fi
          changed_when: false

        - name: Start or restart the daemon
          ansible.builtin.systemd:
            name: rumord
            enabled: true
            state: "{{ 'restarted' if newer.stdout or conf.changed or key.changed else 'started' }}"
          when: not ansible_check_mode

        - name: Check that the daemon has got rumord.key
          ansible.builtin.shell: >-
            cmp -s /etc/credstore/rumord.key /run/credentials/rumord.service/rumord.key ||
            ! echo "the unit does not load /etc/credstore/rumord.key; see systemctl cat rumord" >&2
          changed_when: false
          when: not ansible_check_mode

        - name: Read the node ID
          ansible.builtin.command: rumor call cluster.status
          register: started
          changed_when: false

    - when: rumord_bootstrap | bool and not ansible_check_mode
      block:
        - name: Note whether the host waits for a cluster
          ansible.builtin.set_fact:
            waits: "{{ not found[inventory_hostname].member and not (started.stdout | from_json).initialized }}"

        - name: Check that all hosts wait for a cluster
          ansible.builtin.fail:
            msg: >-
              {% if missing %}a bootstrap needs all hosts, but this run lacks {{ missing | join(', ') }}
              {%- else %}a host is in a cluster already; repeat the run without rumord_bootstrap{% endif %}
          vars:
            missing: "{{ groups.rumord | difference(ansible_play_hosts) }}"
          when: missing or false in groups.rumord | map('extract', hostvars, 'waits')

        - name: Bootstrap the cluster on the first host
          ansible.builtin.command: rumor bootstrap
          when: inventory_hostname == groups.rumord[0]

    - when: not found[inventory_hostname].member
      block:
        - &wait
          name: Wait until the host is synced, and all hosts and voters are present
          ansible.builtin.command:
            cmd: python3
            stdin: |
              import json, os, subprocess, sys
              def rumor(command):
                  return [json.loads(line) for line in os.popen("rumor " + command)] or sys.exit(1)

              node_ids = {
              {% for host in found | default([]) %}
              {% set status = hostvars[host].started.stdout | default('null') | from_json or found[host].status %}
                  "{{ host }}": "{{ status.node.id | default('') }}",
              {% endfor %}
              }
              failed = os.system("rumor wait --synced --members {{ groups.rumord | length }} --timeout 5s")
              alive = {member["id"]: member["name"] for member in rumor("members --state alive --json")}
              status = rumor("call cluster.status")[0]
              quorum = status["quorum"]
              problems = []
              for host, node_id in node_ids.items():
                  if node_id not in alive:
                      problems.append(f"{host} is not a live member of this host's cluster")
                  elif list(alive.values()).count(alive[node_id]) > 1:
                      problems.append(f"{host} shares the node name {alive[node_id]} with another member")
                  # A comparison needs TCP, which the daemon may not have missed yet.
                  elif not problems and subprocess.call(["rumor", "diff", node_id], stdout=subprocess.DEVNULL) == 3:
                      problems.append(f"{host} cannot be reached by TCP")
              if not status["initialized"]:
                  problems.append("only if the cluster is new, repeat the run with -e rumord_bootstrap=true")
              elif not quorum["available"]:
                  problems.append("no quorum: " + quorum.get("message", "see rumor status"))
              for voter in quorum["voters"]:
                  if voter["state"] != "present":
                      problems.append(f"the voter {voter['name']} is {voter['state']}")
                  elif "impairment" in voter:
                      problems.append(f"the voter {voter['name']} is impaired: {voter['impairment']}")
              if failed or problems:
                  causes = [reason["message"] for reason in status["verdict"]["reasons"] if reason["problem"]]
                  sys.exit("\n".join(problems + causes))
          register: present
          until: present is success
          retries: "{{ rumord_retries | default(20) }}"
          delay: 1
          changed_when: false
          when: not ansible_check_mode

- name: Update one host at a time
  hosts: rumord
  become: true
  gather_facts: false
  any_errors_fatal: true
  serial: 1
  tasks:
    - *wait
    - block: *deploy
    - *wait
