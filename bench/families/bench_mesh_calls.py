"""The callers of the family `mesh`. They note each answer with its time, and never repeat a call."""
# mypy: disallow-untyped-defs
import asyncio
import re
import ssl
import threading
import time
from collections.abc import Callable
from typing import NamedTuple

from broker import wait_until

REQUEST = b"POST / HTTP/1.1\r\nHost: bench\r\nContent-Length: 4\r\n\r\ncall"
LIMIT_S = 10


class Answer(NamedTuple):
    time: float
    status: int  # 0: the connection failed
    body: str


class Caller:
    """One connection. With `tls` it calls a `mesh` endpoint of `service`."""

    def __init__(self, port: int, tls: Callable[[], ssl.SSLContext] | None = None, service: str = "", reconnects: bool = False) -> None:
        self.port, self.tls, self.reconnects = port, tls, reconnects
        self.name = f"{service}.service.sluice" if tls else None
        self.answers: list[Answer] = []
        self.streams: tuple[asyncio.StreamReader, asyncio.StreamWriter] | None = None

    async def exchange(self) -> tuple[int, str]:
        self.streams = self.streams or await asyncio.open_connection("127.0.0.1", self.port, ssl=self.tls() if self.tls else None, server_hostname=self.name)
        reader, writer = self.streams
        writer.write(REQUEST)
        head = (await reader.readuntil(b"\r\n\r\n")).lower()
        body = await reader.readexactly(int(re.findall(rb"content-length: (\d+)", head)[0]))
        if self.reconnects or b"connection: close" in head:
            self.close()
        return int(head.split()[1]), body.decode()

    async def call(self) -> None:
        try:
            async with asyncio.timeout(LIMIT_S):
                status, body = await self.exchange()
        except (OSError, EOFError, IndexError) as error:
            status, body = 0, repr(error)
            self.close()
        self.answers.append(Answer(time.monotonic(), status, body))

    def close(self) -> None:
        if self.streams:
            self.streams[1].transport.abort()
        self.streams = None


class Load:
    """During the `with`, each caller calls once in `every_s`. Their turns spread evenly over that time."""

    def __init__(self, callers: list[Caller], every_s: float) -> None:
        self.callers, self.every_s, self.ends = callers, every_s, False
        self.thread = threading.Thread(target=lambda: asyncio.run(self.run_all()))

    def __enter__(self) -> "Load":
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.ends = True
        self.thread.join()

    async def run_all(self) -> None:
        await asyncio.gather(*(self.run(caller, nth / len(self.callers)) for nth, caller in enumerate(self.callers)))

    async def run(self, caller: Caller, phase: float) -> None:
        while not self.ends:
            await asyncio.sleep((phase * self.every_s - time.monotonic()) % self.every_s)
            await caller.call()
        caller.close()

    def settle(self, holds: Callable[[Answer], bool], what: str, calls: int = 10) -> None:
        """Waits until the latest `calls` answers of each caller are new, and satisfy `holds`."""
        counts = [(one.answers, len(one.answers) + calls) for one in self.callers]

        def unsettled() -> list[list[Answer]]:
            return [answers[-calls:] for answers, count in counts if len(answers) < count or not all(map(holds, answers[-calls:]))]
        try:
            wait_until(lambda: not unsettled(), what, pause_s=0.2)
        except AssertionError as error:
            raise RuntimeError(f"bench: the run is void: {error}. {len(unsettled())} callers have answers such as {unsettled()[:1]}") from None

    def answers(self) -> list[Answer]:
        return [answer for caller in self.callers for answer in caller.answers]
