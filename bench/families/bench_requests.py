"""Requests and replies against nats-server, whose clients have SendAsap: one in flight by the blocking call, and 64."""
import bench_nats as peer
from bench_figures import Figure, Table

TENTHS = 10
WARM = 1000
MANY = 64


def run(options):
    figures = {}
    for mode in peer.PINNED:
        def figure(name, unit, bound, at_least=False, digits=0):
            return Figure("requests", f"{mode}: {name}", unit, "nats-server", bound, at_least=at_least, digits=digits)
        figures[mode] = {
            "p50": figure("one in flight, p50", "us", 1),
            "p99": figure("one in flight, p99", "us", 1.25),
            "rate": figure(f"{MANY} in flight", "requests/s", 1.5, at_least=True),
            "cpu": figure(f"{MANY} in flight, CPU a request of broker and clients", "us", None, digits=2),
        }
    for number in range(options.rounds):
        for mode, cpus in peer.PINNED.items():
            into = figures[mode]
            with peer.Both(number, cpus) as both:
                one = both.pair(mode="requests", warm=WARM, seconds_tenths=TENTHS)
                for name in ("p50", "p99"):
                    into[name].add(*(run[f"{name}_us"] for run in one))
                many = both.pair(mode="requests", in_flight=MANY, warm=WARM, seconds_tenths=TENTHS)
                into["rate"].add(*(run["per_second"] for run in many))
                into["cpu"].add(*(run["server_cpu_us"] + run["client_cpu_us"] for run in many))
    return Table("requests", "requests and replies, 128 B, an echo", [
        f"{peer.versions()}, and SendAsap. {TENTHS / 10:g} s each; caller and responder have a connection of their own.",
        *(f"{mode.capitalize()}: {peer.placed(mode)}." for mode in peer.PINNED),
    ], [figure for group in figures.values() for figure in group.values()])
