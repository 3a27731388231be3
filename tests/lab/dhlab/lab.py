# SPDX-License-Identifier: LGPL-2.1-or-later
"""The lab as tests use it: `with Lab(name="x", hosts=3) as lab: …`."""

import concurrent.futures
import json
import re
import shutil
import sys
import time

from . import cgroup, clients, cluster, compile as compiler, deephaven, etcd, fingerprint, paths, preconditions, \
    provision, rootfs, script_owner, services, switches as sw, vendor_site, vm_disk
from .errors import LabError
from .host import Host
from .net import Network, address
from .run import wait_until
from .vm import VirtualHost
from .writer import Writer


class Lab:
    """hosts: dh1..dhN at 10.128.1.149 and up; the first `members` of them are the cluster. `thrifty` is for many
    labs on a few cores, and not for measuring: fsync() returns at once (no power cut here loses the page cache), each
    etcd has one thread, and passwords are cheap to check.
    `etcd_dir` is a folder with the etcd to run; `vm` names the hosts that are virtual machines.
    `site` makes the vendor's site, which has four hosts by default instead of three. With `installation_host`, the
    last host has the site's installer and no Deephaven, and the default is five hosts."""

    def __init__(self, name="lab", hosts=None, members=1, keys=3000, suite="trixie", switches=None,
                 dhetcd=True, meson_options=(), keep=False, replace=False, etcd_version=None, thrifty=False,
                 etcd_dir=None, vm=(), site=False, installation_host=False):
        if hosts is None:
            hosts = vendor_site.HOSTS + installation_host if site else 3
        if not 1 <= members <= hosts <= 100:
            raise LabError(f"cannot make {members} members of {hosts} hosts",
                           hint="lab up --hosts 3 --members 1")
        self.name, self.suite, self.count = name, suite, hosts
        self.etcd_version = etcd_version  # None: what the suite's own package has
        self.etcd_dir = etcd_dir
        self.thrifty = thrifty
        self.steady_seconds = deephaven.BRIEF_STEADY_SECONDS if thrifty else deephaven.STEADY_SECONDS
        self.dir = paths.lab_dir(name)
        self.members_at_start, self.keys = members, keys
        self.site, self.installation_host = site, installation_host
        self.switches = sw.checked({**(vendor_site.SWITCHES if site else {}), **(switches or {})})
        self.dhetcd, self.meson_options, self.keep = dhetcd, list(meson_options), keep
        self.replace = replace  # up() ends a lab of that name that an earlier run left
        self.net = Network(name)
        self.hosts = [Host(self, n, address(n)) for n in range(1, hosts + 1)]
        self.vm = sorted({self.host(host).name for host in vm})
        self.overlay, self.born, self.timings = "", 0.0, {}
        self.proven_logins = set()  # by check_clients()
        if site or installation_host:
            vendor_site.check(self)

    @classmethod
    def open(cls, name="lab"):
        """The lab of that name that is up."""
        try:
            facts = json.loads((paths.lab_dir(name) / "lab.json").read_text())
        except FileNotFoundError as e:
            raise LabError(f"no lab named '{name}' is up", hint=f"lab up --name {name}") from e
        lab = cls(name, facts["hosts"], facts["members"], facts["keys"], facts["suite"],
                  facts["switches"], facts["dhetcd"], vm=facts.get("vm", ()), site=facts.get("site", False),
                  installation_host=facts.get("installation_host", False))
        lab.use_machines()
        lab.overlay, lab.born, lab.timings = facts["overlay"], facts["born"], facts["timings"]
        return lab

    # -- life -------------------------------------------------------------------------------
    def up(self):
        preconditions.check()
        if self.etcd_dir:
            etcd.programs_in(self.etcd_dir)
        if self.vm:
            vm_disk.check(self.suite)
            vm_disk.root()
        base = rootfs.base(self.suite)
        if self.dhetcd:
            compiler.build(self.suite, self.meson_options)
        with self.lock():
            if (self.dir / "lab.json").exists() and not self.replace:
                raise LabError(f"a lab named '{self.name}' is up already",
                               hint=f"lab down --name {self.name}")
            self.clear()
            try:
                self.create(base)
            except BaseException:
                if not self.keep:
                    self.save_logs("up")
                    self.clear()
                raise
        return self

    def create(self, base):
        self.born = time.time()
        paths.mkdir_apart(self.dir)
        self.dir.chmod(0o711)  # hosts' users see it as the root of their own tree
        layers = [self.dir / "common"]
        if self.dhetcd:
            compiler.copy(self.dir / "install", self.suite, self.meson_options)
            layers.append(self.dir / "install")
        if self.etcd_dir:
            layers.append(etcd.own_layer(self.etcd_dir, self.dir / "etcd"))
        elif self.etcd_version:
            layers.append(etcd.layer(self.etcd_version))
        self.overlay = "lowerdir=" + ":".join(str(x) for x in [*layers, base]) + (",volatile" if self.thrifty else "")
        provision.common(self)
        for host in self.hosts:
            provision.host(self, host)
        self.mark("prepared")
        self.net.up()
        for host in self.hosts:
            host.start()
        self.all(lambda h: h.wait_booted())
        self.mark("booted")
        if self.etcd_dir:
            etcd.check_runs(self.hosts[0], self.etcd_dir)
        cluster.create(self, self.members_at_start, self.keys)
        if self.dhetcd:
            self.all(lambda h: h.skip_exchange() if self.has_dhetcd(h) else None)
        self.mark("cluster")
        if self.site:
            vendor_site.build(self)
            self.mark("site")
        if self.switches["script_owner"] != "root":
            self.all(lambda h: script_owner.apply(h, self.switches["script_owner"]))
        if self.switches["monit"] == "unit":
            self.all(lambda h: deephaven.start(self, h) if self.has_deephaven(h) else None)
            self.wait_processes()
            self.mark("processes")
        if self.vm:
            self.move_to_machines()
        facts = {"hosts": self.count, "members": self.members_at_start, "keys": self.keys,
                 "suite": self.suite, "switches": self.switches, "dhetcd": self.dhetcd, "vm": self.vm,
                 "site": self.site, "installation_host": self.installation_host, "overlay": self.overlay,
                 "born": self.born, "timings": self.timings}
        paths.write(self.dir / "lab.json", json.dumps(facts, indent=2) + "\n")

    def has_deephaven(self, host: Host) -> bool:
        return not (self.installation_host and host.number == self.count)

    def installer_host(self) -> Host:
        """The host that has the site's installer."""
        return self.hosts[-1 if self.installation_host else 0]

    def has_dhetcd(self, host: Host) -> bool:
        return self.dhetcd and not vendor_site.is_merge_node(host)

    def overlay_of(self, host: Host) -> str:
        """The mount options of a host's root file system."""
        return self.overlay if self.has_dhetcd(host) else self.overlay.replace(f":{self.dir / 'install'}:", ":")

    def use_machines(self) -> None:
        self.hosts = [VirtualHost(self, h.number, h.address) if h.name in self.vm else h for h in self.hosts]

    def move_to_machines(self) -> None:
        """The cluster is made in containers, which is much faster. Then virtual machines take their places."""
        for name in self.vm:
            vm_disk.make(self.host(name))
        self.mark("disks")
        self.use_machines()
        for name in self.vm:
            self.host(name).start()
        self.net.exec(["ip", "neighbour", "flush", "all"])
        self.all(lambda h: h.wait_booted() if h.name in self.vm else h.exec(["ip", "neighbour", "flush", "all"]))
        self.mark("machines")

    def mark(self, what):
        self.timings[what] = round(time.time() - self.born, 2)

    def down(self):
        """Ends everything and leaves nothing, also of a lab that never came up."""
        with self.lock(remove=True):
            self.clear()

    def clear(self):
        Writer(self).kill()
        cgroup.kill(cgroup.of(self.name))
        self.net.down()
        if self.dir.exists():
            shutil.rmtree(self.dir)

    def lock(self, remove=False):
        return paths.lock(paths.state() / f".{self.name}.lock", 120, f"the lab '{self.name}'",
                          remove)

    def save_logs(self, of=""):
        """The consoles and journals of a lab that is torn down after a failure, or of one of several failures."""
        kept = paths.state() / f"{self.name}.failed" / re.sub(r"[^\w.@-]+", "-", of)
        shutil.rmtree(kept, ignore_errors=True)
        for host in self.hosts:
            console, journal = host.dir / "console.log", host.upper / "var/log/journal"
            (kept / host.name).mkdir(parents=True, exist_ok=True)
            if console.exists():
                shutil.copy2(console, kept / host.name)
            if journal.exists():
                shutil.copytree(journal, kept / host.name / "journal", dirs_exist_ok=True)
        print(f"lab '{self.name}' failed: consoles and journals are kept in {kept}\n"
              f"  next: journalctl -D {kept}/dh1/journal", file=sys.stderr)

    def __enter__(self):
        return self.up()

    def __exit__(self, kind, value, trace):
        if kind and self.keep:
            print(f"lab '{self.name}' is left up: lab status --name {self.name}", file=sys.stderr)
            return
        if kind:
            self.save_logs()
        self.down()

    # -- hosts ------------------------------------------------------------------------------
    def host(self, name):
        """A host by name ('dh2'), number (2) or address."""
        for host in self.hosts:
            if name in (host.name, host.number, host.address):
                return host
        raise LabError(f"no host named '{name}' in the lab '{self.name}': use "
                       + ", ".join(h.name for h in self.hosts))

    def all(self, work):
        """work(host) for all hosts at once; the results in order."""
        with concurrent.futures.ThreadPoolExecutor(len(self.hosts)) as pool:
            return list(pool.map(work, self.hosts))

    def exec(self, host, argv, check=True, timeout=60, **kwargs):
        return self.host(host).exec(argv, check=check, timeout=timeout, **kwargs)

    def read(self, host, path):
        return self.host(host).read(path)

    def write(self, host, path, text, mode=0o644):
        self.host(host).write(path, text, mode)

    def cut_power(self, host):
        self.host(host).cut_power()

    def boot(self, host, wait=True):
        at = self.host(host)
        at.start()
        if wait:
            at.wait_booted()
        self.plug(at)

    def journal(self, host, *args, timeout=60):
        return self.exec(host, ["journalctl", "--no-pager", *args], timeout=timeout).stdout

    def fingerprint(self, host):
        return fingerprint.take(self.host(host))

    # -- network ----------------------------------------------------------------------------
    def cuts(self):
        path = self.dir / "cuts.json"
        return json.loads(path.read_text()) if path.exists() else {"links": [], "pairs": []}

    def save_cuts(self, cuts):
        paths.write(self.dir / "cuts.json", json.dumps(cuts))

    def cut_link(self, host, other=None):
        """Takes a host off the network, or drops only what it and the other exchange."""
        at, cuts = self.host(host), self.cuts()
        if other is None:
            cuts["links"] = sorted({*cuts["links"], at.name})
            self.net.link(at.name, "down")
        else:
            pair = sorted([at.address, self.host(other).address])
            if pair not in cuts["pairs"]:
                cuts["pairs"].append(pair)
            self.net.drop_between(cuts["pairs"])
        self.save_cuts(cuts)

    def fix_link(self, host, other=None):
        """Undoes every cut of a host, or only the one to the other."""
        at, cuts = self.host(host), self.cuts()
        gone = self.host(other).address if other is not None else None
        cuts["pairs"] = [p for p in cuts["pairs"]
                         if at.address not in p or gone and gone not in p]
        if other is None and at.name in cuts["links"]:
            cuts["links"].remove(at.name)
        self.net.drop_between(cuts["pairs"])
        if other is None and at.init_pid():
            self.net.link(at.name, "up")
        self.save_cuts(cuts)

    def break_connections(self, host):
        """As a long cut does, at once: all TCP connections between a host and others are gone on both ends. False where
        some are left."""
        at = self.host(host)
        left = self.net.destroy(at.network(), ["not", "dst", at.address, "not", "dst", "127.0.0.0/8"])
        for network in (f"--net={self.net.path}", *(h.network() for h in self.hosts if h is not at and h.init_pid())):
            left += self.net.destroy(network, ["dst", at.address])
        return not left

    def plug(self, at):
        """After a boot: the link is new, a cut of it stays."""
        if at.name in self.cuts()["links"]:
            self.net.link(at.name, "down")

    # -- vendor stand-ins -------------------------------------------------------------------
    def set_switch(self, host, **changes):
        """Changes switches of one host, or of all with host=None; None takes one out."""
        if "monit" in changes:
            raise LabError("the switch monit cannot be changed in a lab that is up", hint="lab up --switch monit=unit")
        sw.checked({k: v for k, v in changes.items() if v is not None})
        self.edit_conf(host, changes)
        if "script_owner" in changes:
            for at in self.hosts if host is None else [self.host(host)]:
                script_owner.apply(at, changes["script_owner"] or "root")
        if self.site and "installer" in changes and (host is None or self.host(host) is self.installer_host()):
            vendor_site.choose_version(self, changes["installer"])

    def break_script(self, host, script, mode):
        sw.check_break(script, mode)
        self.edit_conf(host, {f"break_{script}": mode})

    def fix(self, host, script=None):
        if script:
            sw.check_break(script, "fail")
        self.edit_conf(host, {f"break_{s}": None for s in ([script] if script else sw.SCRIPTS + sw.PROCESSES)})

    def edit_conf(self, host, changes):
        for at in self.hosts if host is None else [self.host(host)]:
            path = "/etc/dh-standin.conf"
            try:
                text = at.read(path)
            except FileNotFoundError:  # off, and never changed: the file is the shared layer's
                text = (self.dir / "common/etc/dh-standin.conf").read_text()
            at.write(path, sw.edit(text, changes))

    # -- Deephaven's processes and the installer ----------------------------------------------
    def processes(self) -> dict[str, dict[str, int]]:
        """{host: {name: pid}} of the processes that really run. Every host is a key."""
        return {h.name: deephaven.running(h) for h in self.hosts}

    def missing_processes(self) -> list[tuple[str, str]]:
        """(host, name) of each process that ran when the lab came up and does not run now."""
        now = self.processes()
        return [(h.name, name) for h in self.hosts for name in deephaven.configured(self, h) if name not in now[h.name]]

    def wait_processes(self, timeout: float = 90) -> dict[str, dict[str, int]]:
        """Waits until no process is missing and monit calls each one OK. Returns processes()."""
        def ready() -> bool:
            if missing := self.missing_processes():
                raise LabError("not running: " + ", ".join(f"{name} on {host}" for host, name in missing))
            return all(deephaven.all_ok(self, h) for h in self.hosts if self.has_deephaven(h))
        wait_until("Deephaven's processes run", ready, timeout, every=0.2,
                   hint=f"lab exec --name {self.name} dh1 -- {deephaven.DH_MONIT} summary")
        return self.processes()

    def services_of(self, host) -> tuple[services.Service, ...]:
        """What monit supervises on a host, with each service's account and type."""
        return services.of(self, self.host(host))

    def pace_monit(self, cycle: int, timeout: int) -> None:
        """Rewrites monit's control file on every host: the seconds of a cycle, and those that a start may take."""
        def reloads(host: str) -> int:
            return self.journal(host, "-t", "monit").count("Monit reloaded")

        # monit reloads some time after the command, and forgets the actions that it has accepted meanwhile.
        for host in filter(self.has_deephaven, self.hosts):
            before = reloads(host.name)
            deephaven.write_control(self, host, cycle, timeout)
            self.dh_monit(host.name, "reload")
            wait_until("monit has reloaded", lambda: reloads(host.name) > before, 60, host=host.name, every=0.3)

    def expect_crashes(self) -> None:
        """Makes dhetcd and the lab watch the processes for the full time, so that they notice one that keeps crashing."""
        self.steady_seconds = deephaven.STEADY_SECONDS
        self.all(lambda host: host.exec(["systemctl", "set-environment", f"{deephaven.SECOND_LOOK_VARIABLE}="]))

    def dh_monit(self, host, *args: str, check: bool = True):
        return self.exec(host, [deephaven.DH_MONIT, *args], check=check, timeout=90)

    def wait_monit_idle(self, *hosts: str) -> None:
        """Waits until monit on these hosts has carried out the actions that it has queued."""
        wait_until(f"monit on {', '.join(hosts)} has nothing left to do",
                   lambda: not any("pending" in self.dh_monit(host, "summary").stdout for host in hosts), 120)

    def calls(self) -> list[deephaven.Call]:
        """Each run of master_install.sh, and each action of dh_monit, on all hosts, the oldest first."""
        return sorted((call for h in self.hosts for call in deephaven.calls(h)), key=lambda call: call.time)

    def installer_runs(self) -> int:
        """How often master_install.sh has begun, on all hosts together."""
        return sum(call.program == "master_install" for call in self.calls())

    # -- the vendor's site ------------------------------------------------------------------
    def make_ready(self, *hosts) -> None:
        """Gives these query nodes, or all, etcd and its account, as the installer's first run would."""
        self.need_site()
        for host in [self.host(h) for h in hosts] or self.hosts[self.members_at_start:services.LAST_QUERY_NODE]:
            vendor_site.make_ready(self, host)

    def give_etcd_role(self, *hosts) -> None:
        """Gives these nodes ROLE_ETCD in the installer's cluster.cnf, and runs the jar."""
        self.need_site()
        vendor_site.give_etcd_role(self, [self.host(h) for h in hosts])

    def run_installer(self, timeout: float = 240):
        """Runs master_install.sh by hand, as the owner of its folder. Returns the finished command, failed or not."""
        self.need_site()
        return self.installer_host().exec(vendor_site.as_owner("./master_install.sh"), check=False, timeout=timeout)

    def need_site(self) -> None:
        if not self.site:
            raise LabError(f"the lab '{self.name}' is not the vendor's site", hint="lab up --site")

    # -- etcd -------------------------------------------------------------------------------
    def members(self, status=True):
        return cluster.members(self, status)

    def etcdctl(self, host, *args, **kwargs):
        """Real etcdctl as root, run in a host against its own member."""
        return cluster.etcdctl(self, self.host(host), *args, **kwargs)

    def check_clients(self, *hosts, **kwargs):
        """The oracle: the client folders of these hosts, or of all, work. See clients.check()."""
        clients.check(self, [self.host(h) for h in hosts] or self.hosts, **kwargs)

    def check_packages(self, *hosts):
        """The same of the package that each of these hosts keeps."""
        clients.check_packages(self, [self.host(h) for h in hosts] or self.hosts)

    def wait_healthy(self, count, timeout=60):
        """Until `count` voters have started and answer, with one leader."""
        def healthy():
            now = self.members()
            voters = [m for m in now["members"] if not m.get("isLearner") and m.get("name")]
            leaders = {s["Status"].get("leader") for s in now["status"]}  # left out during an election
            return (len(voters) == len(now["members"]) == len(now["status"]) == count
                    and len(leaders) == 1 and None not in leaders and now)
        return wait_until(f"{count} healthy voters", healthy, timeout, every=0.3,
                          hint=f"lab members --name {self.name}")

    def writer(self, **kwargs):
        """A client that writes all the time: start(), stop(), check(); also `with`."""
        return Writer(self, **kwargs)

    def status(self):
        links = self.net.links() if self.net.path.exists() else {}
        rows = []
        for h in self.hosts:
            pid, unit = h.init_pid(), "-"
            if pid:
                unit = h.exec(["systemctl", "is-active", "dh-etcd"], check=False).stdout.strip()
            rows.append({"host": h.name, "address": h.address, "init": pid, "dh-etcd": unit,
                         "link": {True: "up", False: "cut"}.get(links.get(h.name), "-")})
        return rows
