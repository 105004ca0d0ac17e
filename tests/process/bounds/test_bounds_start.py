"""A start after kill -9 reads a journal that is larger than the memory budget. The memory stays within the budget."""
import struct

import clients
import wire
from bounds import ABOVE_BUDGET, MIB, BoundsTest, scaled
from test_metrics import get, parse, total

PARTITIONS = 100
IN_FLIGHT = 8


class FullJournal(BoundsTest):
    runs_apart = 0
    capacity_mib, least_mib = scaled((1024, 400), (256, 72))
    settings = {"journal.capacity_bytes": f"{capacity_mib}MiB", "journal.file_bytes": f"{capacity_mib // 16}MiB"}

    def flags(self):
        return ("--metrics-listen", "127.0.0.1:0")

    def frame(self):
        """One small batch for each partition."""
        batch = wire.record_batch([b"x" * 100])
        parts = b"".join(struct.pack(">ii", partition, len(batch)) + batch for partition in range(PARTITIONS))
        return wire.request(wire.PRODUCE, 3, struct.pack(">hhii", -1, -1, 60_000, 1) + wire.string("small") +
                            struct.pack(">i", PARTITIONS) + parts)

    def offsets(self, connection):
        """Returns the offset of the oldest pending frame. It must be the same in all partitions."""
        reader = wire.Reader(connection.reply()[1])
        reader.number("i"), reader.text()
        given = {tuple(reader.number(form) for form in "ihqq")[1:3] for _ in range(reader.number("i"))}
        self.assertEqual(len(given), 1, given)
        error, offset = given.pop()
        self.assertEqual(error, 0)
        return offset

    def fill(self, connection, frame):
        """Writes until the journal is larger than the memory that the broker may use."""
        sent = taken = peak = used = 0
        while used < 0.95 * peak or peak < self.least_mib * MIB:
            connection.send(frame * IN_FLIGHT)
            sent += IN_FLIGHT
            while taken < sent:
                self.assertEqual(self.offsets(connection), taken)
                taken += 1
            if taken % (32 * IN_FLIGHT) == 0:
                used = total(parse(get(self.node.metrics_address)[1]), "sluice_journal_used_bytes")
                peak = max(peak, used)
        return taken, used

    def test_a_journal_larger_than_the_budget(self):
        clients.create_topic(self.node, "small", partitions=PARTITIONS)
        connection, frame = wire.Connection(self.node, limit_s=60), self.frame()
        taken, used = self.fill(connection, frame)
        running = self.node.peak_rss_bytes()
        self.serve("during")
        told = [witness.end() for witness in self.witnesses]
        self.node.kill()
        self.node.start()
        connection = wire.Connection(self.node, limit_s=60)
        self.addCleanup(connection.close)
        connection.send(frame)
        self.assertEqual(self.offsets(connection), taken, "all that was acknowledged, in every partition")
        self.account(told)
        peak = self.node.peak_rss_bytes()
        self.report(f"{used / MIB:.0f} MiB in the journal, {running / MIB:.0f} MiB resident before", peak, told)
        self.assertLessEqual(running, self.budget_mib * MIB + ABOVE_BUDGET)
