"""Several nodes on this machine, for the benchmarks of a cluster. They share all cores, so none of them spins."""
import contextlib
import json
import pathlib
import subprocess
from collections.abc import Iterator

import bench_servers as servers

LIMIT_S = 600
Node = servers.process.Broker


def command(node: Node, *words: str, given: str = "") -> str:
    return subprocess.run([servers.BUILD / "sluice", "--broker", node.data, *words], input=given, capture_output=True, text=True,
                          timeout=LIMIT_S, check=True).stdout


def leads(node: Node) -> list[int]:
    """The number of groups that each node leads, once all are in sync."""
    return [member["leads"] for member in json.loads(command(node, "cluster", "status", "--wait", "--output", "json"))["nodes"]]


def start(stack: contextlib.ExitStack, directory: pathlib.Path, shards: int, settings: dict[str, str]) -> Node:
    """A single node that ends with the stack."""
    own = {"kafka.advertise": "127.0.0.1", "loop.spin_us": "0", "http.listen": "", "dns.listen": ""}
    directory.mkdir()
    node = Node(directory, "--log-level", "warn", shards=shards, settings=own | settings).start()
    stack.callback(node.kill)
    return node


def join(member: Node, newcomers: list[Node]) -> None:
    for node in newcomers:
        command(node, "cluster", "join", given=command(member, "cluster", "invite"))


@contextlib.contextmanager
def three(directory: pathlib.Path, joined: bool, shards: int, settings: dict[str, str]) -> Iterator[list[Node]]:
    with contextlib.ExitStack() as stack:
        nodes = [start(stack, directory / str(nth), shards, settings) for nth in range(3)]
        join(nodes[0], nodes[1:] if joined else [])
        leads(nodes[0])
        yield nodes
