"""The NATS port on an open broker: live subjects, topics, requests, jobs, and bad clients."""
import json
import ssl
import subprocess
import sys

import clients
from broker import wait_until
from certificates import make_pair
from cli import LIMIT_S
from gateways import GatewayTest
from native_client import NativeClient
from nats_wire import WithNats, pub

NO_RESPONDERS = {"status": "503"}
STORE = r"""
import json, os, socket, urllib.parse
url = urllib.parse.urlsplit(os.environ["NATS_URL"])
port = socket.create_connection((url.hostname, url.port))
port.sendall(b"CONNECT %s\r\nSUB _INBOX.a 1\r\nPUB mail _INBOX.a 0\r\n\r\n" % json.dumps({"auth_token": url.username}).encode())
print(next(line for line in port.makefile() if line[0] in "{-"))
"""


class Live(WithNats, GatewayTest):
    def test_patterns_groups_and_counts(self):
        self.port()
        client = self.client("sub  a.*  star ", "SUB a.> rest", "UNSUB rest 2", "SUB a* word", "SUB a.b team one", "SUB *.b team two")
        sids = [one.sid for one in client.say(*[pub("a.b")] * 100, pub("a"), pub("a..b"), pub("ab"))]
        self.assertEqual((sids.count("star"), sids.count("rest"), len(sids)), (100, 2, 202))
        self.assertLessEqual({"one", "two"}, set(sids))
        self.assertEqual(client.say("SUB a.>.b 9"), ["-ERR 'Invalid Subject'"])
        for subject in ("nobody", '{"cmd":"sum"}', "$JS.API.INFO"):
            self.assertEqual(client.ask(subject).headers, NO_RESPONDERS | {"Nats-Subject": subject})

    def test_options(self):
        self.port()
        plain, quiet = self.client("SUB a 1", headers=False), self.client("SUB a 1", "SUB a team 2", echo=False)
        self.assertEqual(quiet.say(pub("a", b"x", Colour="red")), [])
        self.assertEqual(plain.next(), ("a", "1", "", {}, b"x"))
        self.assertEqual(self.client(verbose=True).say(pub("b"), "UNSUB 7"), ["+OK"] * 2)

    def test_two_gateways_pass_everything_in_order_from_a_client_that_leaves(self):
        for _ in range(2):
            self.port("--nats-max-payload", "8MiB")
        reader, writer = self.client("SUB a.> team 1", name="reader"), self.client(at=1)
        bodies = [bytes(8 << 20), *(b"%d" % nth * (nth % 50) for nth in range(5_000))]
        writer.send(*(pub(f"a.{len(body)}", body) for body in bodies))
        writer.close()
        self.assertTrue([reader.next().body for _ in bodies] == bodies)
        self.assertEqual([self.gateways[0].metric(f"nats_{name}") for name in ("peers", "connections", "delivered_total")], [1, 1, len(bodies)])
        wait_until(lambda: any(line.startswith("reader ") for line in self.local("gateway status").lines()), "the status names the client")

    def test_a_record_that_the_bus_has_twice_is_delivered_once(self):
        for _ in range(2):
            self.port()
        reader, writer = self.client("SUB a 1"), self.client(at=1)
        writer.send(pub("a", b"repeated"))
        self.assertEqual(reader.next().body, b"repeated")
        [record] = [value for value in clients.values(self.node, "sluice-gateway.nats") if b"repeated" in value]
        clients.produce(self.node, "sluice-gateway.nats", [record])  # as after an answer that was lost
        writer.send(pub("a", b"next"))
        self.assertEqual(reader.next().body, b"next")

    def test_a_gateway_that_the_others_have_given_up_says_that_it_may_have_missed_messages(self):
        stalled, other = self.port(), self.port()
        reader, writer = self.client("SUB a 1"), self.client(at=1)
        wait_until(lambda: writer.say(pub("a")) or reader.say(), "the gateways have met")
        with stalled.paused():
            wait_until(lambda: other.metric("nats_peers") == 0, "the other gateway gives it up")
            beats = len(self.records("sluice-gateway.nats"))
            wait_until(lambda: len(self.records("sluice-gateway.nats")) > beats, "its next beat is on the bus")
        stalled.await_problem("nats_messages_missed")
        self.assertEqual(other.metric('problems{code="nats_messages_missed"}'), 0)

    def test_a_bus_on_disk_is_refused(self):
        self.local("topic create sluice-gateway.nats")
        self.port().await_problem("nats_bus")
        self.port()
        self.assertEqual((len(self.client("SUB a 1").say(pub("a"))), self.records("sluice-gateway.nats")), (1, []))
        self.local("topic delete sluice-gateway.nats --yes")
        wait_until(lambda: self.gateways[0].metric("nats_peers"), "the gateways meet")

    def test_tls_begins_after_info(self):
        chain, key = make_pair(self.scratch, "front")
        self.port("--tls-cert", chain, "--tls-key", key)
        secure, plain = self.client("SUB a 1", tls=ssl.create_default_context(cafile=chain)), self.client()
        plain.send(pub("a", bytes(1 << 20)))
        self.assertEqual((len(secure.next().body), secure.info["tls_available"]), (1 << 20, True))
        self.assertEqual(len(secure.say(pub("a", bytes(300_000)))[0].body), 300_000)


