"""`--instances` in the mesh."""
import os
import re
import signal

from copies import CopiesTest
from mesh_agents import OFTEN, StandInTest, recipes, says


class MeshCopies(StandInTest):
    def test_each_copy_has_its_port_and_starts_again(self):
        port, holders = CopiesTest.ports_in_a_row(self, 2)
        for holder in holders:
            holder.close()
        server = recipes("python")[1].replace("0.0.0.0", "127.0.0.1").replace("8443", 'int(os.environ["PORT"])')
        command = ["sh", "-c", 'echo "runs $SLUICE_INSTANCE as $$"; exec "$@"', "sh", self.python, "-c", server]
        agent = self.agent("pay", "files", f"--instances 2 --port {port} --drain 0 {OFTEN}", command, port=port)
        wanted = {f"pay-{port}": "up", f"pay-{port + 1}": "up"}
        agent.until(lambda: self.states("pay") == wanted, "has two copies")
        os.kill(int(re.search(r"runs 1 as (\d+)", agent.log())[1]), signal.SIGKILL)
        agent.until(lambda: agent.log().count("runs 1") == 2 and self.states("pay") == wanted, "has started the copy again")
        self.assertEqual((agent.stop(), agent.folder.exists(), self.states("pay")), (0, False, {}))

    def test_callers_share_one_envoy_which_outlasts_their_crashes(self):
        agent = self.agent("shop", "envoy", "--instances 2 --drain 0", ["false"])
        says(agent, "copy 0 has ended")
        envoy = self.envoy_pid()
        says(agent, "copy 1 has ended: exit status 1; it starts again in 2 seconds")
        self.assertEqual((self.envoy_pid(), (agent.folder / "1" / "admin.sock").exists(), agent.stop()), (envoy, False, 0))
        self.assertNotIn(b"User:shop", self.local("auth status").out)

    def test_the_registry_has_the_reason_why_an_instance_gets_no_calls(self):
        port = self.free_port()
        agent = self.agent("pay", "files", f"--port {port}", port=port).await_ready()
        for words in ("mesh status", "service show pay"):
            agent.until(lambda: b"is not ready: nothing listens at" in self.local(words).out, "has told the reason")
