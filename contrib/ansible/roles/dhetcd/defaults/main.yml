# SPDX-License-Identifier: LGPL-2.1-or-later
---
dhetcd_job_hosts: "{{ ansible_play_hosts_all }}"
dhetcd_address: "{{ ansible_default_ipv4.address | default(ansible_host) }}"
dhetcd_ssh_user: root
dhetcd_operators: ""
dhetcd_rpm_key: ""
dhetcd_settings: {}
dhetcd_key_type: "{{ 'ecdsa' if ansible_play_hosts_all | map('extract', hostvars)
  | map(attribute='ansible_fips', default=false) | select | list else 'ed25519' }}"
