"""Sessions, locks and transactions through all nodes, and through the death of the controller's node."""
import json
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

from broker import wait_until
from cli import LIMIT_S
from consul import Consul
from nodes import NodesTest
from sessions import create, destroy, pair, renew, step, txn


class PatientConsul(Consul):
    """It repeats a request while leaders move."""

    def ask(self, *request, **headers):
        deadline = time.monotonic() + LIMIT_S
        while (response := super().ask(*request, **headers)).status == 503 and time.monotonic() < deadline:
            pass
        return response


class ClusterLocks(NodesTest):
    def test_holders_and_delays_outlast_a_failover(self):
        self.machine()
        nodes = self.grow()
        apis = [PatientConsul(node) for node in nodes]
        for api in apis:
            self.addCleanup(api.close)
        sessions = [create(api, TTL="1h", LockDelay="60s") for api in apis]
        with ThreadPoolExecutor(3) as pool:
            won = list(pool.map(lambda api, own: txn(api, step("set", own), step("lock", "leader", Session=own)).status == 200, apis, sessions))
        self.assertEqual((sorted(won), [pair(apis[1], own) is not None for own in sessions]), ([False, False, True], won))
        winner, loser = sessions[won.index(True)], sessions[won.index(False)]
        self.assertTrue(apis[1].put(f"barred?acquire={loser}") and destroy(apis[2], loser).json())

        leads = [node.address for node in nodes].index(apis[0].get("/v1/status/leader").json())
        self.node = nodes[leads]
        stays, vanishes = (self.start("lock", name, "--ttl", ttl, "--kill-after", "0", "--", "sh", "-c", "echo; read line", stdin=subprocess.PIPE)
                           for name, ttl in (("stays", "1h"), ("vanishes", "8s")))
        self.assertEqual([stays.stdout.readline(), vanishes.stdout.readline()], [b"\n", b"\n"])
        killed = time.monotonic()
        self.node.kill()
        vanishes.kill()
        api = apis[leads - 1]
        wait_until(lambda: pair(api, "vanishes/.lock") is None, "the new leader ends the session")
        self.assertGreater(time.monotonic() - killed, 8)
        self.assertEqual((renew(api, winner).status, pair(api, "leader")["Session"], api.put(f"barred?acquire={winner}")), (200, winner, False))
        self.assertIn("Session", pair(api, "stays/.lock"))
        stays.communicate(b"\n", LIMIT_S)
        self.assertEqual(stays.returncode, 0)
        wait_until(lambda: pair(api, "stays/.lock") is None, "the release through another node")

        nodes[leads - 2].kill()
        alone = Consul(nodes[leads - 1])
        self.addCleanup(alone.close)
        wait_until(lambda: alone.get("/v1/kv/leader").status == 503, "the last node has no majority")
        # The empty key would get status 409 from a node that did not catch up first.
        self.assertEqual([alone.ask("PUT", "/v1/txn?stale", json.dumps([one])).status for one in (step("get", "leader"), step("set", ""))], [200, 503])
