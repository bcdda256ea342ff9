# SPDX-License-Identifier: MIT
"""Compares what real programs read from `rumor dump --format env` with the stored values.

Arguments: the path of rumor, a seed, the number of values, and the names of the readers.
Prints each difference. Runs in a directory for its files.
"""
import io
import json
import os
import random
import re
import subprocess
import sys

import dotenv

PARTS = [*"'''\"\\\\$$`!#=:~{}()[]*?@%&;,./<>|^+-_ \t\n0Aabdnrtvx\x01\x7f\u00e9\u00a0\u2028\ufeff",
         "${A}", "${A:-b}", "${", "$(echo)", "\nB=1", " #", "export ", "=sh", "\U0001f600"]
SHELLS = {"dash": ["dash"], "bash": ["bash"], "zsh": ["zsh", "-f"], "busybox": ["busybox", "sh"]}
ENVIRONMENT = {name: os.environ[name] for name in ("PATH", "NODE_PATH")} | {"LC_ALL": "C.UTF-8"}


def run(*command, **options):
    return subprocess.run(command, capture_output=True, encoding="utf-8", check=True, **options)


def read(reader, text):
    if reader == "python-dotenv":
        return dotenv.dotenv_values(stream=io.StringIO(text))
    with open("file.env", "w", encoding="utf-8") as file:
        file.write(text)
    if reader in SHELLS:
        command = [*SHELLS[reader], "-ac", ". ./file.env && exec env -0"]
    elif reader == "node":
        script = "child_process.spawnSync('env', ['-0'], {stdio: 'inherit'})"
        command = ["node", "--env-file=file.env", "-e", script]
    else:
        script = "JSON.stringify(require('dotenv').parse(fs.readFileSync('file.env')))"
        return json.loads(run("node", "-p", script, env=ENVIRONMENT).stdout)
    variables = run(*command, env=ENVIRONMENT).stdout.split("\0")[:-1]
    return dict(variable.split("=", 1) for variable in variables)


def dump(rumor, prefix, values):
    """Returns the file, and the names that have a warning."""
    lines = "".join(json.dumps({"key": prefix + name, "value": value}) + "\n"
                    for name, value in values.items())
    run(rumor, "load", "-", input=lines)
    result = run(rumor, "dump", "--format", "env", prefix)
    loaded = run(rumor, "load", "--json", "--format", "env", "--prefix", prefix, "-",
                 input=result.stdout)
    if loaded.stderr or json.loads(loaded.stdout)["same"] != len(values):
        print("rumor load:", loaded.stdout, loaded.stderr)
    return result.stdout, set(re.findall(rf"warning: {prefix}(\w+):", result.stderr))


def main(rumor, seed, count, *readers):
    generator = random.Random(int(seed))
    values = {f"V{number}": "".join(generator.choices(PARTS, k=generator.randrange(7)))
              for number in range(int(count))}
    whole, warned = dump(rumor, f"all{seed}/", values)
    portable = {name: value for name, value in values.items() if name not in warned}
    part, _ = dump(rumor, f"portable{seed}/", portable)
    if not 0 < len(warned) < len(values) / 4:
        print(f"{len(warned)} of {count} values have a warning")
    for reader in readers:
        text, wanted = (whole, values) if reader in SHELLS else (part, portable)
        got = read(reader, text)
        for name, value in wanted.items():
            if got.get(name) != value:
                print(f"{reader} reads {value!r} as {got.get(name)!r}")


if __name__ == "__main__":
    main(*sys.argv[1:])
