"""Five nodes with authentication and two gateways. They begin as release 0.3.0, and get an archive with their upgrade.

Each node has a network of its own (cluster_site.py) and a small file system, so that a test can fill it.
"""
import collections
import contextlib
import http.client
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess

import broker
import growth
from cluster_site import LIMIT_S, Site, output

RELEASE, NODES, DISK_BYTES = "eaffbbfe", 5, 2 << 30
CALL_LIMIT_S = 10
SETTINGS = {"auth.new_directory": "guarded", "topics.auto_create": "false", "log.retention_check_ms": "5000", "cluster.calm_ms": "5000",
            "mesh.certificate_lifetime_ms": "600000", "auth.token_lifetime_ms": "300000"}
GATEWAY_USER = ["--gateway", "sluice-gateway", "--monitor", "--call", ">", "--serve", "soak", "--produce", "soak.>", "--consume", "soak.>",
                "--group", "soak.>", "--produce", "otlp_>", "--own", "objects.oci.>"]
APPLICATION = ["--own", "soak.>", "--own", "objects.soak.>", "--serve", "soak", "--serve", "web", "--call", "soak", "--call", "web",
               "--configure", "soak", "--write-keys", "soak/>", "--own-images", "soak/>", "--produce", "otlp_logs.>", "--consume", "otlp_>"]


@contextlib.contextmanager
def mounted_disks():
    """Yields the nodes' file systems. Only the real root can mount them, so this comes before the namespaces."""
    with contextlib.ExitStack() as stack:
        directory = broker.scratch_directory()
        stack.callback(shutil.rmtree, directory)
        points = [directory / f"disk-{nth + 1}" for nth in range(NODES)]
        for point in points:
            point.mkdir()
            with open(point.with_suffix(".ext4"), "wb") as image:
                image.truncate(DISK_BYTES)
            output(["mkfs.ext4", "-q", "-m", "0", "-E", "lazy_itable_init=0,lazy_journal_init=0", image.name])
            output(["mount", "-o", "loop", image.name, point])
            stack.callback(output, ["umount", "--lazy", point])
        yield points


class Gateway:
    """It listens on loopback in the clients' network, so its ports are fixed."""

    def __init__(self, site, nth):
        self.site, self.name, self.process, self.is_ready = site, f"gateway-{nth + 1}", None, False
        self.ports = {"listen": 8000 + nth, "admin-listen": 8010 + nth, "otlp": 4318 + nth, "registry": 5000 + nth}
        self.program, self.nats_port = site.released / "sluice-gateway", 4222 + nth
        self.log_path = site.directory / f"{self.name}.log"

    def start(self):
        flags = [word for name, port in self.ports.items() for word in (f"--{name}", f"127.0.0.1:{port}")]
        with open(self.log_path, "ab") as log:
            self.process = broker.spawn([self.program, *flags, "--broker", f"file:{self.site.directory / 'front.line'}", "--stop-delay", "100ms",
                                         "--cache-dir", self.site.directory / self.name, "--webhook-allow", "127.0.0.1"], log)
        broker.wait_until(lambda: self.ask("admin-listen", "GET", "/readyz")[0] == 200, f"{self.name} is ready", LIMIT_S, 0.2)
        self.is_ready = True

    def end(self, how):
        self.is_ready = False
        assert self.process.poll() is None, f"{self.name} has ended by itself with {self.process.returncode}"
        self.process.send_signal(how)
        self.process.communicate(timeout=LIMIT_S)

    def connect(self, port):
        return http.client.HTTPConnection("127.0.0.1", self.ports[port], timeout=2 * CALL_LIMIT_S)

    def ask(self, port, method, target, body=None, headers=None):
        """Returns the status, the body and the headers. The status is None without an answer."""
        with contextlib.closing(self.connect(port)) as connection:
            try:
                connection.request(method, target, body, headers or {})
                answer = connection.getresponse()
                return answer.status, answer.read(), answer.headers
            except (OSError, http.client.HTTPException):
                return None, b"", {}

    def log(self):
        return self.log_path.read_text(errors="replace")


