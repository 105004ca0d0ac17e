"""The same batches into 1,000 partitions round robin as into one: rate and CPU, checkpoints included.

Both are written once, straight to their segments, but a thousand partitions need a sync for each batch. One partition
that has to go through the journal stands beside.
"""
import bench_servers as servers
from bench_figures import Figure, Table

PARTITIONS = 1000
WARM_MIB = 1024
ONE, MANY, JOURNALED = "1 partition", f"{PARTITIONS} partitions", "1 partition through the journal"
SETTINGS = {ONE: {}, MANY: {}, JOURNALED: {"log.run_bytes": 0}}


def run(options):
    rate = Figure("partitions", "throughput", "MB/s", ONE, 0.8, at_least=True, digits=0)
    cpu = Figure("partitions", "CPU a GB", "s", ONE, None)
    journaled = Figure("partitions", "throughput against one through the journal", "MB/s", JOURNALED, None, digits=0)
    mib = max(1024, 3 * options.journal_mib)
    seen: dict[str, list[dict]] = {name: [] for name in SETTINGS}
    for _ in range(options.rounds):
        for name, settings in SETTINGS.items():
            partitions = PARTITIONS if name == MANY else 1
            with servers.Scratch() as directory:
                broker = servers.Broker(directory, options.journal_mib, settings=settings)
                broker.topic("bench", partitions)
                servers.measured(broker, directory, partitions=partitions, mib=WARM_MIB, **servers.PIPELINED)
                seen[name].append(servers.measured(broker, directory, partitions=partitions, mib=mib, **servers.PIPELINED))
                broker.stop()
        last = {name: runs[-1] for name, runs in seen.items()}
        rate.add(last[ONE]["mb_per_s"], last[MANY]["mb_per_s"])
        cpu.add(last[ONE]["cpu_s_per_gb"], last[MANY]["cpu_s_per_gb"])
        journaled.add(last[JOURNALED]["mb_per_s"], last[MANY]["mb_per_s"])
    return Table("partitions", f"{PARTITIONS} partitions round robin against one, the same 64 KiB batches, acks=all", [
        f"{mib} MiB of batches after {WARM_MIB} MiB to warm up, journal {options.journal_mib} MiB, "
        f"{servers.PIPELINED['in_flight']} requests in flight.",
    ], [rate, cpu, journaled], [servers.what_limits(name, runs) for name, runs in seen.items()])
