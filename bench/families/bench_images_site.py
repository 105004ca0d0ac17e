"""The processes of the family `images`, and a client of registries that costs almost nothing."""
# mypy: disallow-untyped-defs
import contextlib
import hashlib
import http.client
import json
import os
import pathlib
import socket
import subprocess
import threading
import time
import urllib.parse

import bench_load
import bench_nodes
import bench_servers as servers
from bench_gateway_site import Server, require
from images.programs import crane_prefix, docker_registry_program

MIB = 1 << 20
REPOSITORY = "bench/large"


class Blob:
    """A file of random bytes. renew() changes its end, so that no registry has it yet."""

    def __init__(self, path: pathlib.Path, mib: int) -> None:
        self.path, self.size, self.hash = path, mib * MIB, hashlib.sha256()
        with open(path, "wb") as file:
            for _ in range(mib - 1):
                file.write(piece := os.urandom(MIB))
                self.hash.update(piece)
        self.renew()

    def renew(self) -> None:
        whole, end = self.hash.copy(), os.urandom(MIB)
        whole.update(end)
        self.digest = f"sha256:{whole.hexdigest()}"
        with open(self.path, "r+b") as file:
            file.seek(self.size - MIB)
            file.write(end)


class Registry:
    """`pids` are the processes whose CPU counts."""

    def __init__(self, port: int, pids: list[int]) -> None:
        self.port, self.pids = port, pids

    def cpu_seconds(self) -> float:
        return sum(time.clock_gettime(~pid << 3 | 2) for pid in self.pids)  # see clock_getcpuclockid(3)

    def request(self, method: str, target: str, **headers: str) -> contextlib.closing[http.client.HTTPConnection]:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=bench_nodes.LIMIT_S)
        connection.putrequest(method, target)
        for name, value in (headers or {"Content_Length": "0"}).items():
            connection.putheader(name.replace("_", "-"), value)
        connection.endheaders()
        return contextlib.closing(connection)

    @staticmethod
    def location(connection: http.client.HTTPConnection, status: int) -> str:
        answer = connection.getresponse()
        require(answer.status == status, f"the registry answered {answer.status} {answer.read()!r}")
        return urllib.parse.urlsplit(answer.headers["Location"])._replace(scheme="", netloc="").geturl()

    def upload(self, blob: Blob, until: threading.Event | None = None) -> tuple[str, int]:
        """Sends one chunked PATCH, as docker does. With `until` it repeats the blob. Returns the location and the bytes."""
        with self.request("POST", f"/v2/{REPOSITORY}/blobs/uploads/") as connection:
            location, sent = self.location(connection, 202), 0
        with self.request("PATCH", location, Transfer_Encoding="chunked") as connection, open(blob.path, "rb") as file:
            while not (until.is_set() if until else sent == blob.size):
                connection.sock.sendall(b"%x\r\n" % MIB, socket.MSG_MORE)
                sent += connection.sock.sendfile(file, sent % blob.size, MIB)
                connection.sock.sendall(b"\r\n", socket.MSG_MORE)
            connection.send(b"0\r\n\r\n")
            return self.location(connection, 202), sent

    def push(self, blob: Blob) -> None:
        location, _ = self.upload(blob)
        with self.request("PUT", f"{location}{'&' if '?' in location else '?'}digest={blob.digest}") as connection:
            self.location(connection, 201)

    def pull(self, blob: Blob) -> None:
        with self.request("GET", f"/v2/{REPOSITORY}/blobs/{blob.digest}") as connection:
            answer, buffer = connection.getresponse(), bytearray(MIB)
            received = sum(iter(lambda: answer.readinto(buffer), 0))
        require((answer.status, received) == (200, blob.size), f"a pull got {answer.status} with {received} bytes")

    def pull_with_crane(self, blob: Blob) -> None:
        """crane checks the digest."""
        subprocess.run([crane_prefix() / "bin/crane", "blob", f"127.0.0.1:{self.port}/{REPOSITORY}@{blob.digest}"], stdout=subprocess.DEVNULL,
                       env={"HOME": blob.path.parent}, check=True)


class ImageSite(contextlib.ExitStack):
    """All processes share the cores and one disk, and end with the `with`."""

    def __init__(self) -> None:
        super().__init__()
        self.scratch = self.enter_context(servers.Scratch())

    def node(self, io_engine: str = "auto") -> bench_nodes.Node:
        node = bench_load.broker(self.scratch)
        node.io_engine = io_engine
        self.callback(node.start().kill)
        return node

    def sluice(self, *nodes: bench_nodes.Node) -> Registry:
        bench_nodes.command(nodes[0], "bucket", "create", "oci", "--max-size", "1000GiB")
        server = self.enter_context(Server(self.scratch))
        server.run(pathlib.Path(os.environ["SLUICED"]).with_name("sluice-gateway"), "--broker", f"127.0.0.1:{nodes[0].native_port}",
                   "--listen", "127.0.0.1:0", "--registry", f"127.0.0.1:{server.port}", "--cache-dir", "")
        require(server.process.stdout.readline().startswith(b"sluice-gateway ready"), server.log())
        return Registry(server.port, [one.process.pid for one in (server, *nodes)])

    def docker_registry(self) -> Registry:
        server = self.enter_context(Server(self.scratch))
        config = {"version": "0.1", "log": {"level": "error", "accesslog": {"disabled": True}}, "http": {"addr": f"127.0.0.1:{server.port}"},
                  "storage": {"filesystem": {"rootdirectory": str(server.folder)}, "cache": {"blobdescriptor": "inmemory"}}}
        server.run(docker_registry_program(), "serve", server.write("config.yml", json.dumps(config)))
        return Registry(server.port, [server.process.pid])
