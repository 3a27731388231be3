# SPDX-License-Identifier: LGPL-2.1-or-later
---
- name: The home of the user as whom other hosts log in is known
  ansible.builtin.getent:
    database: passwd
    key: "{{ dhetcd_ssh_user }}"
  when: not ansible_check_mode

- name: The hosts on which jobs are started have a key
  ansible.builtin.command:
    cmd: >-
      ssh-keygen -q -t {{ dhetcd_key_type }} -N "" -C dhetcd@{{ inventory_hostname }}
      -f /etc/dhetcd/ssh/id_{{ dhetcd_key_type }}
    creates: /etc/dhetcd/ssh/id_{{ dhetcd_key_type }}
  when: inventory_hostname in dhetcd_job_hosts

- name: That key is read
  ansible.builtin.slurp:
    src: /etc/dhetcd/ssh/id_{{ dhetcd_key_type }}.pub
  register: dhetcd_key
  when: inventory_hostname in dhetcd_job_hosts and not ansible_check_mode

- name: Its folder is there
  ansible.builtin.file:
    path: "{{ getent_passwd[dhetcd_ssh_user][4] }}/.ssh"
    state: directory
    owner: "{{ dhetcd_ssh_user }}"
    mode: "0700"
  when: not ansible_check_mode

# A key of dhetcd opens D-Bus on the host, and nothing else: no shell, no forwarding.
- name: All hosts accept it
  ansible.builtin.lineinfile:
    path: "{{ getent_passwd[dhetcd_ssh_user][4] }}/.ssh/authorized_keys"
    line: 'restrict,command="systemd-stdio-bridge" {{ hostvars[item].dhetcd_key.content | b64decode | trim }}'
    owner: "{{ dhetcd_ssh_user }}"
    mode: "0600"
    create: true
  loop: "{{ dhetcd_job_hosts }}"
  when: not ansible_check_mode and hostvars[item].dhetcd_key.content is defined

# Keys that "dhetcd trust" has pinned stay. With --limit the other hosts' keys are not at hand.
- name: The hosts on which jobs are started know all host keys
  ansible.builtin.blockinfile:
    path: /etc/dhetcd/known_hosts
    block: "{{ lookup('ansible.builtin.template', 'known_hosts.j2') }}"
    create: true
    mode: "0644"
  when: inventory_hostname in dhetcd_job_hosts and ansible_limit is not defined
