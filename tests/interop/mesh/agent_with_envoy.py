"""The agent's starts and stops with the real Envoy."""
import os
import shlex
import shutil
import signal
import socket
from concurrent.futures import ThreadPoolExecutor

import mesh_peer
from copies import CopiesTest
from mesh import site
from mesh_agents import AgentTest, recipes, says
from meshes import curl, listens

LOCAL = "--host 127.0.0.1"


class AgentWithEnvoy(site.EnvoyTest, AgentTest):
    def caller(self):
        port = self.free_port()
        self.agent("shop", "envoy", f"--upstream pay={port}").await_ready()
        return lambda request="- 0": curl(f"http://127.0.0.1:{port}", request=request)

    def abrupt_server(self, flags=""):
        """Its program needs a second to start, and drops its calls at SIGTERM."""
        script = """trap 'kill -9 $!' TERM; sleep 1; "$@" & echo runs $COLOR; wait"""
        return self.program("pay", "http", f"{LOCAL} {flags}", peer=["sh", "-c", script, "-", self.python, mesh_peer.__file__]).await_up()

    def test_the_first_call_of_the_manual(self):
        port = self.free_port()
        ports = {"8080": str(port), "payments=9001": f"pay={(upstream := self.free_port())}", "http://127.0.0.1:9001/": f"http://127.0.0.1:{upstream}/"}
        serves, calls = ([ports.get(word, word) for word in shlex.split(line.rstrip("&"))[5:]] for line in recipes("sh")[1].splitlines())
        self.agent("pay", None, f"{LOCAL} {shlex.join(serves)}", port=port).await_up()
        self.assertIn(b"Directory listing", self.ok("service", "run", "shop", *calls, SLUICE_BROKER=self.lines["shop"]).out)

    def test_a_restart_and_a_stop_wait_for_the_call_under_way(self):
        server, call, pool = self.abrupt_server("--drain 0 --on-change restart"), self.caller(), self.enterContext(ThreadPoolExecutor())
        slow = pool.submit(call, "first 3000")
        says(server, "got first")
        self.local("config set color=red --service pay")
        self.assertEqual(slow.result(), f"ok {server.id} shop")
        says(server, "runs red").until(lambda: call().startswith("ok"), "answers again")
        slow = pool.submit(call, "second 3000")
        says(server, "got second").stop()
        self.assertEqual(slow.result(), f"ok {server.id} shop")

    def test_a_rolling_restart_without_the_broker_fails_no_call(self):
        servers, call, pool = [self.abrupt_server(), self.abrupt_server()], self.caller(), self.enterContext(ThreadPoolExecutor())
        self.node.kill()

        def answerer():
            self.assertRegex(answer := call("- 50"), "^ok")
            return answer.split()[1]
        for server in servers:
            stopping = pool.submit(server.stop)
            while not stopping.done():
                answerer()
            server.start().until(lambda server=server: answerer() == server.id, "gets calls again")

    def test_a_call_on_an_idle_connection_does_not_reach_a_program_that_stops(self):
        script = """trap 'echo ends; sleep 1; kill -9 $!' TERM; "$@" & wait"""
        servers = [self.program("pay", "http", LOCAL, peer=["sh", "-c", script, "-", self.python, mesh_peer.__file__]).await_up() for _ in range(2)]
        call, pool = self.caller(), self.enterContext(ThreadPoolExecutor(9))
        self.node.kill()  # so the caller hears of no drain
        for server in servers:
            server.until(lambda server=server: call() == f"ok {server.id} shop", "has a connection from the caller")
        pool.submit(servers[0].stop)
        says(servers[0], "ends")
        self.assertEqual(list(pool.map(call, ["- 2000"] * 8)), [f"ok {servers[1].id} shop"] * 8)

    def test_it_recovers_from_the_loss_of_envoy_and_of_its_directory(self):
        server, call = self.abrupt_server(), self.caller()
        os.kill(next(pid for pid, name in server.processes().items() if name == "envoy"), signal.SIGKILL)
        says(server, "starts again in 1 s").until(lambda: listens(server.mesh_port) and call().startswith("ok"), "answers again")
        shutil.rmtree(server.folder.rename(self.scratch / "removed"), ignore_errors=True)
        says(server, "starts again in 2 s").until(lambda: call().startswith("ok"), "answers again")

    def test_copies_call_each_other_through_one_upstream_also_after_a_crash(self):
        self.local("auth allow pay --call pay")
        (port, holders), upstream = CopiesTest.ports_in_a_row(self, 2), self.free_port()
        for holder in holders:
            holder.close()
        command = ["sh", "-c", 'exec "$@" http 127.0.0.1:$PORT $$', "-", self.python, mesh_peer.__file__]
        agent, pids = self.agent("pay", "envoy", f"{LOCAL} --instances 2 --port {port} --upstream pay={upstream}", command).await_ready(), set()

        def count_answerers():
            if (answer := curl(f"http://127.0.0.1:{upstream}", request="- 0")).startswith("ok"):
                pids.add(int(answer.split()[1]))
            return len(pids)
        agent.until(lambda: count_answerers() == 2, "has two copies that answer")
        os.kill(min(pids), signal.SIGKILL)
        agent.until(lambda: count_answerers() == 3, "has a new one")
        self.assertEqual((agent.stop(), self.states("pay")), (0, {}))

    def test_a_port_that_was_taken_for_a_while(self):
        port, outer = self.free_port(), self.free_port()
        agent = self.agent("pay", "envoy", f"{LOCAL} --port {port} --mesh-port {outer}", port=port).await_ready()
        with socket.create_server(("127.0.0.1", outer)):
            self.enterContext(socket.create_server(("127.0.0.1", port)))
            says(agent, "Address already in use")
        agent.await_up()
