"""A load for HTTP servers, light enough for one core: raw sockets, and no parser beyond the end of a response."""
# mypy: disallow-untyped-defs
import contextlib
import select
import socket
import time
from collections.abc import Callable, Iterator

LIMIT_S = 60


def request(method: str, target: str, body: str = "") -> bytes:
    return (f"{method} {target} HTTP/1.1\r\nHost: bench\r\nContent-Type: application/x-www-form-urlencoded\r\n"
            f"Content-Length: {len(body)}\r\n\r\n{body}").encode()


@contextlib.contextmanager
def connections(address: str, count: int) -> Iterator[list[socket.socket]]:
    host, port = address.split(":")
    with contextlib.ExitStack() as stack:
        yield [stack.enter_context(socket.create_connection((host, int(port)))) for _ in range(count)]


def ask(connection: socket.socket, message: bytes) -> bytes:
    """For responses that come in one piece."""
    connection.sendall(message)
    response = connection.recv(1 << 16)
    if not response.startswith(b"HTTP/1.1 20"):
        raise RuntimeError(f"bench: {message[:80]!r} got {response[:300]!r}")
    return response


@contextlib.contextmanager
def watching(sockets: list[socket.socket]) -> Iterator[tuple[select.epoll, dict[int, socket.socket]]]:
    with select.epoll() as poll:
        for one in sockets:
            poll.register(one, select.EPOLLIN)
        yield poll, {one.fileno(): one for one in sockets}


def rate(sockets: list[socket.socket], message: Callable[[int], bytes], count: int, good: Callable[[bytes], bool] | None = None) -> float:
    """Each socket has one message under way. Returns the answers a second."""
    good = good or (lambda answer: answer.startswith(b"HTTP/1.1 20"))
    with watching(sockets) as (poll, by_number):
        begun, answered = time.perf_counter(), 0
        for sent, one in enumerate(sockets, 1):
            one.send(message(sent - 1))
        while answered < count:
            for number, _ in poll.poll(LIMIT_S) or [(-1, 0)]:
                answer = by_number[number].recv(1 << 16)
                if not good(answer):
                    raise RuntimeError(f"bench: the answer is {answer[:300]!r}")
                answered += 1
                if sent < count:
                    by_number[number].send(message(sent))
                    sent += 1
        return count / (time.perf_counter() - begun)


def until_all_have(sockets: list[socket.socket], marker: bytes, cause: Callable[[], object]) -> float:
    """Returns the milliseconds from `cause()` until each socket has received the marker."""
    with watching(sockets) as (poll, by_number):
        waiting, begun = set(by_number), time.perf_counter()
        cause()
        while waiting:
            for number, _ in poll.poll(LIMIT_S) or [(-1, 0)]:
                if marker in by_number[number].recv(1 << 16):
                    waiting.discard(number)
        return (time.perf_counter() - begun) * 1000


def percentile(values: list[float], share: float) -> float:
    return sorted(values)[int(share * (len(values) - 1))]
