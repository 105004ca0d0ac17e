"""Neither of two users gets more through the NATS port than at the broker. Each has its own gateway."""
from broker import wait_until
from gateways import GuardedGatewayTest
from nats_wire import WithNats, pub

WRONG_LOGIN = ["-ERR 'Authorization Violation'", None]


class TwoUsers(WithNats, GuardedGatewayTest):
    def setUp(self):
        super().setUp()
        self.local("auth allow front --monitor --produce '>' --consume '>' --call '>' --serve '>' --group '>'")
        self.secrets = {name: self.user(f"{name} --produce '{name}.>' --consume '{name}.>' --serve {name} --group {name}-jobs --call {name} "
                                        "--call ann.open --produce news --consume news") for name in ("ann", "bob")}
        for name in self.secrets:
            self.local(f"topic create {name}.mail")
            self.local(f"queue create {name}-jobs --topic {name}.mail")
        for gateway in [self.port(ready=False) for _ in self.secrets]:
            gateway.await_ready()
        wait_until(lambda: all(one.metric("nats_peers") for one in self.gateways), "the gateways meet")

    def of(self, name, *commands):
        return self.client(*commands, at=name == "bob", user=name, **{"pass": self.secrets[name]})

    def test_the_port_refuses_what_the_broker_refuses(self):
        for name, other in (("ann", "bob"), ("bob", "ann")):
            client = self.of(name)
            for command, words, advice in ((pub(f"{other}.mail"), f"produce {other}.mail x", "--produce"),
                                           (pub(f"{other}.mail", b"", "_INBOX.a"), f"produce {other}.mail x", "--produce"),
                                           (f"SUB {other}.mail 1", f"consume {other}.mail", "--consume"),
                                           (pub(f"{other}.get", b"", "_INBOX.a"), f"request {other}.get x", "--call"),
                                           (f"SUB {other}.get team 1", f"reply {other}.get x", "--serve"),
                                           (f"SUB $WORK.{other}-jobs 1", f"work {other}.mail --queue {other}-jobs -- true", "--group")):
                self.assertIn("auth allow", self.run_cli(*words.split(), SLUICE_BROKER=self.lines[name]).err)
                self.assert_refused(client, command, advice)
            self.assert_refused(client, pub("ann.open", b"", f"{other}.mail"), "reply subject")
            self.assert_refused(client, pub("$SRV.PING", b"", "_INBOX.a"), "--monitor")
            self.assertIn(b'"seq":1', client.ask(f"{name}.mail").body)
        self.local("queue create bob --topic ann.mail")
        self.local("auth allow bob --group bob")
        wait_until(lambda: "--consume TOPIC" in self.of("bob").say("SUB $WORK.bob 1")[0], "a queue shows no foreign topic")

    def test_wildcards_groups_and_inboxes_show_nothing_of_the_other(self):
        spy, ann = self.of("bob", "SUB > 1", "SUB > team 2"), self.of("ann")
        self.assertEqual(ann.ask("ann.get").headers["status"], "503")
        server = self.of("ann", "SUB ann.* team 1", "SUB news team 2")
        for _ in range(20):
            ann.send(pub("ann.get", b"", ann.inbox))
            server.send(pub(server.next().reply, b"secret"))
            self.assertEqual(ann.next()[::4], (ann.inbox, b"secret"))
        ann.send(pub("ann.live"), pub("ann.mail"))
        self.assertEqual([server.next().subject for _ in "12"], ["ann.live", "ann.mail"])
        ann.send(pub("news"))
        self.assertEqual([one.next().subject for one in (spy, spy, server)], ["news"] * 3)

    def test_nothing_can_be_forged(self):
        ann, bob = self.of("ann", "SUB ann.open team 1", "SUB ann.live 2", "SUB $WORK.ann-jobs 3"), self.of("bob")
        marked, job = ann.ask("ann.open").reply, ann.send(pub("ann.mail")) or ann.next()
        self.assertEqual(bob.ask(job.reply, b"+ACK").headers, {"status": "503"})
        bob.send(pub(ann.inbox), pub(marked.replace(ann.inbox, "ann.live")), pub("ann.open", b"last", bob.inbox, SLUICE_principal="User:boss"))
        self.assertEqual(ann.next()[3:], ({}, b"last"))
        self.start("request", "ann.open", "x", "--header", "sluice-principal=User:boss", SLUICE_BROKER=self.lines["bob"])
        self.assertEqual(ann.next().headers["sluice-principal"], "User:bob")
        self.local("auth allow bob --own '>'")
        for words in ("consume sluice-gateway.nats", "produce sluice-gateway.nats x", "topic delete sluice-gateway.nats --yes"):
            self.refused(*words.split(), status=78, says=["--gateway sluice-gateway"], SLUICE_BROKER=self.lines["bob"])

    def test_subjects_without_a_right_reach_no_wildcard_of_another_user(self):
        self.local("auth allow bob --monitor")
        ann, bob = self.of("ann", "SUB *.open team 1", "SUB $SRV.PING 2"), self.of("bob")
        mark = ann.ask("ann.open").reply.removesuffix(ann.inbox)
        wait_until(lambda: not bob.say(pub("$SRV.PING")), "bob may ask")
        bob.send(pub(f"{mark}_INBOX.open", b"", bob.inbox), pub("$SRV.open", b"", bob.inbox), pub("ann.open", b"last", bob.inbox))
        self.assertEqual([ann.next().subject for _ in "12"], ["$SRV.PING", "ann.open"])

    def test_logins_limits_and_revocations(self):
        self.assertEqual(self.client(greet=False).say("SUB > 1"), WRONG_LOGIN)
        for login in ({}, {"auth_token": "wrong"}, {"user": "ann", "pass": self.secrets["bob"]}):
            self.assertEqual(self.client(**login).greeting, WRONG_LOGIN)
        ann = self.client("SUB ann.live 1", "SUB $WORK.ann-jobs 2", auth_token=self.secrets["ann"])
        self.local("auth limit ann --connections 1")
        self.assertIn("warning", self.local("""auth allow ann --call '{"cmd":"sum"}'""").err)
        self.local("auth deny ann --consume 'ann.>'")
        self.assertIn('Subscription to "$WORK.ann-jobs"', ann.next())
        self.assertEqual((ann.say(pub("ann.live")), self.of("ann").greeting, ann.ask('{"cmd":"sum"}').headers["status"]), ([], [None], "503"))
        self.local("auth user disable ann")
        self.assertEqual([ann.next(), ann.next()], WRONG_LOGIN)


