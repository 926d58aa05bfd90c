"""Stand-ins for the kubelet, a volume provisioner and cert-manager, for `scripts/check kubernetes`.

Usage: stand_ins.py API_URL DIRECTORY INSTALLATION

DIRECTORY has the API server's certificate and token, and the CA that signs every Certificate. The program polls the API server
until it gets SIGTERM. In a namespace with the label `run-pods`, it runs each container's command as a process with the container's
environment, user id and volumes, in a root directory that resembles the image. It neither restarts nor limits a container.
In a namespace with the label `idle-pods`, it runs nothing, and reports each new pod as running but not ready. A node with the label
`dead` has no kubelet for such pods.

All pods share one loopback interface, so a master listens on 127.0.0.(10 + its ordinal) instead of 0.0.0.0.

DIRECTORY/pods/NAMESPACE/POD/CONTAINER runs a command in a container, like `kubectl exec`. CONTAINER.log has the container's output.
"""
import glob
import json
import os
import shutil
import signal
import ssl
import subprocess
import sys
import time
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any

from pod_specs import (Object, Sources, command_of, environment_of, fill_volume, issue_certificate, make_volume,
                       write_chroot_launcher)

API_URL, DIRECTORY, INSTALLATION = sys.argv[1], Path(sys.argv[2]), sys.argv[3]
JAVA_HOME = os.environ.get("JAVA_HOME") or str(Path(shutil.which("java") or "java").resolve().parent.parent)
HOST_DIRECTORIES = ["/usr", "/bin", "/lib", "/lib64", "/dev", "/proc", "/sys", "/etc/alternatives",
                    *glob.glob("/etc/java*"), JAVA_HOME]
# As in examples/container/Dockerfile.
ENTRYPOINT = ["/opt/cadastre/bin/cadastre"]
IMAGE_ENVIRONMENT = {"LC_ALL": "C.UTF-8", "CADASTRE_CONF": "/etc/cadastre/cadastre-site.properties",
                     "CADASTRE_LOGS_DIR": "/var/log/cadastre", "PATH": "/opt/cadastre/bin:/usr/bin:/bin", "JAVA_HOME": JAVA_HOME}
IMAGE_ENVIRONMENT |= zip(("KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT"), API_URL.removeprefix("https://").split(":"))
API_TLS = ssl.create_default_context(cafile=DIRECTORY / "apiserver.crt")
# The kubelet does not verify the certificate of a probe's target either.
PROBE_TLS = ssl._create_unverified_context()


def api(path: str, method: str = "GET", body: Object | None = None) -> Any:
    headers = {"Authorization": "Bearer " + (DIRECTORY / "token").read_text().strip(),
               "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"}
    request = urllib.request.Request(API_URL + path, json.dumps(body).encode() if body else None, headers, method=method)
    with urllib.request.urlopen(request, context=API_TLS) as response:
        return json.load(response)


def by_name(path: str) -> dict[str, Object]:
    return {item["metadata"]["name"]: item for item in api(path)["items"]}


def provision_volumes() -> None:
    volumes = by_name("/api/v1/persistentvolumes")
    for claim in api("/api/v1/persistentvolumeclaims")["items"]:
        reference = {key: claim["metadata"][key] for key in ("namespace", "name", "uid")}
        if reference["uid"] not in volumes:
            spec = claim["spec"]
            api("/api/v1/persistentvolumes", "POST", {"metadata": {"name": reference["uid"]}, "spec": {
                "claimRef": reference, "capacity": spec["resources"]["requests"], "accessModes": spec["accessModes"],
                "storageClassName": spec.get("storageClassName", ""),
                "hostPath": {"path": str(DIRECTORY / "volumes" / reference["uid"])}}})


def issue_certificates(namespace: str) -> None:
    path = f"/api/v1/namespaces/{namespace}/secrets"
    secrets = by_name(path)
    for certificate in by_name(f"/apis/cert-manager.io/v1/namespaces/{namespace}/certificates").values():
        spec = certificate["spec"]
        name, annotations = spec["secretName"], {"spec": json.dumps(spec, sort_keys=True)}
        if spec.get("isCA") or secrets.get(name, {}).get("metadata", {}).get("annotations") == annotations:
            continue
        data = issue_certificate(spec, DIRECTORY)
        secret = {"metadata": {"name": name, "annotations": annotations}, "data": data}
        api(*((f"{path}/{name}", "PUT") if name in secrets else (path, "POST")), secret)


