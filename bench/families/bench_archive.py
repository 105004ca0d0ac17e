"""The archive in MinIO: its rates against rclone, its cost for producers, its requests, and its memory."""
# mypy: disallow-untyped-defs
import argparse
import contextlib
import json
import os
import pathlib
import shutil
import sys
import time
from typing import Any, Iterator

import bench_kafka
import bench_load as load
import bench_servers as servers
from bench_figures import Figure, Table

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests/interop"))
from archive.servers import Minio, output_of  # noqa: E402

PARTITIONS, MIB, MB_PER_S, PACED_S, EVERY_S = 8, 1280, 20, 30, 10
LOAD = servers.BULK | {"partitions": PARTITIONS, "records": 16, "cpus": os.sched_getaffinity(0)}


class Site:
    def __init__(self, directory: pathlib.Path, minio: Any) -> None:
        self.directory, self.minio, self.broker = directory, minio, load.broker(directory)
        (directory / "key").write_text(os.urandom(32).hex())

    def restart_with_archive(self, every_s: int = 86_400) -> None:
        self.broker.settings |= self.minio.settings | {"archive.key_file": self.directory / "key", "archive.every_ms": f"{every_s}s"}
        self.broker.restart()

    def point(self) -> None:
        output_of(pathlib.Path(self.broker.program).with_name("sluice"), "archive", "now", "--broker", self.broker.data)

    def rclone(self, *words: object) -> str:
        return str(output_of(*self.minio.rclone_command(*words)))

    def stored(self, figure: str) -> int:
        return int(json.loads(self.rclone("size", "--json", ":s3:acme/sluice"))[figure])


@contextlib.contextmanager
def site_with(partitions: int) -> Iterator[Site]:
    with servers.Scratch() as directory, Minio(directory / "minio") as minio:
        site = Site(directory, minio)
        try:
            bench_kafka.make_topic(site.broker.start(), "bench", partitions).close()
            yield site
        finally:
            site.broker.kill()


def first_upload(mib: int) -> dict[str, float]:
    """Returns the rates in MiB/s, and the memory that the archive adds."""
    with site_with(PARTITIONS) as site:
        broker, found = site.broker, {}

        @contextlib.contextmanager
        def timed(name: str) -> Iterator[None]:
            os.sync()
            began = time.monotonic()
            yield
            os.sync()
            found[name] = mib / (time.monotonic() - began)
        servers.measured(broker, site.directory, mib=mib, **LOAD)
        without = load.resident_mib(broker.restart(), "VmHWM")
        with timed("rclone up"):
            site.rclone("copy", "--include", "/group-*/*/*.log", broker.data, ":s3:acme/peer")
        with timed("upload"):
            site.restart_with_archive()
            site.point()
        found["memory"] = load.resident_mib(broker, "VmHWM") - without
        broker.kill()
        shutil.rmtree(broker.data)
        with timed("rclone down"):
            site.rclone("copy", ":s3:acme/peer", site.directory / "peer")
        with timed("restore"):
            output_of(*broker.command(), "recover", "--archive", "--yes")
    return found


def paced(with_archive: bool) -> dict[str, float]:
    with site_with(PARTITIONS) as site:
        site.restart_with_archive(EVERY_S) if with_archive else site.broker.restart()
        warm = servers.measured(site.broker, site.directory, mib=MB_PER_S * 5, mb_per_s=MB_PER_S, **LOAD)
        found: dict[str, float] = servers.measured(site.broker, site.directory, mib=MB_PER_S * PACED_S, mb_per_s=MB_PER_S, **LOAD)
        if with_archive:
            site.point()
            found |= {"produced": found["bytes"] + warm["bytes"], "uploaded": site.stored("bytes")}
    return found


def puts_of_a_round(partitions: int) -> int:
    with site_with(partitions) as site:
        site.restart_with_archive()
        site.point()
        before = site.stored("count")
        with contextlib.closing(load.wire.Connection(site.broker, load.LIMIT_S)) as connection:
            connection.send(load.produce_frame("bench", range(partitions), load.batch(500)))
            load.base_offsets(connection.reply()[1])
        site.point()
        return site.stored("count") - before


def run(options: argparse.Namespace) -> Table:
    upload, restore = (Figure("archive", name, "MiB/s", "rclone", 0.7, at_least=True, digits=0) for name in ("first upload", "restore"))
    tail = Figure("archive", f"producers' p99, with a round each {EVERY_S} s", "us", "no archive", 1.5, digits=0)
    volume = Figure("archive", "uploaded for busy partitions", "MB", "produced", 1.1, digits=0)
    puts = Figure("archive", "PUTs of a round with 10,000 slow partitions", "requests", "with 10", 2, digits=0)
    small, large = (Figure("archive", f"further memory in the upload of {mib} MiB", "MiB", "", 192, digits=0) for mib in (MIB // 10, MIB))
    for _ in range(options.rounds):
        found = first_upload(MIB)
        upload.add(found["rclone up"], found["upload"])
        restore.add(found["rclone down"], found["restore"])
        large.add(None, found["memory"])
        plain, found = paced(False), paced(True)
        tail.add(plain["p99_us"], found["p99_us"])
        volume.add(found["produced"] / 1e6, found["uploaded"] / 1e6)
    small.add(None, first_upload(MIB // 10)["memory"])
    puts.add(puts_of_a_round(10), puts_of_a_round(10_000))
    return Table("archive", "the archive, with MinIO on the same machine", [
        f"One node with its defaults has {MIB} MiB in {PARTITIONS} partitions, and `rclone copy` moves the same segments. Each time ends with a sync.",
        f"For the p99, producers write {MB_PER_S} MB/s in 16 KiB batches for {PACED_S} s. The requests and the smaller upload are counted once.",
    ], [upload, restore, tail, volume, puts, small, large])
