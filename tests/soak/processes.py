# SPDX-License-Identifier: MIT
"""Child processes and threads that end with the run, and waiting for them."""

import subprocess
import threading
import time

from control import HANG_SECONDS


class Failure(Exception):
    """A step cannot be completed, which ends the run."""


def spawn(*command, **options):
    """The kernel kills the process when the calling thread ends."""
    options.setdefault("stdin", subprocess.DEVNULL)
    return subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *map(str, command)],
                            start_new_session=True, text=True, **options)


def kill(process):
    process.kill()
    process.wait()


def in_background(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


def poll(condition, what):
    """Waits for the condition, and notices it within 5 % of the time that this takes."""
    begin = time.monotonic()
    while not condition():
        waited = time.monotonic() - begin
        if waited > HANG_SECONDS:
            raise Failure(f"waited {HANG_SECONDS} s in vain until {what}")
        time.sleep(max(0.01, waited / 20))
