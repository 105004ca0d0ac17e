"""A single node returns to an older copy of its data directory, while its clients live on."""
import contextlib
import shutil
import struct

import wire
from broker import BrokerTest


class OldCopy(BrokerTest):
    def producer_id(self, node):
        with contextlib.closing(wire.Connection(node)) as connection:
            connection.send(wire.init_producer_id())
            _, error, producer, _ = struct.unpack(">ihqh", connection.reply()[1])
        self.assertEqual(error, 0)
        return producer

    def test_no_producer_id_is_given_again(self):
        node = self.broker()
        node.terminate()
        copy = shutil.copytree(node.data, self.scratch / "copy", ignore=shutil.ignore_patterns("*.sock"))
        node.start()
        forgotten = self.producer_id(node)
        node.terminate()
        shutil.rmtree(node.data)
        shutil.move(copy, node.data)
        node.start()
        self.assertGreater(self.producer_id(node), forgotten)