def sources_of(namespace: str) -> Sources:
    kinds = ("configmaps", "secrets", "persistentvolumeclaims")
    return Sources(*(by_name(f"/api/v1/namespaces/{namespace}/{kind}") for kind in kinds))


class Pod:
    """Runs the containers of a pod one after the other. The last one is its only regular container."""

    def __init__(self, pod: Object) -> None:
        self.name, self.spec = pod["metadata"]["name"], pod["spec"]
        self.directory = DIRECTORY / "pods" / pod["metadata"]["namespace"] / self.name
        self.address = f"127.0.0.{10 + int(pod['metadata']['labels'].get('apps.kubernetes.io/pod-index', 99))}"
        self.waiting = self.spec.get("initContainers", []) + self.spec["containers"]
        self.process: subprocess.Popen[bytes] | None = None
        self.volumes: dict[str, Path] = {}
        namespace = pod["metadata"]["namespace"]
        token = api(f"/api/v1/namespaces/{namespace}/serviceaccounts/{self.spec['serviceAccountName']}/token", "POST", {"spec": {}})
        self.account = {"token": token["status"]["token"].encode(), "namespace": namespace.encode(),
                        "ca.crt": (DIRECTORY / "apiserver.crt").read_bytes()}

    def update_volumes(self, sources: Sources) -> None:
        group = self.spec["securityContext"]["fsGroup"]
        for volume in self.spec["volumes"]:
            claim = volume.get("persistentVolumeClaim")
            directory = (DIRECTORY / "volumes" / sources.claims[claim["claimName"]]["metadata"]["uid"] if claim
                         else self.directory / "volumes" / volume["name"])
            self.volumes[volume["name"]] = directory
            make_volume(directory, group)
            if kind := volume.get("projected") or volume.get("configMap"):
                contents = self.account if volume["name"].startswith("kube-api-access") else sources.files(volume)
                fill_volume(directory, contents, kind["defaultMode"])

    def start(self, container: Object, hosts: str) -> None:
        root, launcher = self.directory / "root", self.directory / container["name"]
        (root / "etc").mkdir(parents=True, exist_ok=True)
        (root / "etc/hosts").write_text(hosts)
        (root / "etc/passwd").write_text("cadastre:x:10001:0::/nonexistent:/usr/sbin/nologin\n")
        # As in the image, but owned by root: the root directory is read-only for the container.
        (root / "tmp").mkdir(exist_ok=True)
        if not container["securityContext"].get("readOnlyRootFilesystem"):
            (root / "tmp").chmod(0o1777)
        # Java looks up the mount point of a file, so the root directory must be one.
        mounts = {"/": str(root), "/opt/cadastre": INSTALLATION} | {path: path for path in HOST_DIRECTORIES if os.path.exists(path)}
        mounts |= {mount["mountPath"]: str(self.volumes[mount["name"]]) for mount in container["volumeMounts"]
                   if mount["name"] in self.volumes}
        environment = IMAGE_ENVIRONMENT | environment_of(self.name, container)
        write_chroot_launcher(launcher, root, mounts, self.spec["securityContext"], environment)
        command = command_of(container, ENTRYPOINT, environment)
        if "ports" in container:
            command.append("-Dcadastre.master.bind.address=" + self.address)
        with open(f"{launcher}.log", "wb") as log:
            self.process = subprocess.Popen([launcher, *command], stdout=log, stderr=log, start_new_session=True)

    def advance(self, hosts: str) -> None:
        if self.waiting and (not self.process or self.process.poll() == 0):
            self.start(self.waiting.pop(0), hosts)

    def is_running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def is_ready(self) -> bool:
        if self.waiting or not self.is_running():
            return False
        container = self.spec["containers"][0]
        try:
            for probe in (container[key]["httpGet"] for key in container if key.endswith("Probe")):
                port = next(port["containerPort"] for port in container["ports"] if port["name"] == probe["port"])
                url = f"{probe['scheme']}://{self.address}:{port}{probe['path']}"
                urllib.request.urlopen(url, timeout=10, context=PROBE_TLS).close()
        except OSError:
            return False
        return True

    def stop(self, seconds: int) -> None:
        if self.process and self.is_running():
            self.process.terminate()
            try:
                self.process.wait(seconds)
            except subprocess.TimeoutExpired:
                os.killpg(self.process.pid, signal.SIGKILL)
                self.process.wait()
        shutil.rmtree(self.directory, ignore_errors=True)


