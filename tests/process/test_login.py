"""Logins on all three ports, their end, and the search for secrets in everything that the node writes."""
import base64
import json
import struct
import urllib.parse
import urllib.request

import wire
from logins import LoginFailed, LoginTest, last_words
from native_client import NativeError

MECHANISMS = ["SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN", "OAUTHBEARER"]
WITH_SECRETS = MECHANISMS[:3]


class KafkaLogin(LoginTest):
    def test_every_mechanism_logs_in_with_both_versions_of_the_handshake(self):
        secret = self.add("shop --produce t")
        token = self.ok("auth", "token", SLUICE_BROKER=f"sluice://shop:{secret}@127.0.0.1:{self.node.native_port}").lines()[0]
        for version in (0, 1):
            for mechanism in MECHANISMS:
                connection = self.kafka(version).log_in(mechanism, "shop", secret if mechanism in WITH_SECRETS else token)
                self.assertEqual((connection.produce(), connection.produce("other")), (0, 29), mechanism)
                if version == 1:
                    self.assertEqual(connection.lifetime_ms > 0, mechanism == "OAUTHBEARER")
        self.assertEqual(self.kafka().handshake("GSSAPI"), (33, MECHANISMS))

    def test_nothing_is_served_before_a_login(self):
        secret = self.add("shop --produce t")
        for sent in (wire.request(wire.METADATA, 0, struct.pack(">i", 0)), struct.pack(">ih", 65 << 10, wire.PRODUCE)):
            connection = self.kafka()
            connection.send(sent)
            self.assertTrue(connection.is_closed())
        halfway = self.kafka()
        halfway.challenge("SCRAM-SHA-256", "shop")
        self.assertRaises(ConnectionError, halfway.produce)
        with self.assertRaises(LoginFailed) as caught:
            self.kafka().exchange(f"\0shop\0{secret}".encode())
        self.assertEqual(caught.exception.code, 34)
        large = self.kafka().log_in("PLAIN", "shop", secret)
        large.send(wire.produce_v3("t", 0, wire.record_batch([bytes(70_000)])))
        self.assertEqual(wire.produced(large.reply()[1]), (0, 0))

    def test_all_failures_look_the_same_and_start_nothing_behind_them(self):
        secret, other = self.add("shop --produce t"), self.add("off --produce t")
        self.local("auth user disable off")
        answers = set()
        for mechanism in WITH_SECRETS:
            for user, text in (("shop", secret + "x"), ("shop", other), ("nobody", secret), ("off", other)):
                connection = self.kafka()
                with self.assertRaises(LoginFailed) as caught:
                    connection.log_in(mechanism, user, text)
                answers.add((caught.exception.code, caught.exception.message))
        self.assertEqual([code for code, _ in answers], [58])
        connection = self.kafka()
        connection.handshake("PLAIN")
        self.assertRaises(LoginFailed, connection.exchange, b"\0shop\0wrong", wire.request(wire.API_VERSIONS, 0))
        self.assertTrue(connection.is_closed())
        self.assertRaises(ConnectionError, self.kafka(0).log_in, "PLAIN", "shop", "wrong")

    def test_an_unknown_name_keeps_its_salt_over_a_restart(self):
        self.add("shop")

        def salt(user):
            fields = self.kafka().challenge("SCRAM-SHA-512", user)[1]
            self.assertEqual((len(base64.b64decode(fields["s"])), fields["i"]), (16, "4096"))
            return fields["s"]
        salts = [salt(user) for user in ("shop", "nobody", "else")]
        self.node.restart()
        self.assertEqual((len(set(salts)), salt("nobody")), (3, salts[1]))

    def test_a_login_is_renewed_only_as_the_same_user_and_by_the_same_mechanism(self):
        shop, anna = self.add("shop --produce t"), self.add("anna --admin")
        connection = self.kafka().log_in("PLAIN", "shop", shop)
        self.assertEqual(connection.produce(), 0)
        self.assertEqual(connection.handshake("SCRAM-SHA-256"), (33, ["PLAIN"]))
        self.assertEqual(connection.log_in("PLAIN", "shop", shop).produce(), 0)
        connection = self.kafka().log_in("PLAIN", "shop", shop)
        self.assertRaises(LoginFailed, connection.log_in, "PLAIN", "anna", anna)
        self.assertTrue(connection.is_closed())

    def test_renewals_of_a_login_may_follow_each_other_at_once(self):
        """Java's client renews at nine tenths of what remains of its token, so a late token causes such a series."""
        shop = self.add("shop --produce t")
        connection = self.kafka()
        for _ in range(20):
            self.assertEqual(connection.log_in("PLAIN", "shop", shop).produce(), 0)


