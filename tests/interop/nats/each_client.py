"""Each client and framework does the same on nats-server, and across two gateways. There the clients also reach topics and queues."""
import json

from broker import wait_until
from nats import sites
from nats.peers import PEERS, Pair
from nats.programs import CLIENTS, nats_server

WITH_SERVICES = ("go", "python", "java")
QUICK = ("go", "python", "java", "js3", "nestjs")


class Steps:
    def test_client(self):
        pair = Pair(self, self.name)
        if self.name in CLIENTS:
            self.services(pair)
        else:
            wait_until(lambda: pair.works("first"), "the framework has subscribed")
        self.messages(pair)
        if self.name in CLIENTS and isinstance(self, sites.Sluice):
            self.native_requests(pair)
            self.records_and_jobs(pair)

    def messages(self, pair):
        bodies = [f"m{nth}" for nth in range(50)]
        pair.caller.do("publish", f"{self.name}.17.unseen", "missed")
        for body in bodies:
            pair.caller.do("publish", f"{self.name}.{body}.seen", body)
        for body in (*bodies, "x" * 30_000):
            self.assertEqual(pair.call(body), f"re:{body}")
        pair.server.await_lines(f"heard {bodies[-1]} red")
        self.assertEqual(pair.server.said("heard m"), [f"heard {body} red" for body in bodies])

    def services(self, pair):
        self.assertEqual([pair.call("17"), pair.call("bad"), pair.caller.ask("request", f"{self.name}.absent")], ["re:17", "400", "nobody"])
        if self.name in WITH_SERVICES:
            ping, info, stats = (json.loads(pair.caller.ask("request", f"$SRV.{verb}")) for verb in ("PING", f"INFO.{self.name}", "STATS"))
            self.assertEqual((ping["name"], info["endpoints"][0]["subject"], stats["endpoints"][0]["num_requests"]),
                             (self.name, f"{self.name}.call", 2))

    def native_requests(self, pair):
        self.assertEqual(self.ok("request", f"{self.name}.call", "17", SLUICE_BROKER=self.line).out, b"re:17")
        self.assertEqual(self.run_cli("request", f"{self.name}.call", "bad", SLUICE_BROKER=self.line).status, 6)
        self.start("reply", f"{self.name}.native", "--command", "cat", SLUICE_BROKER=self.line)
        wait_until(lambda: pair.caller.ask("request", f"{self.name}.native", "echo") == "echo", "the native server answers")

    def records_and_jobs(self, pair):
        topic, bodies = f"{self.name}.mail", ["good", "again", "later", "bad"]
        self.assertEqual([pair.caller.ask("store", topic, body) for body in bodies], ["1", "2", "3", "4"])
        pair.server.do("listen", topic)
        pair.caller.do("publish", topic, "plain")
        pair.server.do("work", f"$WORK.{self.name}")
        jobs = [*(f"job {body} 1" for body in bodies), "job plain 1", "job again 2"]
        pair.server.await_lines("heard plain red", *jobs)
        self.await_counts(self.name, done=3, waiting=1, dead=1)
        self.assertCountEqual(pair.server.said("job"), jobs)
        self.assertEqual([record["value"] for record in self.records(topic)], [*bodies, "plain"])


def cases():
    for site in (sites.Original, sites.Open, sites.Guarded):
        for name, program in PEERS.items():
            title = f"{'Quick' if site is sites.Guarded and name in QUICK else ''}{site.__name__}_{name}"
            needs = [program, nats_server] if site is sites.Original else [program]
            yield title, type(title, (Steps, site), {"name": name, "clients": [name], "needs": needs})


globals().update(cases())
