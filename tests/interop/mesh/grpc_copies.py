"""`--instances` with `--mesh grpc`: each copy is an xDS server with its own port and control plane."""
import os
import signal

import mesh_peer
from copies import CopiesTest
from mesh.site import GrpcTest


class QuickCopies(GrpcTest):
    def test_a_caller_reaches_each_copy_also_after_a_crash(self):
        self.user("pay --serve pay")
        self.user("shop --call pay")
        port, holders = CopiesTest.ports_in_a_row(self, 2)
        for holder in holders:
            holder.close()
        command = ["sh", "-c", 'exec "$@" xds 127.0.0.1:$PORT $$', "-", self.python, mesh_peer.__file__]
        agent = self.agent("pay", "grpc", f"--host 127.0.0.1 --instances 2 --port {port} --drain 0", command, port=port).await_up()
        call, pids = self.program("shop", "caller").channel("xds:///pay"), set()

        def count_answerers():
            if (answer := call()).startswith("ok"):
                self.assertTrue(answer.endswith("shop"), answer)
                pids.add(int(answer.split()[1]))
            return len(pids)
        agent.until(lambda: count_answerers() == 2, "has two copies that answer")
        os.kill(min(pids), signal.SIGKILL)
        agent.until(lambda: count_answerers() == 3, "has a new one")
        self.assertEqual((agent.stop(), self.states("pay")), (0, {}))
