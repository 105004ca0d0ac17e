"""Seven clients of registries behind one interface. Each has its own home, and keeps no image between two calls.

The engines also have their own /run and /var/lib. So they cannot reach a Docker or the images of this machine.
"""
import abc
import contextlib
import json
import os
import subprocess
import sysconfig
import tempfile
from pathlib import Path

from broker import spawn, wait_until
from helm.chart import helm_4
from images import programs
from images.archives import LOCAL_NAME, PAYLOAD, chart_of, image_of, payload_in

LIMIT_S = 180


class Failed(AssertionError):
    """A command has failed. The message has its output."""


class Tool(contextlib.ExitStack):
    """An `image` is REPOSITORY:TAG. Without `ca` the registry speaks plaintext."""

    program = ""
    plaintext_flag = "--plain-http"

    def __init__(self, scratch: Path, address: str, ca: Path | None) -> None:
        super().__init__()
        self.home, self.address = Path(tempfile.mkdtemp(dir=scratch)), address
        self.flags = [] if ca else [self.plaintext_flag]
        prefix = self.prefix()
        self.before = ["env", "-C", self.home, f"HOME={self.home}", f"TMPDIR={self.home}", f"SSL_CERT_FILE={ca or ''}",
                       f"PATH={prefix}/bin:{prefix}/sbin:{os.environ['PATH']}"]
        self.options: list[str] = []
        self.start()

    @staticmethod
    @abc.abstractmethod
    def prefix() -> Path:
        """Fetches the program, and returns the folder above its bin/."""

    @abc.abstractmethod
    def push(self, image: str, payload: bytes) -> None: ...

    @abc.abstractmethod
    def pull(self, image: str) -> bytes | None:
        """Returns the payload."""

    def start(self) -> None:
        """Prepares the home, and starts a daemon if the client needs one."""

    def login(self, user: str, secret: str, *group: str) -> None:
        self.run(*group, "login", "-u", user, "--password-stdin", self.address, given=secret)

    def run(self, *words: str, given: str = "") -> str:
        done = subprocess.run([*self.before, self.program, *self.options, *words], input=given, capture_output=True, text=True, timeout=LIMIT_S)
        if done.returncode != 0:
            raise Failed(f"{self.program} {' '.join(words)} ended with {done.returncode}:\n{done.stdout[-1000:]}{done.stderr[-3000:]}")
        return done.stdout

    def at(self, image: str) -> str:
        return f"{self.address}/{image}"

    def file(self, content: bytes, name: str = "in.tar") -> str:
        (self.home / name).write_bytes(content)
        return name

    def take(self, name: str = "out.tar") -> bytes:
        content = (self.home / name).read_bytes()
        (self.home / name).unlink()
        return content


class Crane(Tool):
    program, prefix = "crane", staticmethod(programs.crane_prefix)

    def login(self, user: str, secret: str) -> None:
        super().login(user, secret, "auth")

    def push(self, image: str, payload: bytes, architecture: str = "amd64") -> None:
        self.run("push", self.file(image_of(payload, architecture)), self.at(image))

    def pull(self, image: str, *flags: str) -> bytes | None:
        self.run("pull", *flags, self.at(image), "out.tar")
        return payload_in(self.take())


class Oras(Tool):
    program, prefix = "oras", staticmethod(programs.oras_prefix)

    def push(self, image: str, payload: bytes) -> None:
        self.run("push", *self.flags, "-a", "org.opencontainers.image.created=2020-01-01T00:00:00Z", self.at(image), self.file(payload, PAYLOAD))

    def pull(self, image: str) -> bytes:
        self.run("pull", *self.flags, "-o", "out", self.at(image))
        return self.take(f"out/{PAYLOAD}")


class Helm(Tool):
    program, prefix = "helm", staticmethod(lambda: helm_4().parent)

    def login(self, user: str, secret: str) -> None:
        super().login(user, secret, "registry")

    def push(self, image: str, payload: bytes) -> None:
        folder, last = image.rsplit("/", 1)
        chart = self.file(chart_of(payload, *last.split(":")), "in.tgz")
        os.utime(self.home / chart, (1, 1))  # the manifest has the file's time
        self.run("push", *self.flags, chart, f"oci://{self.at(folder)}")

    def pull(self, image: str) -> bytes | None:
        repository, version = image.split(":")
        self.run("pull", *self.flags, f"oci://{self.at(repository)}", "--version", version)
        return payload_in(self.take(f"{Path(repository).name}-{version}.tgz"))


