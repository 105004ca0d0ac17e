"""What the broker costs at a steady rate, and when its clients are silent, against nats-server."""
import bench_nats as peer
from bench_figures import Figure, Table

RATES = (0, 100, 10_000)
TENTHS = 15


def run(options):
    figures = {(mode, rate): Figure("rates", f"{mode}: broker at {rate} messages/s", "% of a core", "nats-server", 1, digits=3)
               for mode in peer.PINNED for rate in RATES}
    latency = {mode: Figure("rates", f"{mode}: p99 at {RATES[-1]} messages/s", "us", "nats-server", None, digits=0)
               for mode in peer.PINNED}
    for number in range(options.rounds):
        for mode, cpus in peer.PINNED.items():
            with peer.Both(number, cpus) as both:
                for rate in RATES:
                    runs = both.pair(mode="paced", rate=rate, warm=1000, seconds_tenths=TENTHS)
                    figures[mode, rate].add(*(100 * run["server_cpu_s"] / run["seconds"] for run in runs))
                latency[mode].add(*(run["p99_us"] for run in runs))
    return Table("rates", "the broker's CPU, one publisher and one subscriber of 128 B, memory topic", [
        f"{peer.versions()}. {TENTHS / 10:g} s each.", *(f"{mode.capitalize()}: {peer.placed(mode)}." for mode in peer.PINNED),
    ], [*figures.values(), *latency.values()])
