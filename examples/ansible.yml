# SPDX-License-Identifier: MIT
# Installs, upgrades and configures rumord on the Debian hosts of the inventory group "rumord".
# Copy this file to a directory with the package, as rumord.deb, and with the rumord.key and
# rumord.conf of "Provision many hosts" in docs/install.md. Then run:
#
#     ansible-playbook -i inventory ansible.yml
#
# Hosts without a peer start first, and together, because a new cluster needs its seeds. The
# members follow one at a time. The run stops at the first failure: fix the cause and repeat it.
# Once the cluster runs, set cluster.bootstrap to never. If a host needs over two minutes to sync,
# add `-e rumord_retries=100`.
#
# Every host of the group must be up, even with --limit. If one is lost, remove it from the
# inventory and run `rumor forget --safe`. To change the key, run the playbook after each step of
# "Changing the key" in rumord(8); a host that gets an unrelated key is cut off, and stops the run.

- name: Start the hosts that are not in a cluster
  hosts: rumord
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: List the members that the host sees
      ansible.builtin.shell: >-
        if systemctl --quiet is-active rumord; then rumor members --state alive,suspect --names; fi
      register: members
      check_mode: false
      changed_when: false

    - when: members.stdout_lines | length < 2
      block: &deploy
        - name: Create the directories
          ansible.builtin.file: {path: "{{ item.path }}", mode: "{{ item.mode }}", state: directory}
          loop:
            - {path: /etc/credstore, mode: "700"}
            # If this exists, the package does not start the daemon as a cluster of one.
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
          no_log: true
          diff: false

        # A handler would miss the files that an interrupted run has installed.
        - name: Find the files that are newer than the daemon
          ansible.builtin.shell: >-
            started=$(systemctl show --timestamp=us+utc -P ExecMainStartTimestamp rumord) &&
            find /usr/sbin/rumord /etc/rumord/rumord.conf /etc/credstore/rumord.key
            -newerct "${started:-@0}"
          register: newer
          changed_when: false

        - name: Start or restart the daemon
          ansible.builtin.systemd:
            name: rumord
            enabled: true
            state: "{{ 'restarted' if newer.stdout or conf.changed or key.changed else 'started' }}"
          when: not ansible_check_mode

- name: Update one host at a time
  hosts: rumord
  become: true
  gather_facts: false
  any_errors_fatal: true
  serial: 1
  tasks:
    - &wait
      name: Wait until the host is synced, and all hosts and voters are present
      ansible.builtin.shell: >-
        rumor wait --synced --members {{ groups.rumord | length }} --timeout 5s &&
        rumor call cluster.status
      register: status
      vars:
        quorum: "{{ (status.stdout | from_json).quorum }}"
      until: status.rc == 0 and quorum.available and quorum.usable >= quorum.voters | length
      retries: "{{ rumord_retries | default(20) }}"
      delay: 1
      changed_when: false
      when: not ansible_check_mode

    - block: *deploy

    - *wait
