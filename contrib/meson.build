# SPDX-License-Identifier: LGPL-2.1-or-later
share = prefix / get_option('datadir')

install_data('catalog/dhetcd.catalog', install_dir : prefix / 'lib/systemd/catalog')
install_data('completion/dhetcd', install_dir : share / 'bash-completion/completions')
install_data('completion/dhetcd.fish', install_dir : share / 'fish/vendor_completions.d')
install_data('completion/_dhetcd', install_dir : share / 'zsh/site-functions')
install_data('tmpfiles.conf', rename : 'dhetcd.conf', install_dir : prefix / 'lib/tmpfiles.d')
install_data('sysusers.conf', rename : 'dhetcd.conf', install_dir : prefix / 'lib/sysusers.d')
install_data('dhetcd.conf', install_dir : get_option('sysconfdir') / 'dhetcd')
install_data('needrestart.conf', rename : 'dhetcd.conf', install_dir : get_option('sysconfdir') / 'needrestart/conf.d')
# Asked by both packages before they are removed.
install_data('packaging/prepare-removal', install_dir : libexec, install_mode : 'rwxr-xr-x')

install_data('prometheus/dhetcd.rules.yml', install_dir : share / 'dhetcd/prometheus')

# Units that administrators have copied name the script by this path.
install_data('notify/dhetcd-notify', install_dir : share / 'dhetcd/notify', install_mode : 'rwxr-xr-x')
configure_file(input : 'notify/dhetcd-notify@.service.in', output : 'dhetcd-notify@.service',
  configuration : { 'SHARE' : share }, install_dir : share / 'dhetcd/notify')

# These two are installed next to the guides, so their links lose the directory. HACKING.md is not installed.
foreach page : ['README.md', 'NEWS.md']
  custom_target(page, input : '..' / page, output : page, capture : true,
    command : ['sed', '-e', 's|](contrib/docs/|](|g', '-e', 's|[[]HACKING.md](HACKING.md)|`HACKING.md`|g', '@INPUT@'],
    install : true, install_dir : share / 'doc/dhetcd')
endforeach

# The man pages cite the manual by these paths.
install_data(
  'docs/adding-nodes.md',
  'docs/architecture.md',
  'docs/backup-and-restore.md',
  'docs/getting-started.md',
  'docs/glossary.md',
  'docs/guarantees.md',
  'docs/installation-host.md',
  'docs/installing.md',
  'docs/limits.md',
  'docs/maintenance.md',
  'docs/monitoring.md',
  'docs/performance.md',
  'docs/runbook.md',
  'docs/testing.md',
  'docs/upgrading.md',
  install_dir : share / 'doc/dhetcd')

# Page: the scdoc source, whose titles cannot hold an '@'.
man_pages = {
  'dhetcd.1' : 'dhetcd.1.scd',
  'dhetcd-setup.1' : 'dhetcd-setup.1.scd',
  'dhetcd-doctor.1' : 'dhetcd-doctor.1.scd',
  'dhetcd-backup.1' : 'dhetcd-backup.1.scd',
  'dhetcd-monitor.8' : 'dhetcd-monitor.8.scd',
  'dhetcd-install.1' : 'dhetcd-install.1.scd',
  'dhetcd-rescue.1' : 'dhetcd-rescue.1.scd',
  'dhetcd-restore.1' : 'dhetcd-restore.1.scd',
  'dhetcd-json.5' : 'dhetcd-json.5.scd',
  'dhetcdd.8' : 'dhetcdd.8.scd',
  'dhetcd-add@.service.8' : 'dhetcd-add.service.8.scd',
  'dhetcd.conf.5' : 'dhetcd.conf.5.scd',
  'dhetcd-history.7' : 'dhetcd-history.7.scd',
  'dhetcd-journal.7' : 'dhetcd-journal.7.scd',
  'dhetcd-next-steps.7' : 'dhetcd-next-steps.7.scd',
  'dhetcd-site.7' : 'dhetcd-site.7.scd',
  'dhetcd-steps.7' : 'dhetcd-steps.7.scd',
  'org.dhetcd1.5' : 'org.dhetcd1.5.scd',
}
# Page: the awk script that inserts a table from another file, and that file.
man_tables = {
  'dhetcd-journal.7' : ['man/insert-events.awk', 'catalog/dhetcd.catalog'],
  'dhetcd-doctor.1' : ['man/insert-findings.awk', '../src/inspect/checks/table.c'],
}
# Names that units point to, too.
man_links = {
  'dhetcdd.service.8' : 'dhetcdd.8',
  'dhetcd-host.8' : 'dhetcdd.8',
  'dhetcd-recover.service.8' : 'dhetcdd.8',
  'dhetcd-recover.timer.8' : 'dhetcdd.8',
  'dhetcd-worker.8' : 'dhetcdd.8',
  'dhetcd.slice.8' : 'dhetcdd.8',
  'dhetcd-add@.timer.8' : 'dhetcd-add@.service.8',
  'dhetcd-scheduled@.service.8' : 'dhetcd-add@.service.8',
}

# As meson 0.56 can do it: it has neither "feed" nor install_symlink().
scdoc = find_program('scdoc', required : false)
if get_option('man')
  if not scdoc.found()
    error('The man pages need scdoc. Install it, or configure with -Dman=false.')
  endif
  man_dir = get_option('mandir') / 'man'
  shell = find_program('sh')
  foreach page, source : man_pages
    section = page.substring(-1)
    input = 'man' / source
    if page in man_tables
      input = custom_target(source,
        input : man_tables[page] + [input],
        output : source,
        command : [find_program('awk'), '-f', '@INPUT0@', '@INPUT1@', '@INPUT2@'],
        capture : true)
    endif
    custom_target(page,
      input : input,
      output : page,
      command : [shell, '-c', '"$0" <"$1"', scdoc, '@INPUT@'],
      capture : true,
      install : true,
      install_dir : prefix / man_dir + section)
  endforeach
  foreach link, page : man_links
    meson.add_install_script(shell, '-c', 'ln -sf "$0" "$MESON_INSTALL_DESTDIR_PREFIX/$1"', page,
      man_dir + link.substring(-1) / link)
  endforeach
endif
