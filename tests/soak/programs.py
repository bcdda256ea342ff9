# SPDX-License-Identifier: MIT
"""The programs of a run."""

import os
import shutil
import subprocess
from pathlib import Path

RELEASE_SCRIPT = Path(__file__).parent.parent / "compat/release"


class Programs:
    """Copies of those in the build directory, which may then be rebuilt during the run."""

    def __init__(self, build, directory, needs_release):
        directory.mkdir()
        self.rumord = shutil.copy(build / "rumord", directory)
        # libtool's wrapper script takes longer than the command.
        is_wrapped = (build / ".libs/rumor").exists()
        shutil.copy(build / (".libs/rumor" if is_wrapped else "rumor"), directory)
        for library in build.glob(".libs/librumor.so.?"):
            shutil.copy(library, directory)
        self.environment = dict(os.environ, LD_LIBRARY_PATH=str(directory),
                                PATH=f"{directory}:{os.environ['PATH']}")
        self.first_rumord = self.rumord
        if needs_release:
            last = subprocess.check_output([RELEASE_SCRIPT, "--list"], text=True).split()[-1]
            prefix = subprocess.check_output(
                [RELEASE_SCRIPT, last], env=dict(os.environ, builddir=str(build)), text=True)
            self.first_rumord = Path(prefix.strip(), "sbin/rumord")
