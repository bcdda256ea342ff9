# SPDX-License-Identifier: MIT
# Ansible for consul-clients.test, which sets write_port, read_port and token.
- hosts: localhost
  gather_facts: false
  module_defaults:
    community.general.consul_kv:
      {host: 127.0.0.1, port: "{{ write_port }}", token: "{{ token }}", key: ansible/color}
  vars:
    colors: >-
      {{ query('community.general.consul_kv', 'ansible/color', host='127.0.0.1', port=read_port) }}
  tasks:
    - name: present creates a key
      community.general.consul_kv: {value: blue}
      register: first
      failed_when: first is not changed or first.data.Value != 'blue'
    - name: a second run changes nothing
      community.general.consul_kv: {value: blue}
      register: result
      failed_when: result is changed or result.index != first.index
    - name: cas with the current index writes
      community.general.consul_kv: {value: green, cas: "{{ first.data.ModifyIndex }}"}
      register: result
      failed_when: result is not changed or result.data.Value != 'green'
    - name: cas with an old index does not
      community.general.consul_kv: {value: red, cas: "{{ first.data.ModifyIndex }}"}
      register: result
      failed_when: result is changed or result.data.Value != 'green'
    - name: the lookup reads the key on another node
      debug: {var: colors}
      until: colors == ['green']
      retries: 20
      delay: 1
    - name: absent deletes it
      community.general.consul_kv: {state: absent}
      register: result
      failed_when: result is not changed
    - name: the lookup then finds nothing
      debug: {var: colors}
      until: colors == []
      retries: 20
      delay: 1