class GatewayWithFewRights(WithNats, GuardedGatewayTest):
    def test_the_status_names_each_missing_right_until_it_is_granted(self):
        secret = self.user("ann --produce '>'")
        self.local("auth allow front --monitor")
        self.local("topic create mail post")
        self.port()
        ann = self.client(auth_token=secret)

        def named():
            shown = b" ".join(self.run_cli("gateway", "status", "--broker", str(self.node.data)).out.split())
            return [topic for topic in (b"mail", b"post") if b"--produce " + topic in shown]
        for topic in ("mail", "post"):
            self.assertIn(b"--produce", ann.ask(topic).body)
        wait_until(lambda: named() == [b"mail", b"post"], "the status names both")
        self.local("auth allow front --produce post")
        wait_until(lambda: named() == [b"mail"], "the status names the one that is left")

    def test_a_hidden_topic_does_not_look_live(self):
        secret = self.user("ann --produce mail --consume '>'")
        self.local("produce mail old --create")
        front, ann = self.port(), self.client("SUB * 1", auth_token=secret)
        self.assert_refused(ann, pub("mail"), "auth allow User:front --monitor")
        front.await_problem("missing_right")
        self.local("auth allow front --monitor --produce mail --consume mail")
        writer = self.client(auth_token=secret)
        read = wait_until(lambda: writer.ask("mail", b"new") and ann.say(), "the gateway uses the topic")
        self.assertEqual(read[0].body, b"new")
