"""Turns the parts of a pod's specification into files and commands, as a kubelet and cert-manager do."""
import base64
import os
import re
import shlex
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Sequence

Object = dict[str, Any]


def issue_certificate(spec: Object, directory: Path) -> dict[str, str]:
    """Returns the data of a Certificate's Secret. The directory has the CA, as ca.crt and ca.key."""
    subject = "/CN=" + spec["commonName"] if "commonName" in spec else "/"
    usages = [usage.replace(" auth", "Auth") for usage in spec["usages"] if usage.endswith(" auth")]
    extensions = ["basicConstraints=CA:FALSE", "extendedKeyUsage=" + ",".join(usages)]
    if "dnsNames" in spec:
        extensions.append("subjectAltName=critical," + ",".join("DNS:" + host for host in spec["dnsNames"]))
    subprocess.run(["openssl", "req", "-x509", "-CA", "ca.crt", "-CAkey", "ca.key", "-days", "90", "-nodes", "-newkey", "ec",
                    "-pkeyopt", "ec_paramgen_curve:P-256", "-subj", subject,
                    "-keyout", "tls.key", "-out", "tls.crt", *(word for text in extensions for word in ("-addext", text))],
                   cwd=directory, check=True)
    return {file: base64.b64encode((directory / file).read_bytes()).decode() for file in ("tls.crt", "tls.key", "ca.crt")}


@dataclass
class Sources:
    """The objects of a namespace from which volumes get their contents, by name."""

    config_maps: dict[str, Object]
    secrets: dict[str, Object]
    claims: dict[str, Object]

    def files(self, source: Object) -> dict[str, bytes]:
        """Raises KeyError if a required object or key is missing."""
        if "projected" in source:
            return {path: data for part in source["projected"]["sources"] for path, data in self.files(part).items()}
        if "secret" in source:
            data = self.secrets[source["secret"]["name"]]["data"]
            return {item["path"]: base64.b64decode(data[item["key"]]) for item in source["secret"]["items"]}
        name = source["configMap"]["name"]
        if source["configMap"].get("optional") and name not in self.config_maps:
            return {}
        return {key: text.encode() for key, text in self.config_maps[name].get("data", {}).items()}


def make_volume(directory: Path, group: int) -> None:
    directory.mkdir(parents=True, exist_ok=True)
    os.chown(directory, 0, group)
    directory.chmod(0o2775)


def fill_volume(directory: Path, contents: dict[str, bytes], mode: int) -> None:
    """Replaces each changed file atomically, and removes all others."""
    files = {directory / path: data for path, data in contents.items()}
    for file in directory.rglob("*"):
        if file.is_file() and file not in files:
            file.unlink()
    for file, data in files.items():
        if not file.exists() or file.read_bytes() != data:
            file.parent.mkdir(exist_ok=True)
            new = directory / ".new"
            new.write_bytes(data)
            new.chmod(mode)
            new.rename(file)


def resource_bytes(container: Object, resource: str) -> int:
    """The value of a resource such as `limits.memory`."""
    kind, name = resource.split(".")
    amount = container["resources"][kind][name]
    return int(amount[:-2]) << {"Mi": 20, "Gi": 30}[amount[-2:]]


def environment_of(pod: str, container: Object) -> dict[str, str]:
    def value(variable: Object) -> object:
        source = variable.get("valueFrom")
        if not source:
            return variable["value"]
        if "fieldRef" in source:
            return {"metadata.name": pod}[source["fieldRef"]["fieldPath"]]
        return resource_bytes(container, source["resourceFieldRef"]["resource"])

    return {variable["name"]: str(value(variable)) for variable in container.get("env", [])}


def command_of(container: Object, entrypoint: list[str], environment: dict[str, str]) -> list[str]:
    def expand(reference: re.Match[str]) -> str:
        return environment.get(reference[1], reference[0])

    return [re.sub(r"\$\((\w+)\)", expand, word) for word in container.get("command", entrypoint) + container.get("args", [])]


def write_script(file: Path, lines: Sequence[str], interpreter: str = "sh") -> None:
    file.write_text("\n".join([f"#!/usr/bin/env -S {interpreter} -e", *lines, ""]))
    file.chmod(0o755)


def write_chroot_launcher(file: Path, root: Path, mounts: dict[str, str], ids: Object, environment: dict[str, str],
                          isolation: Sequence[Sequence[str]] = (), prefix: Sequence[str] = ()) -> None:
    """Writes a script that runs its arguments in `root`, as the user of the pod's security context `ids`.

    `mounts` has the source of each mount point. The commands in `isolation` run after the mounts, and `prefix` wraps the chroot.
    """
    lines = [shlex.join(["mount", "--mkdir", "--rbind", source, f"{root}{target}"]) for target, source in mounts.items()]
    lines += map(shlex.join, isolation)
    lines.append(shlex.join(["exec", *prefix, "chroot", "--userspec={runAsUser}:{runAsGroup}".format(**ids),
                             f"--groups={ids['fsGroup']}", str(root), "env", "-i",
                             *(f"{key}={value}" for key, value in environment.items())]) + ' "$@"')
    write_script(file, lines, "unshare --mount --uts sh")