class Bridges(WithNats, GatewayTest):
    def setUp(self):
        super().setUp()
        self.local("topic create mail --partitions 1")
        self.local("queue create mailer --topic mail backoff=1ms attempts=0")
        self.front = self.port("--stop-timeout", "1s")

    def test_an_acknowledged_message_is_a_durable_record(self):
        reader, writer = self.client("SUB * 1"), self.client()
        stored = writer.ask("mail", b"hello", sluice_key="ann", Colour="red", Sluice_Principal="User:boss")
        self.assertEqual(json.loads(stored.body), {"stream": "mail", "seq": 1, "partition": 0})
        headers = {"Colour": "red", "sluice-principal": "User:ANONYMOUS"}
        self.assertEqual(reader.next(), ("mail", "1", "", headers | {"sluice-key": "ann"}, b"hello"))
        self.node.kill()
        self.node.start()
        self.assertEqual([(one["key"], one["value"], one["headers"]) for one in self.records("mail")], [("ann", "hello", headers)])

    def test_each_failure_is_told(self):
        client = self.client()
        self.assertIn("Nats-Msg-Id", json.loads(client.ask("mail", Nats_Msg_Id=1).body)["error"]["description"])
        self.assertIn(b"milliseconds since 1970", client.ask("mail", Sluice_Due="60s").body)
        client.send(pub("mail", bytes(1 << 20)))
        self.front.await_problem("nats_records_lost")
        for name in ("_auth", "sluice-gateway.nats", "otlp_spans"):
            self.assert_refused(client, pub(name), "belongs to Sluice")
            self.assert_refused(client, f"SUB {name} 1", "belongs to Sluice")
        self.assert_refused(client, "SUB $WORK.none team 1", 'Subscription to "$WORK.none" using queue "team"', "queue create none")
        self.local("topic delete mail --yes")
        self.front.await_problem("nats_subject_changed")

    def test_a_new_topic_is_read_from_its_start_and_only_once(self):
        client = self.client("SUB news.> 1", "SUB news.* team 2")
        for text in ("first", "second"):
            self.local(f"produce news.today {text} --create --header 'broken=a\nb'")
            self.assertCountEqual([client.next()[1:] for _ in "12"], [(sid, "", {}, text.encode()) for sid in "12"])
            self.local("topic delete news.today --yes")
        self.assertEqual(client.say(), [])

    def test_a_client_that_keeps_subscribing_takes_no_place_of_another(self):
        self.local("topic create other")
        restless = self.client()
        restless.send(*["SUB other team 1", "UNSUB 1"] * 1_500)
        reader = self.client("SUB mail 1")
        reader.send(pub("mail", b"one"))
        self.assertEqual((reader.next().body, restless.say()), (b"one", []))
        self.assertNotIn("get no records", self.front.log())

    def test_requests_pass_in_both_directions(self):
        server = self.client("SUB stock.reserve stock 1")
        for answer, status, text in ((lambda to: server.send(pub(to, b"done")), 0, b"done"),
                                     (lambda to: server.send(pub(to, Nats_Service_Error="sold out", Nats_Service_Error_Code=409)), 1, b"sold out"),
                                     (lambda to: server.close(), 1, b"has gone")):
            caller = self.start("request", "stock.reserve", "apples")
            answer(server.next().reply)
            self.assertIn(text, b"".join(caller.communicate(timeout=LIMIT_S)))
            self.assertEqual(min(caller.returncode, 1), status)
        self.start("reply", "prices", "--echo")
        client = self.client()
        wait_until(lambda: client.ask("prices", b"pears").body == b"pears", "the native server answers")
        listener = self.client("SUB * 1")
        self.assertEqual((client.ask("prices", b"plums").body, listener.next().body), (b"plums", b"plums"))
        self.local("topic create prices")
        self.front.await_problem("nats_subject_changed")

    def test_each_reply_to_a_job(self):
        worker, other = self.client("SUB $WORK.mailer 1"), self.client()
        other.send(pub("mail", b"one"), pub("mail", b"two"))
        first = worker.next()
        self.assertEqual((first.subject, first.headers["sluice-job"], worker.say()), ("mail", "mail/0/0", []))
        self.assertEqual([other.ask(first.reply, word).headers for word in (b"+WPI", b"+ACK", b"+ACK")], [{}, {}, NO_RESPONDERS])
        for attempt, word in enumerate((b"-NAK", b'-NAK {"delay": 1}', b"what?"), 1):
            job = worker.next()
            self.assertEqual((job.body, job.headers["sluice-attempt"]), (b"two", str(attempt)))
            worker.send(pub(job.reply, word))
        job = worker.next()
        worker.say("UNSUB 1")
        self.assertEqual(worker.ask(job.reply, b"+TERM no such user").headers, {})
        self.assertIn(b"no such user", self.local("queue peek mailer --dead --json").out)

    def test_a_job_that_outlasts_the_timeout_uses_its_attempts(self):
        self.local("queue create keyed --topic mail per_key=1 timeout=1s attempts=2 backoff=1ms")
        worker, other = self.client("SUB $WORK.keyed 1"), self.client()
        other.send(pub("mail", b"hangs", sluice_key="a"), pub("mail", b"next", sluice_key="a"))
        for attempt in "12":
            job = worker.next()
            self.assertEqual((job.body, job.headers["sluice-attempt"]), (b"hangs", attempt))
            wait_until(lambda: other.ask(job.reply, b"+WPI").headers == NO_RESPONDERS, "the timeout")
        self.assertEqual(worker.next().body, b"next")

    def test_a_stop_gives_the_held_job_back(self):
        worker = self.client("SUB $WORK.mailer 1")
        worker.send(pub("mail", b"one"))
        worker.next()
        self.front.stop()
        self.assertEqual((json.loads(worker.next()[5:])["ldm"], worker.next()), (True, None))
        self.port()
        worker = self.client(at=1)
        worker.send("SUB $WORK.mailer 1")
        self.assertEqual(worker.next().headers["sluice-attempt"], "1")


