# SPDX-License-Identifier: LGPL-2.1-or-later
"""A process of the simulated worker. worker/model.c is the other end of its pipes."""

import json
import os
import shutil
import signal
import subprocess

from model import Json, local

TIMEOUT = 120  # real seconds for one message
RUNTIME_DIRECTORY = str(local.STATE / "runtime")  # There it is restored after a branch.
PASSED_ON = ("LD_LIBRARY_PATH", "MALLOC_PERTURB_")


def on_alarm(number: int, frame: object) -> None:
    raise RuntimeError(f"the worker has not called the model for {TIMEOUT} s")


class Worker:
    def __init__(self, binary: int, verb: str, now: int, after_kill: bool = False) -> None:
        """The binary is passed as a descriptor, because the sandbox may hide its directory."""
        environment = {name: os.environ[name] for name in PASSED_ON if name in os.environ}
        environment |= {"SIMULATION_USEC": str(now), "RUNTIME_DIRECTORY": RUNTIME_DIRECTORY}
        if after_kill:  # as systemd tells an ExecStopPost= command
            environment |= {"SERVICE_RESULT": "signal", "EXIT_STATUS": "KILL"}
        for name in ("ASAN_OPTIONS", "UBSAN_OPTIONS"):  # Their usual exit status is that of a refused job.
            environment[name] = f"{os.environ.get(name, '')}:exitcode=99"
        shutil.rmtree(RUNTIME_DIRECTORY, ignore_errors=True)
        os.mkdir(RUNTIME_DIRECTORY)
        signal.signal(signal.SIGALRM, on_alarm)
        self.process = subprocess.Popen([f"/proc/self/fd/{binary}", verb, local.JOB], pass_fds=[binary],
                                        env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def send(self, message: Json) -> None:
        os.write(self.process.stdin.fileno(), json.dumps(message).encode() + b"\n")

    def receive(self) -> Json:
        """Returns a call, a journal entry, or the exit status of the process or its current branch."""
        signal.alarm(TIMEOUT)
        line = self.process.stdout.readline()
        if line.endswith(b"\n"):
            return json.loads(line.decode())
        self.process.communicate()
        signal.alarm(0)
        return {"exit": self.process.returncode}

    def branch(self) -> None:
        """Forks a worker that is waiting for a reply. The copy uses the pipes until it exits."""
        self.send({"branch": True})
        self.receive()  # Otherwise the original could buffer the reply that is meant for the copy.
