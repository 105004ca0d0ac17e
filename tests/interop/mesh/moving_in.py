"""Running services move into the mesh, one instance after the other, and out again. No call may fail."""
import time

from mesh.parties import AllParties
from mesh.steps import Steps
from mesh.traffic import Traffic


class MovingIn(Steps, AllParties):
    services = ["envoy-http", "envoy-grpc"]
    callers = [caller for caller in AllParties.callers if caller != "by-curl"]

    def test_no_call_fails(self):
        self.add_users()
        self.old, self.new = ([self.start_plain(service) for service in self.services] for _ in range(2))
        self.channels, self.traffic, began = self.start_callers(), Traffic(self), time.monotonic()
        self.traffic.accepts = lambda call: call.instance
        self.first_calls()
        for agents in (self.old, self.new):
            self.stop_all(agents)
            agents[:] = self.start_servers()
            self.reach(agents)
        self.await_mesh_on()
        self.traffic.settles(lambda call: call.is_right, "all calls have mutual TLS")
        with self.subTest("in"):
            self.traffic.check("in", began)
        for service in self.services:
            self.local(f"service policy {service} --mesh off")
        self.traffic.settles(lambda call: call.result.endswith(" -"), "all calls are in plaintext")
        self.traffic.check("out", began)
