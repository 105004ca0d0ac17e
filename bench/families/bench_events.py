"""Fire-and-forget against nats-server: how many messages a second from one publisher to one subscriber and to eight, at
which CPU, and how long they are under way at 80 % of that."""
import bench_nats as peer
from bench_figures import Figure, Table

TENTHS = 10           # of a second, each run
WARM = 100_000
WINDOW = 16_384
FANS = 8


def figures_of(mode):
    def figure(name, unit, bound, at_least=False, digits=0):
        return Figure("events", f"{mode}: {name}", unit, "nats-server", bound, at_least=at_least, digits=digits)
    return {
        "rate": figure("1 to 1", "messages/s", 3 if mode == "pinned" else 1.5, at_least=True),
        "cpu": figure("1 to 1, CPU a message of broker and clients", "us", 0.7, digits=3),
        "server_cpu": figure("1 to 1, CPU a message of the broker", "us", 0.7, digits=3),
        "p99": figure("1 to 1, p99 at 80 % of nats-server's rate", "us", 1),
        "p99_own": figure("1 to 1, p99 at 80 % of each one's own rate", "us", None),
        "fan": figure(f"1 to {FANS}", "messages/s to each", 1.5, at_least=True),
    }


def run(options):
    figures = {mode: figures_of(mode) for mode in peer.PINNED}
    for number in range(options.rounds):
        for mode, cpus in peer.PINNED.items():
            into = figures[mode]
            with peer.Both(number, cpus) as both:
                theirs, ours = both.pair(mode="full", window=WINDOW, warm=WARM, seconds_tenths=TENTHS)
                into["rate"].add(theirs["per_second"], ours["per_second"])
                into["cpu"].add(*(run["server_cpu_us"] + run["client_cpu_us"] for run in (theirs, ours)))
                into["server_cpu"].add(theirs["server_cpu_us"], ours["server_cpu_us"])
                rates = [int(0.8 * run["per_second"]) for run in (theirs, ours)]
                paced = {"mode": "paced", "window": WINDOW, "warm": 1000, "seconds_tenths": TENTHS}
                same = both.pair(rate=rates[0], **paced)
                into["p99"].add(*(run["p99_us"] for run in same))
                own = peer.load(both.sluice, both.load_cpus, rate=rates[1], **paced)
                into["p99_own"].add(same[0]["p99_us"], own["p99_us"])
                fan = both.pair(mode="full", subscribers=FANS, window=WINDOW, warm=WARM // FANS, seconds_tenths=TENTHS)
                into["fan"].add(*(run["per_second"] for run in fan))
    return Table("events", "fire-and-forget, 128 B, memory topic (nats: a subject)", [
        f"{peer.versions()}. {TENTHS / 10:g} s each, at most {WINDOW} messages that not every subscriber has; each client has a connection "
        "of its own. Counted at the subscribers, sequence and checksum verified. Time is from the schedule.",
        *(f"{mode.capitalize()}: {peer.placed(mode)}." for mode in peer.PINNED),
    ], [figure for group in figures.values() for figure in group.values()])