class BadClients(WithNats, GatewayTest):
    def test_bad_input_ends_only_its_connection(self):
        self.port()
        bystander, unknown = self.client("SUB > 1"), "Unknown Protocol Operation"
        for sent, error in (("GET / HTTP/1.1", unknown), ("PUB a -1", unknown), ("PUB a 1\r\nxx", unknown), ("HPUB a 2 1", unknown),
                            ("CONNECT " + "[" * 30_000, unknown), ("PUB a 1048577", "Maximum Payload Violation"),
                            ("SUB " + "a" * 5_000, "Maximum Control Line Exceeded")):
            self.assertEqual(self.client().say(sent), [f"-ERR '{error}'", None])
        self.assertEqual(self.client().say(b"SUB " + b"a" * 4_097 + b" 1\n"), ["-ERR 'Invalid Subject'"])
        self.assertEqual(bystander.say(), [])

    def test_half_sent_messages_give_their_memory_to_whole_ones(self):
        front = self.port("--nats-max-payload", "8MiB")
        for _ in range(40):
            self.client().send(pub("a", bytes(8 << 20))[:100_000])
        self.assertEqual(len(self.client("SUB a 1").say(pub("a", bytes(8 << 20)))[0].body), 8 << 20)
        wait_until(lambda: front.metric('nats_closes_total{cause="slow"}'), "the count")

    def test_a_server_that_hangs_holds_up_no_other_subject(self):
        self.port()
        self.start("reply", "prices", "--echo")
        with NativeClient(self.node.native_port) as hung:
            hung.ask("SERVE", subject=b"hangs", max_in_flight=1_000)
            flood, client = self.client(), self.client()
            wait_until(lambda: client.ask("prices", b"pears").body == b"pears", "the native server answers")
            self.assertEqual(flood.say(*[pub("hangs", b"", flood.inbox)] * 600), [])
            self.assertEqual((client.ask("prices", b"plums").body, flood.say()), (b"plums", []))
            plain = self.client(headers=False)
            self.assertEqual(plain.say(pub("hangs", b"", plain.inbox)), [])
        self.assertEqual({bool(flood.next().headers) for _ in range(600)}, {True})
        self.assertEqual(plain.ask("prices", b"figs").body, b"figs", "a failure is no empty reply")

    def test_a_slow_subscriber_is_closed_without_an_error(self):
        front = self.port()
        slow, quick = self.client("SUB a 1"), self.client("SUB a 1")
        for _ in range(90):
            self.assertEqual(len(quick.say(pub("a", bytes(1 << 20)))), 1)
        self.assertEqual(front.metric('nats_closes_total{cause="slow"}'), 1)
        self.assertNotIn(b"-ERR", slow.input.read())

    def test_limits_of_connections_and_subscriptions(self):
        front = self.port("--max-connections", "2")
        idle = self.client(*(f"SUB a.{nth} {nth}" for nth in range(49_999)))
        self.assert_refused(idle, "SUB b last", "50000 subscriptions")
        server = self.client(*(f"SUB s.{nth} team {nth}" for nth in range(1_001)))
        front.await_problem("nats_limit")
        self.assertEqual(server.say(*(f"SUB w.> team{nth} w{nth}" for nth in range(1_000)), "SUB w.> team0 again"), [])
        self.assert_refused(server, "SUB w.> further last", "1000 queue groups")
        self.assertEqual(server.say("UNSUB w1", "SUB w.> further last"), [])
        self.assertIsNone(self.client(greet=False).info)
        self.assertEqual((idle.say(pub("s.1000", b"x", "_INBOX.a")), server.next().body), ([], b"x"))


