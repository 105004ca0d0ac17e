"""The first commands of a user, as typed. They have fixed ports, and no --mesh-dir."""
import contextlib
import shlex
import time

import mesh_peer
import surroundings
from broker import wait_until
from mesh.site import EnvoyTest
from meshes import Agent, curl

PROGRAMS = {"payments": "http 127.0.0.1:8080", "shop": "caller 127.0.0.1:7000", "stock": "xds [::]:50051", "ledger": "https 0.0.0.0:8443"}
PAYMENTS = "http://127.0.0.1:9001"


class FirstMinutes(EnvoyTest):
    def setUp(self):
        if not surroundings.has_own_network():
            self.skipTest("the fixed ports need a network namespace")
        super().setUp()
        self.enterContext(contextlib.chdir(self.scratch))
        for name, words in PROGRAMS.items():
            (self.scratch / name).write_text(f"#!/bin/sh\nexec {shlex.join([str(self.python), mesh_peer.__file__, *words.split(), name])}\n")
            (self.scratch / name).chmod(0o755)

    def type(self, line):
        if line.startswith(adding := "sluice auth user add "):
            return self.user(line.removeprefix(adding))
        if not line.startswith("sluice service run "):
            return self.local(line.removeprefix("sluice ")).out.decode()
        service, *words = shlex.split(line)[3:]
        self.agents.append(Agent(self, service, words, self.lines[service], self.scratch / service, int(PROGRAMS[service].rpartition(":")[2])))
        return self.agents[-1].start()

    def test_the_lines_work(self):
        self.type("sluice auth user add payments --serve payments")
        self.type("sluice auth user add shop --serve shop --call payments")
        self.type("sluice service run payments --port 8080 --mesh envoy -- ./payments").await_up()
        self.type("sluice service run shop --mesh envoy --upstream payments=9001 -- ./shop").channel("127.0.0.1:9001")
        self.assertEqual(curl(PAYMENTS), "ok payments shop")

        self.user("stock --serve stock")
        self.user("ledger --serve ledger")
        self.user("clerk --call stock --call ledger")
        self.type("sluice service run stock --port 50051 --mesh grpc -- ./stock").await_up()
        self.type("sluice service run ledger --port 8443 --mesh files -- ./ledger").await_up()
        clerk = self.program("clerk", "caller")
        self.assertRegex(clerk.channel("xds:///stock")(), "^ok stock spiffe://[0-9a-f]+/user/clerk$")
        self.assertRegex(clerk.curl("ledger", 8443), "^ok ledger spiffe://[0-9a-f]+/user/clerk$")

        self.type("sluice service route payments --split '1.5.*=10'")
        self.type("sluice service policy payments --deadline 2s --retry")
        began = time.monotonic()
        wait_until(lambda: " 504" in curl(PAYMENTS, request="slow 4000"), "the deadline ends a call")
        self.assertGreater(time.monotonic() - began, 2)
        self.assertEqual({curl(PAYMENTS) for _ in range(30)}, {"ok payments shop"})
        self.assertRegex(self.type("sluice mesh status"), r"(?m)^payments +on .*shop")

        self.type("sluice auth forget shop --call payments")
        wait_until(lambda: " 403" in curl(PAYMENTS), "the call is refused")
        status = self.type("sluice mesh status")
        self.assertRegex(status, "SERVICE +MESH +INSTANCES +CALLERS")
        self.assertNotRegex(status, r"(?m)^payments .*shop")
