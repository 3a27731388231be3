# SPDX-License-Identifier: LGPL-2.1-or-later
# May use basic. No bus; the only network is libcurl's.
etcd_pb = custom_target('etcd-pb', input : 'etcd.proto', output : ['etcd.pb-c.c', 'etcd.pb-c.h'], command : protoc)

# Only what is generated is compiled without warnings.
etcd_pb_lib = static_library('etcd-pb', etcd_pb,
  c_args : '-w',
  include_directories : src_inc,
  dependencies : protobuf_c)

etcd_lib = static_library('etcd',
  'etcd-auth.c', 'etcd-client.c', 'etcd-endpoint.c', 'etcd-maintenance.c', 'etcd-members.c', 'etcd-peer.c',
  'etcd-log.c', 'etcd-mend.c', 'etcd-role.c', 'throwaway-etcd.c',
  'etcd-snapshot.c', 'grpc.c', 'grpc-error.c', 'grpc-frame.c', 'grpc-transport.c', 'snapshot-sink.c', etcd_pb[1],
  include_directories : src_inc,
  link_with : etcd_pb_lib,
  dependencies : [basic, libcurl, protobuf_c, libcrypto, libssl, dependency('threads')])

etcd = declare_dependency(
  link_with : etcd_lib,
  include_directories : src_inc,
  dependencies : [basic, libcurl, protobuf_c, libcrypto, libssl, dependency('threads')])