class Engine(Tool):
    """A program of Debian that keeps state in the system's folders."""

    def start(self) -> None:
        mounts = "".join(f"mkdir -p .{folder}; mount -n --bind .{folder} {folder}; " for folder in ("/run", "/var/lib", "/dev/shm"))
        libraries = f"lib/{sysconfig.get_config_var('MULTIARCH')}"
        self.before += [f"LD_LIBRARY_PATH={self.prefix() / libraries}:{self.prefix().parent / libraries}",
                        "unshare", "--mount", "sh", "-ec", mounts + 'exec "$@"', "sh"]

    def serve(self, socket: str, *command: str) -> None:
        """Starts a daemon, and waits for its socket. Its children end with it."""
        log_path = self.home / f"{command[0]}.log"
        with open(log_path, "wb") as log:
            daemon = self.enter_context(spawn([*self.before, "unshare", "--pid", "--mount-proc", "--kill-child", *command], log))
        self.callback(daemon.kill)
        wait_until(lambda: (self.home / socket[1:]).exists() or daemon.poll() is not None, f"{command[0]} listens", LIMIT_S)
        assert daemon.poll() is None, log_path.read_text()

    def serve_containerd(self) -> str:
        socket = "/run/test-containerd.sock"
        config = b'version = 2\ndisabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]'
        self.serve(socket, "containerd", "--address", socket, "--config", self.file(config, "containerd.toml"))
        return socket

    def accept_unsigned_images(self) -> None:
        (self.home / ".config/containers").mkdir(parents=True)
        self.file(b'{"default": [{"type": "insecureAcceptAnything"}]}', ".config/containers/policy.json")


class Skopeo(Engine):
    program, prefix, plaintext_flag = "skopeo", staticmethod(programs.containers_prefix), "--tls-verify=false"

    def start(self) -> None:
        super().start()
        self.accept_unsigned_images()

    def push(self, image: str, payload: bytes) -> None:
        self.run("copy", *self.flags, f"oci-archive:{self.file(image_of(payload))}", f"docker://{self.at(image)}")

    def pull(self, image: str) -> bytes | None:
        self.run("copy", *self.flags, f"docker://{self.at(image)}", "oci-archive:out.tar")
        return payload_in(self.take())


class Containerd(Engine):
    program, prefix = "ctr", staticmethod(programs.docker_prefix)

    def start(self) -> None:
        super().start()
        self.options = ["--address", self.serve_containerd()]

    def login(self, user: str, secret: str) -> None:
        """ctr speaks plaintext on loopback, unless a file of hosts says otherwise."""
        (self.home / self.address).mkdir(exist_ok=True)
        self.file(f'server = "https://{self.address}"\n[host]'.encode(), f"{self.address}/hosts.toml")
        self.flags = ["--user", f"{user}:{secret}", "--hosts-dir", str(self.home)]

    def push(self, image: str, payload: bytes) -> None:
        self.run("images", "import", "--no-unpack", self.file(image_of(payload)))
        try:
            self.run("images", "push", *self.flags, self.at(image), LOCAL_NAME)
        finally:
            self.run("images", "remove", "--sync", LOCAL_NAME)

    def pull(self, image: str) -> bytes | None:
        self.run("images", "pull", *self.flags, "--snapshotter", "native", self.at(image))
        self.run("images", "export", "out.tar", self.at(image))
        self.run("images", "remove", "--sync", self.at(image))
        return payload_in(self.take())


class DockerCommands(Engine):
    def push(self, image: str, payload: bytes) -> None:
        self.run("load", "-i", self.file(image_of(payload)))
        self.run("tag", LOCAL_NAME, self.at(image))
        try:
            self.run("push", *self.flags, self.at(image))
        finally:
            self.run("rmi", LOCAL_NAME, self.at(image))

    def pull(self, image: str) -> bytes | None:
        self.run("pull", *self.flags, self.at(image))
        self.run("save", "-o", "out.tar", self.at(image))
        self.run("rmi", self.at(image))
        return payload_in(self.take())


class Docker(DockerCommands):
    program, prefix = "docker", staticmethod(programs.docker_prefix)

    def start(self) -> None:
        super().start()
        socket, config = "/run/test-docker.sock", json.dumps({"deprecated-key-path": str(self.home / "key.json")})
        self.options, self.flags = ["--host", f"unix://{socket}"], []
        self.serve(socket, "dockerd", *self.options, "--containerd", self.serve_containerd(), "--iptables=false", "--ip-forward=false",
                   "--bridge=none", "-s", "vfs", "--config-file", self.file(config.encode(), "daemon.json"))


class Podman(DockerCommands):
    program, prefix, plaintext_flag = "podman", staticmethod(programs.containers_prefix), "--tls-verify=false"

    def start(self) -> None:
        super().start()
        self.accept_unsigned_images()
        self.options = ["--storage-driver=vfs", "--cgroup-manager=cgroupfs", "--events-backend=none", f"--network-config-dir={self.home}",
                        f"--conmon={self.prefix()}/bin/conmon", f"--runtime={self.prefix()}/sbin/runc"]


ALL = [Skopeo, Podman, Docker, Containerd, Crane, Oras, Helm]
