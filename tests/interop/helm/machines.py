"""Stands in for the kubelets and the DNS of six machines in three zones.

Kubernetes' own controllers and scheduler decide which pods exist. A thread starts and stops their commands (pod.py), and reports
their readiness. A service's name resolves to its ready endpoints. `bin/kubectl` runs `exec` in a pod's namespaces.
"""
import shlex
import threading
import traceback

from cluster_site import shell
from helm.chart import kubectl
from helm.control_plane import NAMESPACE
from helm.pod import Pod

ZONES = {f"machine-{nth}": "abc"[nth % 3] for nth in range(6)}
DISKS, LOOK_EVERY_S = 8, 0.4
KUBECTL = """#!/bin/sh
[ "$1" != -n ] || shift 2
[ "$1" = exec ] || exec {kubectl} "$@"
if [ "$2" = -i ]; then shift; else exec </dev/null; fi
pod=$2
shift 3
exec sh "$(dirname "$0")/$pod.exec" "$@"
"""


class Machines:
    def __init__(self, api, domain):
        self.api, self.domain, self.bin = api, domain, api.folder / "bin"
        self.pods, self.history, self.failure = {}, [], ""
        self.ending, self.thread = threading.Event(), threading.Thread(target=self.run)
        self.bin.mkdir()
        (self.bin / "kubectl").write_text(KUBECTL.format(kubectl=shlex.quote(str(kubectl() / "kubectl"))))
        (self.bin / "kubectl").chmod(0o755)
        shell("echo 1 >/proc/sys/net/ipv4/ip_forward")
        for name, zone in ZONES.items():
            api.create("/api/v1/nodes", {"metadata": {"name": name, "labels": {"kubernetes.io/hostname": name, "topology.kubernetes.io/zone": zone}},
                                         "status": {"capacity": {"cpu": "64", "memory": "256Gi", "pods": "100"}}})
        for nth in range(DISKS):
            api.create("/api/v1/persistentvolumes", {"metadata": {"name": f"disk-{nth}"}, "spec": {
                "capacity": {"storage": "1Ti"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": str(api.folder / f"disk-{nth}")}}})
        self.thread.start()

    def stop(self):
        self.ending.set()
        self.thread.join()
        for pod in self.pods.values():
            pod.remove()

    def run(self):
        try:
            while not self.ending.wait(LOOK_EVERY_S):
                hosts = "".join(self.host_lines())
                for described in self.api.items("pods").values():
                    if "deletionTimestamp" in described["metadata"]:
                        self.end(described["metadata"])
                    elif pod := self.pods.get(described["metadata"]["name"]) or self.begin(described):
                        pod.set_hosts(hosts)
                        pod.keep_running()
                        self.report(pod, described["status"])
        except Exception:
            self.failure = traceback.format_exc()

    def begin(self, described):
        """Returns None while the pod has no machine, or lacks a secret."""
        secrets, spec = self.api.items("secrets?fieldSelector=type!=helm.sh/release.v1"), described["spec"]
        if "nodeName" not in spec or any(volume["secret"]["secretName"] not in secrets for volume in spec["volumes"] if "secret" in volume):
            return None
        disks = {name: self.api.folder / claim["spec"]["volumeName"] for name, claim in self.api.items("persistentvolumeclaims").items()
                 if "volumeName" in claim["spec"]}
        pod = Pod(described, self.api.folder / f"pod-{len(self.history)}", len(self.history), secrets, disks)
        (self.bin / f"{pod.name}.exec").write_text(f'exec {shlex.join(pod.inside)} "$@"\n')
        self.history.append(pod)
        self.pods[pod.name] = pod
        return pod

    def report(self, pod, status):
        ready = str(pod.passes("readinessProbe"))
        if ("Ready", ready) not in [(one["type"], one["status"]) for one in status.get("conditions", [])]:
            self.api.call("PATCH", f"pods/{pod.name}/status", {"status": {
                "phase": "Running", "podIP": pod.ip, "podIPs": [{"ip": pod.ip}], "conditions": [{"type": "Ready", "status": ready}]}})

    def end(self, metadata):
        if pod := self.pods.get(metadata["name"]):
            pod.stop()
            if pod.is_running():
                return
            self.pods.pop(pod.name).remove()
        self.api.call("DELETE", f"pods/{metadata['name']}", {"gracePeriodSeconds": 0, "preconditions": {"uid": metadata["uid"]}})

    def host_lines(self):
        services = self.api.items("services")
        for piece in self.api.items("endpointslices", "discovery.k8s.io").values():
            service = piece["metadata"]["labels"]["kubernetes.io/service-name"]
            for endpoint in piece["endpoints"] or []:
                if service in services and endpoint["conditions"]["ready"]:
                    hosts = [service, *([f"{endpoint['hostname']}.{service}"] if "hostname" in endpoint else [])]
                    names = [host + end for host in hosts for end in ("", f".{NAMESPACE}.svc", f".{NAMESPACE}.svc.{self.domain}")]
                    outside = services[service]["metadata"].get("annotations", {}).get("external-dns.alpha.kubernetes.io/hostname", "")
                    yield f"{endpoint['addresses'][0]} {' '.join(names)} {outside}\n"

    def said(self):
        waiting = "".join(f"--- {name} has no machine: {pod['status']}\n" for name, pod in self.api.items("pods").items() if "nodeName" not in pod["spec"])
        return self.failure + waiting + "".join(f"--- {pod.name} said:\n{pod.log()[-1200:]}" for pod in self.history[-6:])