def run_pods(namespace: str, running: dict[str, Pod]) -> None:
    """Takes one step towards the desired state. `running` has the pods of this namespace by their uid."""
    path = f"/api/v1/namespaces/{namespace}"
    pods = {pod["metadata"]["uid"]: pod for pod in api(path + "/pods")["items"] if "nodeName" in pod["spec"]}
    for uid in running.keys() - pods.keys():
        running.pop(uid).stop(0)
    sources = sources_of(namespace)
    hosts = "127.0.0.1 localhost " + os.uname().nodename + "\n" + "".join(
        f"127.0.0.{10 + i} {name}-{i}.{service} {name}-{i}.{service}.{namespace}.svc\n"
        for service in by_name(path + "/services")
        for name in by_name(f"/apis/apps/v1/namespaces/{namespace}/statefulsets") for i in range(9))
    for uid, current in pods.items():
        url = f"{path}/pods/{current['metadata']['name']}"
        if "deletionTimestamp" in current["metadata"]:
            if uid in running:
                running.pop(uid).stop(current["spec"]["terminationGracePeriodSeconds"])
            api(url, "DELETE", {"gracePeriodSeconds": 0, "preconditions": {"uid": uid}})
            continue
        if uid not in running:
            running[uid] = Pod(current)
        pod = running[uid]
        try:
            pod.update_volumes(sources)
        except KeyError as missing:
            print(pod.name, "waits for", missing, flush=True)
            continue
        pod.advance(hosts)
        ready = str(pod.is_ready())
        if not any(item["type"] == "Ready" and item["status"] == ready for item in current["status"].get("conditions", [])):
            condition = {"type": "Ready", "status": ready, "lastTransitionTime": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}
            phase = "Running" if ready == "True" else current["status"]["phase"]
            api(url + "/status", "PATCH", {"metadata": {"uid": uid}, "status": {"phase": phase, "conditions": [condition]}})


def report_idle_pods(namespace: str) -> None:
    path = f"/api/v1/namespaces/{namespace}/pods"
    live_nodes = by_name("/api/v1/nodes?labelSelector=!dead")
    for name, pod in by_name(path).items():
        if pod["spec"].get("nodeName") not in live_nodes:
            continue
        uid = {"uid": pod["metadata"]["uid"]}
        if "deletionTimestamp" in pod["metadata"]:
            api(f"{path}/{name}", "DELETE", {"gracePeriodSeconds": 0, "preconditions": uid})
        elif pod["status"]["phase"] == "Pending":
            status = {"phase": "Running", "conditions": [{"type": "Ready", "status": "False"}]}
            api(f"{path}/{name}/status", "PATCH", {"metadata": uid, "status": status})


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    running: dict[str, dict[str, Pod]] = {}
    try:
        while True:
            try:
                provision_volumes()
                for namespace in by_name("/api/v1/namespaces?labelSelector=run-pods"):
                    issue_certificates(namespace)
                    run_pods(namespace, running.setdefault(namespace, {}))
                for namespace in by_name("/api/v1/namespaces?labelSelector=idle-pods"):
                    report_idle_pods(namespace)
            except urllib.error.HTTPError as error:
                # Usually an object changed after it was listed. The next round sees its new state.
                print(error.url, error.read(), flush=True)
            time.sleep(1)
    finally:
        for pods in running.values():
            for pod in pods.values():
                pod.stop(0)


if __name__ == "__main__":
    main()
