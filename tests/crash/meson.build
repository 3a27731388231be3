# SPDX-License-Identifier: LGPL-2.1-or-later
# The engine between hooks: see hooks.c and README.md. Linked whole, so that no call of it is missed.
crash_sources = files(
  'engine-driver.c', 'hooks.c', 'image.c', 'plan.c', 'promise.c', 'store.c', 'sweep.c', 'world.c')
crash_args = []
foreach name : [
    'write', 'pwrite64', 'fsync', 'fdatasync', 'syncfs', 'open64', 'openat64', 'mkostemp64', 'ftruncate64', 'fallocate64',
    'rename', 'renameat', 'renameat2', 'link', 'linkat', 'unlink', 'unlinkat', 'rmdir', 'mkdir', 'mkdirat',
    'symlink', 'symlinkat', 'chmod', 'fchmod', 'fchmodat', 'chown', 'lchown', 'fchown', 'fchownat', 'utimensat', 'futimens',
    'setxattr', 'removexattr', 'sendfile64',
    'malloc', 'calloc', 'realloc', 'reallocarray', 'strdup', 'strndup', 'realpath', 'fopen64', 'opendir', 'fdopendir',
    'vasprintf', 'EVP_MD_CTX_new']
  crash_args += '-Wl,--wrap=' + name
endforeach

executable('engine-driver', crash_sources,
  include_directories : src_inc,
  link_args : crash_args,
  dependencies : txn,
  build_by_default : false)

# The same with AddressSanitizer, which must see the engine's own code.
executable('engine-driver-asan', crash_sources, txn_sources, basic_sources,
  include_directories : src_inc,
  c_args : ['-fsanitize=address,undefined', '-fno-sanitize-recover=all', '-fno-omit-frame-pointer'],
  link_args : crash_args + ['-fsanitize=address,undefined'],
  dependencies : [libsystemd, libcrypto, jansson, inih],
  build_by_default : false)
