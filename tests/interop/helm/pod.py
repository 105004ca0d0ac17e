"""Runs the command of one pod in namespaces, with the user, variables, files and probes of its spec. It needs root.

This machine's /usr and the built programs stand in for the image. All mounts belong to the pod's own mount namespace.
Volumes belong to root and to the pod's fsGroup, as under a kubelet.
"""
import base64
import http.client
import json
import os
import re
import shlex
import subprocess
import time

from cluster_site import shell
from helm.chart import expand, image_says, programs

RESTART_AFTER_S = 2
# A kubelet sets these for a service named sluice, unless the pod declines them.
SERVICE_LINKS = {"SLUICE_PORT": "tcp://198.51.100.9:4150", "SLUICE_SERVICE_HOST": "198.51.100.9", "SLUICE_GATEWAY_PORT": "tcp://198.51.100.8:80"}


class Pod:
    def __init__(self, described, folder, nth, secrets, disks):
        """`disks` has the folder of each claim. `nth` chooses the address."""
        self.metadata, self.spec = described["metadata"], described["spec"]
        self.name, [self.container] = self.metadata["name"], self.spec["containers"]
        self.folder, self.root, self.ip = folder, folder / "root", f"192.0.2.{4 * nth + 2}"
        self.group = self.spec["securityContext"].get("fsGroup")
        self.process, self.started, self.starts, self.stopping, self.hosts = None, 0.0, 0, False, ""
        script = f"{self.mounts(secrets, disks)}; hostname {self.spec.get('hostname', self.name[:63])}; echo; exec cat"
        self.holder = subprocess.Popen(["unshare", "--net", "--mount", "--uts", "sh", "-ec", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert self.holder.stdout.readline(), script
        enter, router = ["nsenter", f"--target={self.holder.pid}", "--net", "--mount", "--uts"], f"192.0.2.{4 * nth + 1}"
        shell(f"ip link add wire{nth} type veth peer name wire netns {self.holder.pid}; ip address add {router}/30 dev wire{nth}; ip link set wire{nth} up")
        shell(f"ip address add {self.ip}/30 dev wire; ip link set wire up; ip link set lo up; ip route add default via {router}", enter)
        ids = dict(zip(("runAsUser", "runAsGroup"), image_says("USER").split(":"))) | self.spec["securityContext"]
        self.inside = [*enter, "/usr/sbin/chroot", str(self.root), "setpriv", f"--reuid={ids['runAsUser']}", f"--regid={ids['runAsGroup']}",
                       f"--groups={self.group}" if self.group else "--clear-groups", "--no-new-privs", "--bounding-set=-all",
                       "env", "-i", "PATH=/programs:/usr/bin", *(f"{name}={value}" for name, value in self.variables().items())]

    def variables(self):
        def field(path):
            name, key = re.fullmatch(r"metadata\.(\w+)(?:\['(.*)'\])?", path).groups()
            return self.metadata.get(name, {}).get(key, "") if key else self.metadata[name]
        own = {one["name"]: one.get("value") or field(one["valueFrom"]["fieldRef"]["fieldPath"]) for one in self.container.get("env", [])}
        return (SERVICE_LINKS if self.spec["enableServiceLinks"] else {}) | own

    def mounts(self, secrets, disks):
        """Makes the pod's files, and returns the commands that mount them."""
        volumes = {volume["name"]: self.make_volume(volume, secrets, disks) for volume in self.spec["volumes"]}
        binds = [("/usr", "/usr", True), (programs(), "/programs", True), ("/proc", "/proc", True), ("/dev", "/dev", True),
                 *((volumes[mount["name"]], mount["mountPath"], mount.get("readOnly")) for mount in self.container["volumeMounts"])]
        for path in ("/etc", *(path for _, path, _ in binds)):
            (self.root / path[1:]).mkdir(parents=True)
        for name in ("bin", "lib", "lib64"):
            (self.root / name).symlink_to(f"usr/{name}")
        (self.root / "etc/nsswitch.conf").write_text("hosts: files\n")
        return "; ".join(shlex.join(["mount", "--bind", *(["--read-only"] if read_only else []), str(source), f"{self.root}{path}"])
                         for source, path, read_only in [(self.root, "", True), *binds])

    def make_volume(self, volume, secrets, disks):
        claim = volume.get("persistentVolumeClaim")
        folder = disks[claim["claimName"]] if claim else self.folder / volume["name"]
        folder.mkdir(parents=True, exist_ok=True)
        if claim:
            (folder / "lost+found").mkdir(0o700, exist_ok=True)
        elif secret := volume.get("secret"):
            data = secrets[secret["secretName"]]["data"]
            (folder / "..data").mkdir()
            for item in secret.get("items") or [{"key": key, "path": key} for key in data]:
                file = folder / "..data" / item["path"]
                file.write_bytes(base64.b64decode(data[item["key"]]))
                file.chmod(secret["defaultMode"])
                (folder / item["path"]).symlink_to(f"..data/{item['path']}")
        else:
            folder.chmod(0o777)
        if self.group and (folder.stat().st_gid != self.group or self.spec["securityContext"].get("fsGroupChangePolicy") != "OnRootMismatch"):
            for path in (folder, *folder.rglob("*")):
                os.chown(path, -1, self.group)
                path.chmod(path.stat().st_mode | (0o440 if "secret" in volume else 0o660) | (0o2110 if path.is_dir() else 0))
        return folder

    def set_hosts(self, lines):
        text = f"127.0.0.1 localhost\n{self.ip} {self.name}\n{lines}"
        if text != self.hosts:
            self.hosts = text
            (self.root / "etc/hosts.new").write_text(text)
            (self.root / "etc/hosts.new").replace(self.root / "etc/hosts")

    def is_running(self):
        return self.process is not None and self.process.poll() is None

    def keep_running(self):
        if self.is_running() or time.monotonic() < self.started + RESTART_AFTER_S:
            return
        words = [*(self.container.get("command") or json.loads(image_says("ENTRYPOINT"))), *self.container["args"]]
        with open(self.folder / "log", "a") as log:
            self.process = subprocess.Popen([*self.inside, *(expand(word, self.variables()) for word in words)], stdout=log, stderr=log)
        self.started, self.starts = time.monotonic(), self.starts + 1

    def passes(self, probe):
        asked = self.container[probe]
        connection = http.client.HTTPConnection(self.ip, asked["httpGet"]["port"], timeout=asked["timeoutSeconds"])
        try:
            connection.request("GET", asked["httpGet"]["path"])
            return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()

    def stop(self):
        if not self.stopping and self.is_running():
            self.process.terminate()
        self.stopping = True

    def remove(self):
        for process in filter(None, (self.process, self.holder)):
            process.kill()
            process.communicate()

    def log(self):
        return (self.folder / "log").read_text() if self.starts else ""
