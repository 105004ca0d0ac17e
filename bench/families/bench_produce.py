"""Producing at full rate: CPU a GB and throughput against the floor, and what limits them.

Each round starts the servers fresh. The floor writes over a file that was written before, as its rules say; a log that
only grows cannot, so a floor that writes into a file that was only allocated stands beside, without a bound. The first GiB is the cold figure (memory and page cache that the machine never
touched are dear); it warms up what comes then: at least three times the journal, so that checkpoints and the spill are in it.
"""
import bench_servers as servers
from bench_figures import Figure, Table

COLD_MIB = 1024


def run(options):
    cpu = Figure("produce", "CPU a GB", "s", "floor", 2.0)
    rate = Figure("produce", "throughput", "MB/s", "floor", 0.6, at_least=True, digits=0)
    cold_cpu = Figure("produce", "CPU a GB, first GiB after the start", "s", "floor", None)
    cold_rate = Figure("produce", "throughput, first GiB after the start", "MB/s", "floor", None, digits=0)
    fresh_rate = Figure("produce", "throughput against a floor on new ground", "MB/s", "floor", 0.9, at_least=True, digits=0)
    mib = max(1024, 3 * options.journal_mib)
    seen: dict[str, list[dict]] = {"floor": [], "floor on new ground": [], "broker": []}
    io = "unknown"
    for _ in range(options.rounds):
        runs = {}
        for name in seen:
            with servers.Scratch() as directory:
                server: servers.Peer | servers.Broker
                if name == "floor":
                    server = servers.Peer("bench_floor", directory / "floor", options.journal_mib)
                elif name != "broker":
                    server = servers.Peer("bench_floor", directory / "floor", 2 * (COLD_MIB + mib), 0, "new")
                else:
                    server = broker = servers.Broker(directory, options.journal_mib)
                    broker.topic("bench")
                    io = broker.io_name
                cold = servers.measured(server, directory, mib=COLD_MIB, **servers.PIPELINED)
                warm = servers.measured(server, directory, mib=mib, **servers.PIPELINED)
                server.stop()
            runs[name] = (cold, warm)
            seen[name].append(warm)
        for (cold, warm), figure in [((cold_cpu, cpu), "cpu_s_per_gb"), ((cold_rate, rate), "mb_per_s")]:
            cold.add(runs["floor"][0][figure], runs["broker"][0][figure])
            warm.add(runs["floor"][1][figure], runs["broker"][1][figure])
        fresh_rate.add(runs["floor on new ground"][1]["mb_per_s"], runs["broker"][1]["mb_per_s"])
    table = Table("produce", "1 KiB records in 64 KiB batches, acks=all", [
        f"{mib} MiB of batches after {COLD_MIB} MiB to warm up, journal {options.journal_mib} MiB, {servers.PIPELINED['in_flight']} requests in flight.",
        f"Servers on one core, the load generator on another. Every journal write is synced (O_DIRECT, dsync); engine {io}.",
    ], [cpu, rate, fresh_rate, cold_cpu, cold_rate])
    table.notes += [servers.what_limits(name, runs) for name, runs in seen.items()]
    return table
