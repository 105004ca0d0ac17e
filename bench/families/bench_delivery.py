"""From publishing to delivery on a durable topic at 10,000 messages a second, sync included, against the time of the
floor's write and sync of as many messages of that size (bench/floor.cc, which spins as the broker does)."""
import bench_nats as peer
import bench_servers as servers
from bench_figures import Figure, Table

RATE = 10_000
SIZE = 1024
TENTHS = 20
FLOOR_MIB = 64
SPIN_US = 50
ALLOWED_US = 100


def floor(directory):
    """(at the same rate, one by one)"""
    server = servers.Peer("bench_floor", directory / "floor", FLOOR_MIB, SPIN_US)
    runs = [servers.end_load(servers.start_load("bench_produce", server.port, record_bytes=SIZE, seconds=TENTHS // 10, **load))
            for load in ({"in_flight": 128, "per_s": RATE}, {"in_flight": 1})]
    server.stop()
    return runs


def run(options):
    p99 = Figure("delivery", f"p99, less the {ALLOWED_US} us that are allowed", "us", "floor", 2, digits=0)
    p50 = Figure("delivery", "p50", "us", "floor", None, digits=0)
    alone = Figure("delivery", "p99 against the floor with one in flight", "us", "floor", None, digits=0)
    for _ in range(options.rounds):
        with servers.Scratch() as directory:
            theirs, one_by_one = floor(directory)
            server_cpus, load_cpus = peer.PINNED["pinned"]
            sluice = peer.Sluice(directory, server_cpus)
            ours = peer.load(sluice, load_cpus, mode="paced", durable=1, stamp="sent", rate=RATE, size=SIZE, warm=1000,
                             seconds_tenths=TENTHS)
            sluice.stop()
        p99.add(theirs["p99_us"], max(ours["p99_us"] - ALLOWED_US, 0))
        p50.add(theirs["p50_us"], ours["p50_us"])
        alone.add(one_by_one["p99_us"], ours["p99_us"])
    return Table("delivery", f"publish to delivery on a durable topic, {RATE} messages/s of {SIZE} B, acks=all, sync included", [
        f"{TENTHS / 10:g} s each. The server on one core, clients on another. The broker has its defaults (journal writes O_DIRECT, "
        "dsync), the floor writes and syncs the same messages and acknowledges; its time is to the acknowledgement.",
    ], [p99, p50, alone])
