"""Prepares the containers of the chart's pods from a built image, for `scripts/check image`.

Usage: image_pods.py DIRECTORY RUNTIME NETWORK POD ADDRESS

DIRECTORY has the rendered chart (objects.yaml), the CA (ca.crt, ca.key), the pods' hosts file (hosts), and the image's
configuration (image.json). RUNTIME is docker or podman, and NETWORK is then one of its networks. Otherwise RUNTIME is chroot,
NETWORK is the pod's network namespace, and the image is unpacked in DIRECTORY/root.

For each container, the program writes two scripts to DIRECTORY/pods/POD. CONTAINER runs its arguments in a new container of that
specification. CONTAINER.start runs the container's own command, after its arguments. A claim's volume outlives the pod.
"""
import json
import shlex
import shutil
import sys
from pathlib import Path

import yaml
from pod_specs import (Object, Sources, command_of, environment_of, fill_volume, issue_certificate, make_volume, resource_bytes,
                       write_chroot_launcher, write_script)

DIRECTORY = Path(sys.argv[1])
RUNTIME, NETWORK, POD, ADDRESS = sys.argv[2:]
POD_DIRECTORY = DIRECTORY / "pods" / POD
OBJECTS = [item for item in yaml.safe_load_all((DIRECTORY / "objects.yaml").read_text()) if item]
IMAGE = json.loads((DIRECTORY / "image.json").read_text())
DEFAULT_FILE_MODE = 0o644


def by_name(*kinds: str) -> dict[str, Object]:
    return {item["metadata"]["name"]: item for item in OBJECTS if item["kind"] in kinds}


def prepare_volumes(workload: Object) -> dict[str, Path]:
    spec = workload["template"]["spec"]
    secrets = {item["spec"]["secretName"]: {"data": issue_certificate(item["spec"], DIRECTORY)}
               for item in by_name("Certificate").values() if not item["spec"].get("isCA")}
    sources = Sources(by_name("ConfigMap"), secrets, {})
    volumes = {claim["metadata"]["name"]: DIRECTORY / "claims" / POD / claim["metadata"]["name"]
               for claim in workload.get("volumeClaimTemplates", [])}
    volumes |= {volume["name"]: POD_DIRECTORY / "volumes" / volume["name"] for volume in spec["volumes"]}
    for directory in volumes.values():
        make_volume(directory, spec["securityContext"]["fsGroup"])
    for volume in spec["volumes"]:
        if kind := volume.get("projected") or volume.get("configMap"):
            fill_volume(volumes[volume["name"]], sources.files(volume), kind.get("defaultMode", DEFAULT_FILE_MODE))
    return volumes


def write_engine_launcher(file: Path, container: Object, ids: Object, mounts: dict[str, str], environment: dict[str, str]) -> None:
    options = ["--rm", "--network", NETWORK, "--ip", ADDRESS, "--hostname", POD,
               "--user={runAsUser}:{runAsGroup}".format(**ids), f"--group-add={ids['fsGroup']}", "--cap-drop=ALL",
               "--security-opt=no-new-privileges", f"--memory={resource_bytes(container, 'limits.memory')}",
               *(f"--volume={source}:{target}:z" for target, source in mounts.items()),
               *(f"--env={key}={value}" for key, value in environment.items())]
    if container["securityContext"].get("readOnlyRootFilesystem"):
        options.append("--read-only")
    write_script(file, [shlex.join(["exec", RUNTIME, "run", *options, "--entrypoint=env", container["image"]]) + ' "$@"'])


def write_namespace_launcher(file: Path, container: Object, ids: Object, mounts: dict[str, str],
                             environment: dict[str, str]) -> None:
    """All containers share one root directory, which is read-only."""
    root = DIRECTORY / "root"
    mounts = {"/": str(root), "/dev": "/dev", "/proc": "/proc", "/sys": "/sys"} | mounts
    environment = dict(variable.split("=", 1) for variable in IMAGE["Env"]) | environment
    write_chroot_launcher(file, root, mounts, ids, environment,
                          isolation=[["mount", "-o", "remount,bind,ro", str(root)], ["hostname", POD]],
                          prefix=["nsenter", f"--net=/run/netns/{NETWORK}", "setpriv", "--no-new-privs"])


def main() -> None:
    workloads = by_name("StatefulSet", "Deployment")
    workload = (workloads.get(POD) or workloads[POD.rpartition("-")[0]])["spec"]
    spec = workload["template"]["spec"]
    shutil.rmtree(POD_DIRECTORY, ignore_errors=True)
    volumes = prepare_volumes(workload)
    write_launcher = write_namespace_launcher if RUNTIME == "chroot" else write_engine_launcher
    for container in spec.get("initContainers", []) + spec["containers"]:
        launcher, environment = POD_DIRECTORY / container["name"], environment_of(POD, container)
        mounts = {"/etc/hosts": str(DIRECTORY / "hosts")}
        if not container["securityContext"].get("readOnlyRootFilesystem"):
            # Each command gets a new container, so this keeps its files, and lets the check see them.
            make_volume(POD_DIRECTORY / "volumes/tmp", spec["securityContext"]["fsGroup"])
            mounts["/tmp"] = str(POD_DIRECTORY / "volumes/tmp")
        mounts |= {mount["mountPath"]: str(volumes[mount["name"]]) for mount in container["volumeMounts"]}
        write_launcher(launcher, container, spec["securityContext"], mounts, environment)
        command = shlex.join(command_of(container, IMAGE["Entrypoint"], environment))
        write_script(Path(f"{launcher}.start"), [f'exec {shlex.quote(str(launcher))} "$@" {command}'])


if __name__ == "__main__":
    main()
