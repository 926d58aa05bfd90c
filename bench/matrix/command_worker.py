"""Runs each operation as a command. The arguments are the command that starts Hadoop's `fs`."""
import os
import re
import shlex
import subprocess
import sys
from pathlib import PurePosixPath
from typing import Iterable, Iterator

from .worker import serve

MAX_ERROR_CHARACTERS = 300
LS, FIND = "ls -l --time-style=long-iso {path}", r"find {path} -type f -printf '%s %p\n'"
HADOOP_STYLE = {"status": "-ls {path}", "list": "-ls {path}", "glob": "-ls -d {path}/{argument}", "recursive": "-ls -R {path}",
                "du": "-du -s {path}", "open": "-cat {path}", "create": "-put - {path}", "rename": "-mv {path} {argument}",
                "delete": "-rm {path}"}
# The program of each client, and its arguments for each operation. `aws s3` has no patterns, so its listing is filtered.
COMMANDS: dict[str, tuple[list[str], dict[str, str]]] = {
    "command": ([os.environ["MATRIX_CADASTRE"], "fs"], HADOOP_STYLE),
    "hadoop fs": (sys.argv[1:], HADOOP_STYLE),
    "aws s3": (["aws", "s3"], {
        "status": "ls {path}", "list": "ls {path}/", "glob": "ls --recursive {path}/{prefix}",
        "recursive": "ls --recursive {path}/", "du": "ls --recursive {path}/", "rename": "mv {path} {argument}",
        "delete": "rm {path}"}),
    "coreutils": ([], {
        "status": LS, "list": LS, "glob": r"""sh -c 'printf "0 %s\n" {path}/{argument}'""", "recursive": FIND, "du": FIND,
        "open": "cat {path}", "create": "dd of={path}", "rename": "mv {path} {argument}", "delete": "rm {path}"})}


def entries(output: bytes) -> Iterator[tuple[str, int]]:
    """The path and the size in each line of a listing or of `du`. A directory has the size -1."""
    for line in output.decode().splitlines():
        if not re.match(r"total \d|Found \d", line):
            words = line.split()
            is_long = re.match("[-d][-r][-w]", line)
            is_directory = line.startswith("d") or words[0] == "PRE"
            yield words[-1].rstrip("/"), -1 if is_directory else int(words[4] if is_long else next(filter(str.isdigit, words)))


def results(operation: str, output: bytes, pattern: str) -> Iterator[object]:
    match operation:
        case "status" | "absent" | "du":
            yield sum(size for _, size in entries(output)) if output else -1
        case "list" | "recursive":
            yield from (f"{path} {size}" for path, size in entries(output) if size >= 0 or operation == "list")
        case "glob":
            yield from (path for path, _ in entries(output) if PurePosixPath(path).match(pattern))
        case "open":
            yield len(output)


def run(client: str, operation: str, path: str, argument: str) -> Iterable[object]:
    program, templates = COMMANDS[client]
    fields = {"path": path, "argument": argument, "prefix": argument.partition("*")[0]}
    line = templates["status" if operation == "absent" else operation].format(**fields).replace("file://", "")
    ended = subprocess.run(program + shlex.split(line), input=bytes(int(argument) if operation == "create" else 0),
                           capture_output=True)
    is_absent = operation == "absent" and re.search(b"^$|No such file|not exist", ended.stderr.strip())
    if ended.returncode and not is_absent:
        raise OSError(f"{line} has exited with {ended.returncode}: {ended.stderr.decode()[:MAX_ERROR_CHARACTERS]}")
    return results(operation, ended.stdout, f"{PurePosixPath(path).name}/{argument}")


if __name__ == "__main__":
    serve(run)