class SoakSite(Site):
    """`released` is the directory with the release's programs. Topics keep their records for `retention_s`."""

    names = tuple(f"m{nth + 1}.example" for nth in range(NODES))

    def __init__(self, released, disks, retention_s):
        super().__init__(**SETTINGS)
        self.released, self.disks, self.gateways, self.lines = released, disks, [], {}
        self.retention = [f"retention.ms={retention_s * 1000}", f"segment.ms={retention_s * 100}"]
        self.compaction = [f"delete.retention.ms={retention_s * 1000}", f"max.compaction.lag.ms={retention_s * 100}"]
        self.archive_hour_ms = retention_s * 1000 // 50  # so that a day's points end within the run

    def start(self):
        self.nodes = self.hosts
        for node, disk in zip(self.nodes, self.disks):
            node.program, node.data = str(self.released / "sluiced"), disk / "data"
            node.start()

    def join(self):
        for nth in range(1, NODES):
            self.sluice("cluster", "join", at=nth, given=self.sluice("cluster", "invite"))
        self.await_whole()
        self.name_members(self.nodes)

    def open(self):
        """Forms the cluster, and adds its users and gateways."""
        self.join()
        self.sluice("cluster", "defaults", *self.retention, "--yes")
        for user, permissions in (("operator", ["--admin"]), ("front", GATEWAY_USER), ("app", APPLICATION)):
            self.lines[user] = self.sluice("auth", "user", "add", user, *permissions).strip()
        (self.directory / "front.line").write_text(self.lines["front"])
        self.secret_of_app = re.search(r":(slu_[\w-]+)@", self.lines["app"])[1]
        self.gateways = [Gateway(self, nth) for nth in range(2)]
        for gateway in self.gateways:
            gateway.start()

    def environment(self, user="app"):
        return os.environ | {"SLUICE_BROKER": self.lines[user], "HOME": str(self.directory)}

    def call(self, *words, user="app", given=b""):
        """Runs the command line, which may fail during a fault. It must not hang."""
        return subprocess.run([self.program, "--timeout", str(CALL_LIMIT_S), *map(str, words)], input=given, capture_output=True,
                              env=self.environment(user), timeout=LIMIT_S)

    def must(self, *words, user="app"):
        done = self.call(*words, user=user)
        assert done.returncode == 0, f"sluice {' '.join(map(str, words))} has ended with {done.returncode}: {done.stderr.decode()}"
        return done.stdout.decode()

    def kafka_settings(self):
        return {"bootstrap.servers": ",".join(f"{node.name}:9092" for node in self.nodes), "security.protocol": "SASL_SSL",
                "ssl.ca.location": str(self.ca), "sasl.mechanism": "SCRAM-SHA-512", "sasl.username": "app", "sasl.password": self.secret_of_app,
                "socket.timeout.ms": 5000, "topic.metadata.refresh.interval.ms": 1000, "reconnect.backoff.max.ms": 500, "log_level": 0}

    def upgrade(self, check):
        """`check` waits until the clients have made progress."""
        (self.directory / "archive").mkdir()
        (self.directory / "archive.key").write_text(os.urandom(32).hex())
        for node in self.nodes:
            with self.stopped(node):
                node.program = os.environ["SLUICED"]
                node.settings |= {"archive.url": self.directory / "archive", "archive.key_file": self.directory / "archive.key",
                                  "archive.every_ms": 30_000, "archive.hour_ms": self.archive_hour_ms, "archive.keep_days": 1}
                check()
            self.await_whole()
        for gateway in self.gateways:
            gateway.end(signal.SIGTERM)
            gateway.program, gateway.ports["nats"] = self.program.with_name("sluice-gateway"), gateway.nats_port
            gateway.start()
            check()
        self.sluice("cluster", "upgrade", "--finish")

    @contextlib.contextmanager
    def filled(self, node):
        """Another program takes all space, also what the node frees meanwhile."""
        filler = node.data.with_name("filler")

        def is_reported():
            with open(filler, "ab") as file, contextlib.suppress(OSError):
                os.posix_fallocate(file.fileno(), 0, DISK_BYTES)
            return b'"disk_full"' in self.call("cluster", "status", "-o", "json", user="operator").stdout
        broker.wait_until(is_reported, "the status names the full disk", LIMIT_S, 0.5)
        yield
        filler.unlink()

    @contextlib.contextmanager
    def gateway_killed(self, gateway):
        gateway.end(signal.SIGKILL)
        yield
        gateway.start()

    def restore(self):
        """All nodes lose their disks after a last point of the archive, and come back from it."""
        self.sluice("archive", "now")
        for node in self.nodes:
            node.kill()
        for node in self.nodes:
            shutil.rmtree(node.data)
        output([*self.nodes[0].command(), "recover", "--archive", "--nodes", str(NODES), "--yes"])
        for node in self.nodes:
            node.start()
        self.join()

    def topic_sizes(self):
        topics = json.loads(self.must("topic", "list", "-o", "json", user="operator"))
        return collections.Counter({topic["name"]: topic["bytes"] for topic in topics})

    def resources(self):
        sample = {}
        for node, disk in zip(self.nodes, self.disks):
            space = os.statvfs(disk)
            sample |= growth.of_process(node.name, node.process.pid)
            sample[f"{node.name}: MiB on disk"] = (space.f_blocks - space.f_bfree) * space.f_frsize / growth.MIB
        for gateway in self.gateways:
            sample |= growth.of_process(gateway.name, gateway.process.pid)
        archived = 0
        for path in pathlib.Path(self.directory / "archive").rglob("*"):
            with contextlib.suppress(FileNotFoundError):
                archived += path.stat().st_size
        return sample | {"archive: MiB on disk": archived / growth.MIB}

    def said(self):
        return "\n".join([super().said(), *(f"--- {gateway.name} said:\n{gateway.log()[-1500:]}" for gateway in self.gateways)])