class EndOfLogin(LoginTest):
    BROKER = {"settings": LoginTest.BROKER["settings"] | {"auth.token_lifetime_ms": 3000}}

    def token(self, secret):
        request = urllib.request.Request(f"http://{self.node.http_address}/oauth2/token", b"grant_type=client_credentials",
                                         {"Authorization": "Basic " + base64.b64encode(f"shop:{secret}".encode()).decode()})
        with urllib.request.urlopen(request) as response:
            return response.read().decode().split('"access_token":"')[1].split('"')[0]

    def test_a_rotated_secret_keeps_its_connections_and_logs_in_while_it_is_kept(self):
        old = self.add("shop --produce t")
        connected = self.kafka().log_in("PLAIN", "shop", old)
        new = urllib.parse.urlsplit(self.local("auth user rotate shop --keep 1h").lines()[0]).password
        for mechanism in WITH_SECRETS:
            for secret in (old, new):
                self.assertEqual(self.kafka().log_in(mechanism, "shop", secret).produce(), 0)
        self.local("auth user rotate shop --keep 0")
        for mechanism in WITH_SECRETS:
            self.assertRaises(LoginFailed, self.kafka().log_in, mechanism, "shop", new)
        self.assertEqual(connected.produce(), 0)

    def test_disabling_or_removing_a_user_closes_its_connections_and_no_others(self):
        bystander = self.kafka().log_in("PLAIN", "other", self.add("other --produce t"))
        for name, ending in (("a", "disable a"), ("b", "remove b --yes")):
            secret = self.add(f"{name} --produce t")
            kafka, native = [self.kafka().log_in("PLAIN", name, secret) for _ in range(150)], self.native(secret)
            self.assertEqual(native.welcome.principal, f"User:{name}")
            self.local(f"auth user {ending}")
            self.assertTrue(all(connection.is_closed() for connection in kafka))
            self.assertEqual(last_words(native), [("ERROR", 800)])
            self.assertEqual(self.consul().get("/v1/status/leader", X_Consul_Token=secret).status, 401)
        self.assertEqual(bystander.produce(), 0)

    def test_a_connection_ends_with_its_token(self):
        token = self.token(self.add("shop --produce t"))
        kafka, native = self.kafka().log_in("OAUTHBEARER", "shop", token), self.native(token)
        kafka.socket.settimeout(60)
        native.socket.settimeout(60)
        self.assertTrue(kafka.is_closed())
        self.assertEqual(last_words(native), [("GOAWAY", 0)])


class OtherPorts(LoginTest):
    def test_hello_needs_the_secret_of_the_user_that_it_names(self):
        secret = self.add("shop")
        self.add("anna --admin")
        for credential, user in (("", ""), ("wrong", ""), (secret, "anna")):
            with self.assertRaises(NativeError) as caught:
                self.native(credential, user=user)
            self.assertEqual((caught.exception.error.code, caught.exception.error.retriable), (800, False))
        self.assertEqual(self.native(secret, user="shop").welcome.principal, "User:shop")

    def test_http_takes_bearer_basic_and_the_token_of_consul(self):
        secret = self.add("shop --read-keys a")
        basic = "Basic " + base64.b64encode(f"shop:{secret}".encode()).decode()
        for headers in ({"Authorization": f"bearer {secret}"}, {"Authorization": basic}, {"X_Consul_Token": secret}):
            self.assertEqual([self.consul().get(f"/v1/kv/{key}", **headers).status for key in "ab"], [404, 403])
        for headers in ({}, {"Authorization": "Bearer wrong"}, {"Authorization": "Basic !"}, {"Authorization": "Digest a"}):
            response = self.consul().get("/v1/kv/a", **headers)
            self.assertEqual(response.status, 401)
            self.assertIn("realm", response.headers["WWW-Authenticate"])


