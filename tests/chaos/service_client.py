# SPDX-License-Identifier: MIT
"""Makes a host a typical backend: it has an instance, lists the others, and keeps talking."""

import subprocess

from control import HANG_SECONDS, Hang, call, socket_path

SERVICE = "backend"
PAUSE_SECONDS = 1

# A listing, an empty one, no daemon, and a timeout.
LISTED, EMPTY, UNREACHABLE, TIMEOUT = 0, 1, 3, 4


class ServiceClient:
    def __init__(self, experiment, host):
        self.experiment = experiment
        self.host = host
        self.rumor = [experiment.programs.rumor, "--socket", socket_path(host)]

    def keep_running(self, *arguments):
        """Restarts the command as a service manager would, until the schedule ends."""
        stopping = self.experiment.stopping
        with open(self.experiment.cluster.directory / f"{self.host}.clients.log", "a") as log:
            while not stopping.is_set():
                process = subprocess.Popen([*self.rumor, *arguments], stdin=subprocess.DEVNULL,
                                           stdout=log, stderr=log)
                while not stopping.wait(PAUSE_SECONDS) and process.poll() is None:
                    pass
                process.terminate()
                try:
                    process.wait(HANG_SECONDS)
                except subprocess.TimeoutExpired:
                    raise Hang(f"rumor {arguments[0]} on {self.host} did not exit") from None

    def send_heartbeats(self):
        while not self.experiment.stopping.wait(PAUSE_SECONDS):
            call(self.host, "kv.set", key=f"heartbeat/{self.host}",
                 value=str(self.experiment.recorder.now()))

    def observe(self):
        recorder = self.experiment.recorder
        while not self.experiment.stopping.wait(PAUSE_SECONDS):
            begin = recorder.now()
            result = subprocess.run([*self.rumor, "service", "list", SERVICE], text=True,
                                    capture_output=True, timeout=HANG_SECONDS)
            if result.returncode in (LISTED, EMPTY):
                recorder.record("listing", begin=begin, host=self.host,
                                nodes=[row.split("\t")[2] for row in result.stdout.splitlines()])
            elif result.returncode not in (UNREACHABLE, TIMEOUT):
                recorder.problem("error", f"rumor service list on {self.host} exited with "
                                 f"{result.returncode}: {result.stderr.strip()}")

    def start(self):
        spawn = self.experiment.spawn
        spawn(self.keep_running, "service", "register", SERVICE, "--port", "80")
        spawn(self.keep_running, "lock", "--wait", "forever", "primary", "--", "sleep", "infinity")
        spawn(self.send_heartbeats)
        spawn(self.observe)