class Sandbox(GatewayTest):
    def test_a_client_finds_the_port_with_and_without_a_login(self):
        (self.scratch / "shop.yaml").write_text("owner: shop\ntopics: {mail: {}}\nusers: {ann: {produce: [mail]}}\n")
        for flags in ([], ["--as", "ann"]):
            done = self.ok("sandbox", "--nats", "-f", str(self.scratch / "shop.yaml"), *flags, "--", sys.executable, "-c", STORE)
            self.assertEqual(done.json()["seq"], 1)

    def test_its_gateway_runs_no_webhook_of_the_file(self):
        file = self.scratch / "shop.yaml"
        file.write_text(f"owner: shop\ntopics: {{mail: {{}}}}\nwebhooks: {{acme: {{topic: mail, url: 'https://127.0.0.1:{self.service().port}/'}}}}\n")
        sandbox = self.start("sandbox", "--nats", "-f", str(file), "--", "sh", "-c", "echo $SLUICE_BROKER; cat", stdin=subprocess.PIPE)
        inside = {"SLUICE_BROKER": sandbox.stdout.readline().decode().strip()}
        self.assertEqual([one["webhook"] for one in self.ok("gateway", "webhook", "list", "--json", **inside).json()], ["acme"])
        registered, = wait_until(lambda: self.ok("service", "list", "--json", **inside).json(), "the gateway has registered")

        def reports():
            told = self.run_cli("consume", registered["name"] + ".figures", **inside).json_lines()
            return [one for one in told if one["state"] == "up"]
        self.assertEqual(wait_until(reports, "the gateway reports")[0]["webhooks"], {})
        sandbox.communicate(timeout=LIMIT_S)
