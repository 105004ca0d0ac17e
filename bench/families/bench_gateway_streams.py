"""Many streams of server-sent events. Only the server's CPU and memory count, so this load need not be fast."""
# mypy: disallow-untyped-defs
import contextlib
import http.client
import re
import resource
import socket
import ssl

from bench_gateway_site import require
from bench_http import LIMIT_S, request

EVENT_BYTES = 100
STREAMS_AN_ADDRESS = 500
DATA = re.compile(rb"^data: (.*)\n", re.MULTILINE)


def allow_files(count: int) -> None:
    """Servers that start later inherit the limit."""
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    require(most >= count, f"it needs {count} open files, and `ulimit -Hn` allows {most}. Raise that, or lower --streams")
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))


def read_until(stream: socket.socket, marker: bytes) -> bytes:
    received = b""
    while marker not in received:
        piece = stream.recv(4096)
        require(piece, "a stream has ended")
        received += piece
    return received


class Audience(contextlib.ExitStack):
    """Reads /live, and posts to /in."""

    def __init__(self, port: int, tls: ssl.SSLContext | None = None) -> None:
        super().__init__()
        self.port, self.tls, self.published = port, tls, 0
        self.streams: list[socket.socket] = []

    def connect(self) -> socket.socket:
        source = f"127.0.1.{1 + len(self.streams) // STREAMS_AN_ADDRESS}"
        plain = socket.create_connection(("127.0.0.1", self.port), LIMIT_S, (source, 0))
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return self.tls.wrap_socket(plain) if self.tls else plain

    def join(self, count: int, token: str = "") -> None:
        login = f"Authorization: Bearer {token}\r\n" if token else ""
        for _ in range(count):
            stream = self.enter_context(self.connect())
            stream.sendall(f"GET /live HTTP/1.1\r\nHost: bench\r\nAccept: text/event-stream\r\n{login}\r\n".encode())
            head = read_until(stream, b"\r\n\r\n")
            require(head.startswith(b"HTTP/1.1 200") and b"retry:" not in head, f"a stream was refused: {head!r}")
            self.streams.append(stream)

    def deliver(self) -> None:
        """Publishes one event. Every stream must get it, and no other."""
        self.published += 1
        value = f"{self.published:0{EVENT_BYTES}}"
        with self.connect() as publisher, http.client.HTTPResponse(publisher) as answer:
            publisher.sendall(request("POST", "/in", value))
            answer.begin()
            require(answer.status < 300, f"an event was refused: {answer.read()!r}")
        wanted, marker = [value.encode()], f"{value}\n".encode()
        for stream in self.streams:
            require(DATA.findall(read_until(stream, marker)) == wanted, "a stream got a wrong event")
