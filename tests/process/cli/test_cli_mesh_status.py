"""`sluice mesh status`, and the mesh in `sluice status` and the metrics."""
from broker import wait_until
from cli import CliTest
from meshes import MeshTest
from native_client import NativeClient
from nodes import probe


class MeshStatus(MeshTest):
    def setUp(self):
        super().setUp()
        self.user("payments --serve payments")
        self.user("shop --serve shop --call payments")

    def services(self, user):
        return {one["name"]: one for one in self.ok("mesh", "status", "-o", "json", SLUICE_BROKER=self.lines[user]).json()["services"]}

    def await_status(self, *codes, mesh=None):
        def holds():
            status = self.run_cli("status", "-o", "json", "--broker", str(self.node.data)).json()
            return (tuple(one["code"] for one in status["problems"] if one["subject"] == "payments"), status.get("mesh")) == (codes, mesh)
        wait_until(holds, f"the status has {codes} and {mesh}")

    def test_it_names_the_callers_and_each_instance_outside(self):
        self.agent("shop", "files").await_ready()
        self.program("payments", "https").await_up()
        wait_until(lambda: self.services("payments")["payments"]["mesh"] == "on", "the agent stores `on`")
        self.local("service register payments --address 127.0.0.1:1")
        self.local("service register legacy --address 127.0.0.1:2")
        text = self.local("mesh status").out.decode()
        for line in ("SERVICE +MESH +INSTANCES +CALLERS", "payments +on +2 up, 1 outside +boss, shop", r"legacy +unset \(plaintext\)",
                     "payments-1 of 'payments' is outside the mesh", "legacy-2 of 'legacy' is outside", "only 1 of the 2 instances", "signing"):
            self.assertRegex(text, line)
        self.assertEqual(self.services("payments")["payments"]["callers"], ["boss", "shop"])
        self.assertEqual([(name, one["tls"], one["callers"], one["outside"][0]["id"]) for name, one in self.services("shop").items()],
                         [("payments", True, None, "payments-1")])
        self.assertEqual(self.run_cli("service", "policy", "payments", "--mesh", "off", SLUICE_BROKER=self.lines["shop"]).status, 78)
        self.await_status("instances_outside_mesh", mesh={"encrypted": 1, "plaintext": 0, "outside": 1})

    def test_it_says_what_a_starting_instance_waits_for(self):
        port = self.free_port()
        self.agent("payments", "files", f"--port {port}").until(lambda: self.states("payments"), "has registered")
        self.assertIn(b"0 up; 1 not up", self.local("mesh status").out)
        for words in ("mesh status", "service show payments"):
            self.assertIn(f"is starting until its program speaks the mesh's TLS at port {port}", self.local(words).out.decode())

    def test_a_policy_that_leaves_no_instance_is_a_problem(self):
        self.local("service register payments --address 127.0.0.1:1")
        self.await_status()
        self.assertIn("can't call 'payments'", self.local("service policy payments --mesh on").err)
        self.await_status("policy_without_instances")
        for sample in ('sluice_mesh_instances{service="payments",place="outside"} 1', 'sluice_mesh_encrypted{service="payments"} 1'):
            wait_until(lambda: sample in probe(self.node.metrics_address, "/metrics")[1], sample)
        self.local("service register payments --address 127.0.0.1:1 --endpoint mesh=2")
        self.await_status()
        self.local("service policy payments --mesh off")
        self.await_status("mesh_off")


class MeshStatusOfAnOpenBroker(CliTest):
    def test_it_lists_plain_services_and_warns(self):
        self.assertIn("service run --mesh", self.ok("mesh", "status").err)
        for nth in range(17):
            self.ok("service", "register", f"s{nth}", "--address", "127.0.0.1:1")
        done = self.ok("mesh", "status", "--output", "json")
        self.assertIn("auth require login", done.err)
        self.assertEqual([(one["tls"], one["callers"]) for one in done.json()["services"]], [(False, [])] * 17)
        self.refused("mesh", "status", "other", says=["no instance"])

    def test_it_tells_of_an_instance_that_has_drained_itself(self):
        with NativeClient(self.node.native_port) as agent:
            def is_named():
                agent.ask("REGISTER", instance={"service": "pay", "state": "DRAINING", "endpoints": [{"name": "mesh", "port": 1}]}, token=1)
                return b"pay of 'pay' has drained itself" in self.ok("mesh", "status").out
            wait_until(is_named, "the status names it")