class NoSecretAnywhere(LoginTest):
    def test_files_log_metrics_settings_and_topics_have_none(self):
        secrets = [self.add("anna --admin"), self.add("shop --produce t")]
        line = f"sluice://anna:{secrets[0]}@127.0.0.1:{self.node.native_port}"
        secrets.append(self.ok("auth", "token", SLUICE_BROKER=line).lines()[0])
        secrets.append(urllib.parse.urlsplit(self.local("auth user rotate shop --keep 1h").lines()[0]).password)
        for mechanism in WITH_SECRETS:
            self.assertEqual(self.kafka().log_in(mechanism, "shop", secrets[1]).produce("other"), 29)
            self.assertRaises(LoginFailed, self.kafka().log_in, mechanism, secrets[1], secrets[1])
            self.assertRaises(LoginFailed, self.kafka().log_in, mechanism, "shop", secrets[0])
        self.kafka().log_in("OAUTHBEARER", "anna", secrets[2])
        self.assertRaises(NativeError, self.native, secrets[0], user=secrets[1])
        self.assertEqual(self.consul().get(f"/v1/kv/a?token={secrets[1]}").status, 403)
        without_handshake = self.kafka()
        without_handshake.send(struct.pack(">i", 6 + len(secrets[1])) + f"\0shop\0{secrets[1]}".encode())
        self.assertTrue(without_handshake.is_closed())

        rows = self.native(secrets[0]).ask("READ_ROWS", table="_auth", prefixes=["secret/"])[0].rows
        self.assertEqual([row.value for row in rows], [b""] * 4)
        audit = self.local("consume _auth --from start --to end --output json").out
        self.assertIn(b"secret/user/shop/2", audit)
        self.assertIn(b"User:local", audit)
        self.assertNotIn(b"stored_key", audit)
        with urllib.request.urlopen(f"http://{self.node.metrics_address}/metrics") as response:
            metrics = response.read()
        self.assertIn(b'sluice_auth_failed_logins_total{mechanism="PLAIN"} 2', metrics)
        self.assertIn(b'sluice_auth_denials_total{operation="write"} 3', metrics)
        self.assertEqual(len(self.node.log_lines("is denied", "--produce other")), 1)
        places = {"audit": audit, "metrics": metrics, "status": self.local("auth status").out}
        self.node.terminate()
        places |= {path: path.read_bytes() for path in self.node.directory.rglob("*") if path.is_file()}
        for secret in secrets:
            for form in (secret[-24:].encode(), base64.b64encode(secret.encode())[:40]):
                self.assertEqual([name for name, content in places.items() if form in content], [])
        self.assertEqual((self.node.data / "auth.key").stat().st_mode & 0o777, 0o600)


class SharedHost(LoginTest):
    def test_users_that_choose_the_same_ids_find_their_own_instances(self):
        secrets = {name: self.add(f"{name} --serve {name}") for name in ("pay", "stock")}

        def put(name, path, body=None):
            return self.consul().ask("PUT", f"/v1/agent/{path}", body, X_Consul_Token=secrets[name]).status
        for name in secrets:
            checks = [{"TTL": "1h", "CheckID": "shared"}, {"TTL": "1h"}]
            self.assertEqual(put(name, "service/register", json.dumps({"Name": name, "ID": "web", "Checks": checks})), 200)
        for name, secret in secrets.items():
            self.assertEqual((put(name, "check/pass/shared"), put(name, "check/pass/service:web:2")), (200, 200))
            checks = self.consul().get("/v1/agent/checks", X_Consul_Token=secret).json().values()
            self.assertEqual([(check["ServiceName"], check["Status"]) for check in checks], [(name, "passing")] * 2)
        self.assertEqual([put(name, "service/deregister/web") for name in ("stock", "pay")], [200, 200])
