# SPDX-License-Identifier: MIT
"""Compares what real programs read from `rumor dump --format env` or `sh` with the values.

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


def dump(rumor, prefix, values, syntax):
    lines = "".join(json.dumps({"key": prefix + name, "value": value}) + "\n"
                    for name, value in values.items())
    run(rumor, "load", "-", input=lines)
    text = run(rumor, "dump", "--format", syntax, prefix).stdout
    loaded = run(rumor, "load", "--json", "--format", "env", "--prefix", prefix, "-", input=text)
    if loaded.stderr or json.loads(loaded.stdout)["same"] != len(values):
        print("rumor load:", loaded.stdout, loaded.stderr)
    return text


def find_portable(rumor, prefix, values):
    """The command names only the first keys that it refuses, so this removes them in rounds."""
    portable = dict(values)
    while True:
        result = subprocess.run([rumor, "dump", "--format", "env", prefix], capture_output=True,
                                encoding="utf-8", check=False)
        if result.returncode == 0:
            return portable
        refused = re.findall(rf"{prefix}(\w+):", result.stderr)
        run(rumor, "del", *(prefix + name for name in refused))
        for name in refused:
            del portable[name]


def check_zsh_variables(rumor):
    for name in run("zsh", "-fc", "print -l ${(k)parameters}").stdout.split():
        key = f"zsh/{name}/{name}"
        run(rumor, "set", key, "path[$(touch ran)]")
        subprocess.run(["sh", "-c", '"$0" dump --format env "$1" >one.env && zsh -fc ". ./one.env"',
                        rumor, f"zsh/{name}/"], capture_output=True, check=False)
        if os.path.exists("ran"):
            print(f"zsh runs the value of {name}")
            os.remove("ran")


def main(rumor, seed, count, *readers):
    generator = random.Random(int(seed))
    values = {f"V{number}": "".join(generator.choices(PARTS, k=generator.randrange(7)))
              for number in range(int(count))}
    whole = dump(rumor, f"all{seed}/", values, "sh")
    portable = find_portable(rumor, f"all{seed}/", values)
    part = dump(rumor, f"portable{seed}/", portable, "env")
    if not len(values) * 3 / 4 < len(portable) < len(values):
        print(f"{len(portable)} of {count} values are portable")
    if seed == "1":
        check_zsh_variables(rumor)
    for reader in readers:
        text, wanted = (whole, values) if reader in SHELLS else (part, portable)
        got = read(reader, text)
        for name, value in wanted.items():
            if got.get(name) != value:
                print(f"{reader} reads {value!r} as {got.get(name)!r}")


if __name__ == "__main__":
    main(*sys.argv[1:])
