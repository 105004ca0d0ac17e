"""Three nodes on this machine, for the benchmarks of a cluster. They share all cores, so none of them spins."""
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


@contextlib.contextmanager
def three(directory: pathlib.Path, joined: bool, shards: int, settings: dict[str, str]) -> Iterator[list[Node]]:
    own = {"kafka.advertise": "127.0.0.1", "loop.spin_us": "0", "http.listen": "", "dns.listen": ""}
    with contextlib.ExitStack() as stack:
        nodes = []
        for nth in range(3):
            (directory / str(nth)).mkdir()
            nodes.append(Node(directory / str(nth), "--log-level", "warn", shards=shards, settings=own | settings).start())
            stack.callback(nodes[-1].kill)
        for node in nodes[1:] if joined else []:
            command(node, "cluster", "join", given=command(nodes[0], "cluster", "invite"))
        leads(nodes[0])
        yield nodes
