# SPDX-License-Identifier: MIT
"""A host: its daemon, its directory, and the commands that run on it."""

import shutil
import subprocess
from contextlib import suppress
from pathlib import Path

from connection import DISCONNECTED, Connection
from control import HANG_SECONDS
from processes import Failure, poll, spawn


class Host:
    def __init__(self, number, parent, programs, rumord):
        self.number = number
        self.name = f"n{number}"
        self.ip = f"127.1.{number // 250}.{number % 250 + 1}"
        self.directory = parent / self.name
        self.state = self.directory / "state"
        self.socket = self.directory / "sock"
        self.environment = dict(programs.environment, RUMOR_SOCKET=str(self.socket))
        self.daemon = None
        self.directory.mkdir(parents=True)
        (self.directory / "rumord.conf").touch()
        self.install(rumord)

    def install(self, rumord):
        """Takes effect at the next start or reload."""
        (self.directory / "rumord").unlink(missing_ok=True)
        (self.directory / "rumord").symlink_to(rumord)

    def spawn(self, log_name, *command, **options):
        with open(self.directory / f"{log_name}.log", "a") as log:
            options.setdefault("stdout", log)
            return spawn(*command, env=self.environment, stderr=log, **options)

    def start(self, *options, has_disk=True):
        self.daemon = self.spawn(
            "rumord", self.directory / "rumord", "--config", self.directory / "rumord.conf",
            "--name", self.name, "--bind", f"{self.ip}:7117", "--control", self.socket,
            "--state-dir", self.state if has_disk else "none", *options)
        poll(self.responds, f"{self.name} responds")

    def responds(self):
        if self.daemon.poll() is not None:
            raise Failure(f"rumord on {self.name} exited with {self.daemon.returncode}")
        with suppress(*DISCONNECTED):
            return self.call("server.info")

    def stop(self):
        self.daemon.terminate()
        self.await_exit()

    def await_exit(self):
        if status := self.daemon.wait(HANG_SECONDS):
            raise Failure(f"rumord on {self.name} exited with {status}")

    def erase(self):
        shutil.rmtree(self.state)

    def connect(self):
        return Connection(self.socket)

    def call(self, method, **params):
        with self.connect() as connection:
            return connection.call(method, **params)

    def values(self, prefix):
        with self.connect() as connection:
            return connection.values(prefix)

    def status(self):
        return self.call("cluster.status")

    def rumor(self, *arguments, stdin="", statuses=(0,)):
        """Returns the output. The command's own default timeout applies."""
        command = ["rumor", *map(str, arguments)]
        result = subprocess.run(command, env=self.environment, input=stdin, text=True,
                                capture_output=True, timeout=3 * HANG_SECONDS)
        if result.returncode not in statuses:
            raise Failure(f"`{' '.join(command)}` on {self.name} exited with "
                          f"{result.returncode}: {(result.stderr or result.stdout).strip()}")
        return result.stdout

    def cpu_seconds(self):
        threads = Path(f"/proc/{self.daemon.pid}/task").glob("*/schedstat")
        return sum(int(thread.read_text().split()[0]) for thread in threads) / 1e9

    def memory_bytes(self):
        status = Path(f"/proc/{self.daemon.pid}/status").read_text()
        return int(status.partition("VmRSS:")[2].split()[0]) * 1024

    def disk_bytes(self):
        """Of the state and of the history, without the copies that a compaction is writing."""
        sizes = {}
        for file in self.state.iterdir():
            with suppress(FileNotFoundError):
                sizes[file.name] = 0 if file.suffix == ".new" else file.stat().st_size
        history = sizes.pop("history.journal", 0)
        return sum(sizes.values()), history
