"""gRPC's libraries with the agent's resources: any listening address, changing callers, deadlines and ejections."""
import sys
import time
from unittest import mock

import mesh_peer
from broker import wait_until
from mesh.parties import AllParties, arrived_at
from mesh.programs import go_peer, java_peer
from mesh.traffic import Traffic


class GrpcLibraries(AllParties):
    services, callers = ["grpcio"], ["by-grpcio", "by-java", "by-go", "by-envoy-grpc"]

    def test_servers_listen_anywhere_and_new_callers_fail_no_call(self):
        debian = [sys.executable, mesh_peer.__file__]
        peers = {"grpcio": [self.python, mesh_peer.__file__], "debian": debian, "java": java_peer(), "go": go_peer()}
        self.user("shop " + " ".join(f"--call {name}" for name in peers))
        servers = []
        for name, peer in peers.items():
            self.user(f"{name} --serve {name}")
            for host in "0.0.0.0", "[::]":
                port = self.free_port()
                servers.append(self.agent(name, "grpc", f"--port {port}", [*peer, "xds", f"{host}:{port}", f"{name}-{port}"], port=port).await_up())
        caller, traffic, began = self.program("shop", "caller", peer=debian), Traffic(self), time.monotonic()
        for name in peers:
            traffic.start("shop", name, caller.channel(f"xds:///{name}"))
        traffic.until(lambda calls: len({call.instance for call in calls}) >= 2, "both instances answer")
        for nth in range(5):
            self.user(f"guest{nth} --role admin")
            traffic.goes_on()
        traffic.check("new callers", began)
        traffic.stop()
        self.assertEqual([one.id for one in servers if "rejects" in one.log()], [])

    def test_the_deadline_ends_a_call_without_a_retry(self):
        self.add_users()
        server, = self.start_servers()
        self.local("service policy grpcio --deadline 1s --retry")
        for (caller, _), channel in self.start_callers().items():
            wait_until(lambda: channel().startswith("ok"), f"{caller} is connected")
            began = time.monotonic()
            self.assertRegex(channel(f"{caller} 20000"), "(?i)failed.*deadline_?exceeded")
            self.assertGreater(time.monotonic() - began, 0.99, caller)
            self.assertEqual(server.log().count(f"got {caller}\n"), 1)

    def test_a_third_instance_comes_and_goes(self):
        """It turns the ejections on and off, which changes the cluster."""
        self.add_users()
        third = self.start_servers(services=3 * self.services)[-1]
        traffic, began = Traffic(self), time.monotonic()
        for pair, channel in self.start_callers().items():
            traffic.start(*pair, channel)
        for _ in range(3):
            traffic.until(lambda calls: arrived_at(third) & {call.id for call in calls}, "the third instance gets calls")
            self.local(f"service drain grpcio {third.id}")
            traffic.settles(lambda call: call.instance != third.id, "it gets none")
            self.local(f"service drain grpcio {third.id} --undo")
        traffic.check("a third instance", began)
        traffic.stop()

    @mock.patch("mesh.traffic.HOLD_MS", 0)
    def test_calls_without_a_pause_go_through_changes_of_the_transport(self):
        self.services = ["envoy-grpc"]
        self.add_users()
        self.start_servers()
        traffic, began = Traffic(self), time.monotonic()
        traffic.accepts = lambda call: call.instance
        for pair, channel in self.start_callers().items():
            traffic.start(*pair, channel)
        traffic.goes_on()
        for mesh in 3 * ["off", "on"]:
            self.local(f"service policy envoy-grpc --mesh {mesh}")
            traffic.settles(lambda call: call.is_right == (mesh == "on"), f"the mesh is {mesh}")
        traffic.check("off and on", began)
        traffic.stop()

    def test_instances_without_a_share_get_calls_only_while_no_other_is_up(self):
        self.add_users()
        old, new = (self.start_servers(f"--version {version}")[0] for version in (1, 2))
        self.local("service route grpcio --split 2=100")
        traffic, began = Traffic(self), time.monotonic()
        for pair, channel in self.start_callers().items():
            traffic.start(*pair, channel)
        self.assertEqual({call.instance for call in traffic.goes_on(20)}, {new.id})
        for flag, serving in ("", old), ("--undo", new):
            self.local(f"service drain grpcio {new.id} {flag}")
            traffic.settles(lambda call: call.instance == serving.id, f"{serving.id} gets the calls")
        traffic.check("the stand-in", began)
        traffic.stop()
