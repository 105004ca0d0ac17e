"""The time from `sluice topic delete` to the next acknowledged record, when all three disks are full. It is a row of `failover`."""
import base64
import contextlib
import json
import os
import pathlib
import subprocess
import time

import bench_nodes as nodes
import bench_servers as servers
import small_disk
from bench_figures import Figure

GOAL_MS = 10_000
SETTINGS = {"journal.capacity_bytes": "1GiB", "journal.file_bytes": "64MiB", "disk.reserve_bytes": "16MiB", "disk.min_free_bytes": "64MiB"}


def start_on_small_disk(stack: contextlib.ExitStack, point: pathlib.Path) -> nodes.Node:
    point.mkdir()
    if why_not := small_disk.mount_small(point.with_suffix(".image"), point):
        raise RuntimeError(f"no small file system can be mounted: {why_not}")
    stack.callback(small_disk.run, "umount", "--lazy", str(point))
    return nodes.start(stack, point / "node", 1, SETTINGS)


def sluice(members: list[nodes.Node], *words: str, given: bytes = b"") -> subprocess.CompletedProcess[bytes]:
    brokers = ",".join(f"127.0.0.1:{node.native_port}" for node in members)
    return subprocess.run([servers.BUILD / "sluice", "--broker", brokers, *words], input=given, capture_output=True, timeout=nodes.LIMIT_S)


def fill(members: list[nodes.Node]) -> None:
    """Produces until the cluster refuses. Two full disks suffice for that, so a file takes the last room of the third."""
    lines = (base64.b64encode(os.urandom(7_500)) + b"\n") * 800
    while sluice(members, "produce", "clicks", "--compression", "none", "--timeout", "5", given=lines).returncode == 0:
        pass

    def all_are_full() -> bool:
        for node in members:
            space = os.statvfs(node.data)
            with open(node.directory / "filler", "ab") as filler:
                filler.write(bytes(max(0, space.f_bavail * space.f_frsize - 60 * small_disk.MIB)))
        faults = json.loads(sluice(members, "cluster", "status", "--output", "json").stdout)["faults"]
        return [fault["code"] for fault in faults].count("disk_full") == len(members)
    servers.process.wait_until(all_are_full, "all disks are full")


def pause_ms() -> float:
    with servers.Scratch() as directory, contextlib.ExitStack() as stack:
        members = [start_on_small_disk(stack, directory / str(nth)) for nth in range(3)]
        nodes.join(members[0], members[1:])
        nodes.leads(members[0])
        nodes.command(members[0], "topic", "create", "clicks", "orders")
        fill(members)
        begun = time.monotonic()
        sluice(members, "topic", "delete", "clicks", "--yes").check_returncode()
        sluice(members, "produce", "orders", "next").check_returncode()
        took_s = time.monotonic() - begun
    return took_s * 1000


def figure(rounds: int) -> Figure:
    measured = Figure("failover", "after `topic delete` with all disks full", "ms", "", GOAL_MS, digits=0)
    for _ in range(rounds):
        measured.add(None, pause_ms())
    return measured
