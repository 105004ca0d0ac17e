"""Durable publishing against JetStream: publishers that each wait for the acknowledgement of one message, each with a
connection of its own, and all on one, as the threads of one service."""
import bench_nats as peer
from bench_figures import Figure, Table

PUBLISHERS = 32
TENTHS = 10
CONNECTIONS = {"": PUBLISHERS, ", one connection": 1}


def run(options):
    rate, cpu = {}, {}
    shapes = {mode + suffix: (mode, count) for suffix, count in CONNECTIONS.items() for mode in peer.PINNED}
    for shape in shapes:
        rate[shape] = Figure("durable", f"{shape}: acknowledged", "messages/s", "JetStream", 10, at_least=True, digits=0)
        cpu[shape] = Figure("durable", f"{shape}: broker's CPU a message", "us", "JetStream", None, digits=1)
    for number in range(options.rounds):
        for shape, (mode, connections) in shapes.items():
            with peer.Both(number, peer.PINNED[mode], jetstream=True) as both:
                runs = both.pair(mode="durable", size=1024, publishers=PUBLISHERS, connections=connections,
                                 warm=20 * PUBLISHERS, seconds_tenths=TENTHS)
            rate[shape].add(*(run["per_second"] for run in runs))
            cpu[shape].add(*(run["server_cpu_us"] for run in runs))
    return Table("durable", f"{PUBLISHERS} synchronous publishers of 1 KiB, durable topic, acks=all", [
        f"{peer.versions()}; JetStream file storage with sync_interval always.", f"{TENTHS / 10:g} s each.",
        "Every publisher has a connection of its own, or all share one.",
        "One subscriber (JetStream: an ordered consumer) verifies all acknowledged messages.",
        *(f"{mode.capitalize()}: {peer.placed(mode)}." for mode in peer.PINNED),
    ], [*rate.values(), *cpu.values()])
