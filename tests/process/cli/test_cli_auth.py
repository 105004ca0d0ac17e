"""`sluice auth` and `sluice login` against real brokers: the first hour, each verb, and that no secret is shown."""
import concurrent.futures
import contextlib
import os
import re
import shlex
import stat
import subprocess

from broker import wait_until
from certificates import make_pair
from cli import LIMIT_S, CliTest, OnTerminal, binary
from rights import OwnerClient, allow, write_rows
from surroundings import unshare

UNAUTHENTICATED, UNAUTHORIZED = 77, 78
GUARDED = {"settings": {"auth.new_directory": "guarded"}}


def secret_of(line):
    return re.fullmatch(r"sluice://[^:]+:(.+)@.*", line)[1]


class AuthTest(CliTest):
    """Commands come through the admin socket, unless they name another SLUICE_BROKER."""

    BROKER = GUARDED

    def environment(self, **more):
        return super().environment(**{"SLUICE_BROKER": str(self.node.data)} | more)

    def auth(self, words, **more):
        return self.ok("auth", *shlex.split(words), **more)

    def add(self, words):
        (line,) = self.auth("user add " + words).lines()
        return line

    def who(self, line):
        return self.auth("status --output json", SLUICE_BROKER=line).json()["principal"]

    def is_refused(self, line):
        self.refused("topic", "list", status=UNAUTHENTICATED, SLUICE_BROKER=line)

    def rights(self, who=""):
        return {
            (one["principal"], one["effect"]): one["rights"]
            for one in self.auth(f"list {who} --output json").json()
        }

    def in_namespace(self, script, *flags):
        """Starts a shell with a network and a /var/lib of its own. Its /var/lib/sluice is the broker's directory."""
        probe = subprocess.run([*unshare("--mount", "--net"), "true"], capture_output=True, text=True)
        if probe.returncode != 0:
            self.skipTest(f"this needs namespaces: {probe.stderr.strip()}")
        self.node.data.mkdir(exist_ok=True)
        setup = f"mount -t tmpfs none /var/lib; ln -s {self.node.data} /var/lib/sluice; ip link set lo up\n"
        environment = self.environment(SLUICE_BROKER="", PATH=os.path.dirname(binary()) + ":" + os.environ["PATH"])
        return subprocess.run([
            *unshare("--mount", "--net", "--pid"), "--fork", "--kill-child", "sh", "-e", "-c", setup + script, "sh",
            *flags
        ], env=environment, capture_output=True, text=True, timeout=LIMIT_S)


class FirstHour(AuthTest):
    def test_only_billing_reads_payments(self):
        self.assertRegex(anna := self.add("anna --admin"),
                         rf"^sluice://anna:slu_[\w-]{{43}}@{self.broker_text()}\?ca=sha256:[0-9a-f]{{64}}$")
        self.assertIn("you are User:anna", self.ok("login", given=anna.encode(), SLUICE_BROKER="").err)
        shop, billing, web = (self.auth("user add " + words, SLUICE_BROKER="").lines()[0]
                              for words in ("shop --produce payments --own 'shop.>'", "billing --consume payments",
                                            "web --consume 'shop.>'"))
        for topic in ("payments", "shop.orders"):
            self.ok("produce", topic, "--create", given=b"12.60\n", SLUICE_BROKER=shop)
        self.assertEqual(self.ok("consume", "payments", "--group", "billing", SLUICE_BROKER=billing).lines(), ["12.60"])
        self.assertEqual(self.ok("consume", "shop.orders", SLUICE_BROKER=web).lines(), ["12.60"])
        for line in (shop, web):
            self.refused("consume", "payments", status=UNAUTHORIZED, says=["sluice auth allow"], SLUICE_BROKER=line)
        self.refused("produce", "payments", given=b"0\n", status=UNAUTHORIZED, SLUICE_BROKER=billing)
        self.refused("auth", "user", "add", "eve", "--admin", status=UNAUTHORIZED, SLUICE_BROKER=web)
        self.refused("topic", "list", status=UNAUTHENTICATED, says=["sluice login"], SLUICE_BROKER=self.broker_text())

    def test_the_first_command_waits_for_the_packaged_broker(self):
        self.node = self.broker(start=False, **GUARDED)
        done = self.in_namespace(
            """
            (sluice auth user add anna --admin | sluice login) & login=$!
            "$@" >/dev/null 2>&1 &
            wait $login
            sluice auth status""", *self.node.command())
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("User:anna, an administrator", done.stdout)

    def test_no_secret_goes_to_another_machine_in_plaintext(self):
        self.node.kill()
        line = "sluice://anna:" + "s" * 32 + "@192.0.2.2:4150"
        # The other machine is a second address, and the route to it names another source.
        done = self.in_namespace(f"""
            ip address add 192.0.2.1/32 dev lo; ip route add local 192.0.2.2 dev lo src 192.0.2.1
            exec python3 -c '
import os, socket, subprocess
server = socket.create_server(("0.0.0.0", 4150))
client = subprocess.Popen(["sluice", "topic", "list"], env=os.environ | {{"SLUICE_BROKER": "{line}"}})
print(server.accept()[0].recv(1000), client.wait())'""")
        self.assertEqual(done.stdout, f"b'' {UNAUTHENTICATED}\n", done.stderr)
        self.assertIn("plaintext", done.stderr)

    def test_kcat_works_with_the_printed_settings(self):
        settings, ca = self.scratch / "kcat.conf", self.scratch / "ca.pem"
        settings.write_bytes(self.auth(f"user add web --own 'shop.>' --format librdkafka --ca-file {ca}").out)
        self.topic("shop.orders")
        self.ok("produce", "shop.orders", given=b"one\n")
        self.assertIn("group.id=web\n", settings.read_text())
        self.assertEqual(ca.read_bytes(), self.auth("ca").out)
        done = subprocess.run(["kcat", "-F", settings, "-C", "-t", "shop.orders", "-e", "-q"], capture_output=True,
                              timeout=LIMIT_S)
        self.assertEqual(done.stdout, b"one\n", done.stderr)
        ca.write_text("something else")
        self.refused("auth", "user", "add", "two", "--format", "librdkafka", "--ca-file", str(ca),
                     says=["other content"])
        self.assertEqual([user["name"] for user in self.auth("user list --output json").json()], ["web"])
        java = self.auth("user rotate web --format java").out.decode()
        for part in (f"bootstrap.servers={self.node.address}\n", "group.id=web\n",
                     "certificates=-----BEGIN CERTIFICATE-----\\n"):
            self.assertIn(part, java)

    def test_the_line_follows_the_brokers_tls(self):
        certificate, key = make_pair(self.scratch, "operator")
        self.node = self.broker(settings=GUARDED["settings"] | {"tls.cert": certificate, "tls.key": key})
        line = self.add("anna")
        self.assertTrue(line.endswith("?tls=on"), line)
        self.is_refused(line)
        self.assertEqual(
            self.auth("status -o json", SLUICE_BROKER=line, SSL_CERT_FILE=str(certificate)).json()["principal"],
            "User:anna")
        self.assertEqual(self.who(line.replace("tls=on", f"ca=file:{certificate}")), "User:anna")
        self.refused("auth", "ca", says=["tls.cert"])
        self.node = self.broker(settings={"tls.cert": "none"})
        line = self.add("ben")
        self.assertNotIn("?", line)
        self.assertEqual(self.who(line), "User:ben")
        self.is_refused(line + "?tls=on")
        self.refused("auth", "require", "tls", says=["offers no TLS"])


class Logins(AuthTest):
    def test_login_takes_the_files_of_any_editor_and_keeps_them_private(self):
        line = self.add("anna --admin")
        self.ok("login", given=b"\xef\xbb\xbf" + line.encode() + b"\r\n")
        stored = self.config / "sluice/contexts.json"
        self.assertEqual(stat.S_IMODE(stored.stat().st_mode), 0o600)
        for given, status in ((b"", 1), (line[:-9].encode(), 1), (line.replace("slu_",
                                                                               "slu_x").encode(), UNAUTHENTICATED)):
            self.refused("login", given=given, status=status)
        self.assertEqual(self.who(""), "User:anna")

    def test_login_keeps_the_logins_at_other_brokers_and_a_line_that_it_cannot_try(self):
        self.ok("login", given=self.add("anna").encode())
        self.node = self.broker(**GUARDED)
        line = self.add("anna")
        self.node.kill()
        self.assertIn("could not be tried", self.ok("login", "--timeout", "0.2", given=line.encode()).err)
        self.assertEqual([one["in_use"] for one in self.ok("context", "list", "--output", "json").json()],
                         [False, True])

    def test_a_terminal_does_not_show_the_line(self):
        line = self.add("anna")
        terminal = OnTerminal(self, "login", "--context", "prod")
        terminal.expect("Connection line")
        terminal.type(line + "\n")
        self.assertEqual(terminal.end(), 0, terminal.screen)
        self.assertNotIn(secret_of(line), terminal.screen)
        self.assertIn("'prod' is in use", terminal.screen)

    def test_no_command_shows_a_secret(self):
        secret = "a/b?c@d,e:f%g" * 3
        line = self.auth("user add anna --admin --secret-file -", given=secret.encode() + b"\n").lines()[0]
        self.ok("login", given=line.encode())
        for words in (["--broker", line, "status"], ["context", "add", "x", line], ["login",
                                                                                    line], ["-b", line, "auth", "ca"]):
            self.assertNotIn(secret_of(line), self.refused(*words, status=2).err)
        self.node.kill()
        for words in (["context", "list"], ["context", "list", "-o", "json"], ["context", "remove", "anna"],
                      ["status", "--verbose"], ["--context", line, "status"], ["context", "use", line]):
            for variable in ("", line, line + "&x", line.replace("sluice://", "")):
                done = self.run_cli(*words, SLUICE_BROKER=variable)
                self.assertNotRegex(done.out.decode() + done.err, "a/b", words)

    def test_a_context_names_a_file_from_any_directory(self):
        path = self.scratch / "line"
        path.write_text(self.add("anna") + "\n")
        self.ok("context", "add", "anna", "file:" + os.path.relpath(path))
        self.assertEqual(self.ok("context", "list", "-o", "json").json()[0]["broker"], f"file:{path}")
        self.assertEqual(self.who(""), "User:anna")

    def test_a_command_of_reply_gets_the_caller_and_no_secret(self):
        server, caller = self.add("prices --serve price"), self.add("shop --call price")
        process = self.start("reply", "price.of", "--command", 'echo "$SLUICE_CALLER $SLUICE_BROKER"',
                             SLUICE_BROKER=server, SLUICE_CALLER="forged")
        self.assertIn(b"serving", process.stderr.readline())
        self.assertEqual(
            self.ok("request", "price.of", "", SLUICE_BROKER=caller).lines(),
            ["User:shop sluice://" + server.split("@")[1]])
        self.auth("forget prices --serve price")
        self.assertEqual(process.wait(LIMIT_S), UNAUTHORIZED)

    def test_a_program_of_service_run_gets_no_line_of_a_context(self):
        line = self.add("orders --serve orders")
        self.ok("login", given=line.encode())
        self.ok("config", "set", "pool=4", "--service", "orders")
        variables = self.ok("service", "run", "orders", "--", "env", SLUICE_BROKER="").out.decode()
        self.assertIn("POOL=4\n", variables)
        self.assertNotIn(secret_of(line), variables)
        self.auth("user disable orders")
        self.refused("service", "run", "orders", "--", "env", status=UNAUTHENTICATED, SLUICE_BROKER="")


class Users(AuthTest):
    def test_a_user_is_disabled_enabled_and_removed(self):
        line = self.add("web --consume a --role shop --comment 'the shop'")
        self.refused("auth", "user", "add", "web", says=["exists"])
        self.assertRegex(self.auth("user list").lines()[1], "^web +enabled +shop +1 +the shop$")
        self.assertRegex(self.auth("user show web").out.decode(), "User:web +allow +--consume a\n")
        self.refused("auth", "user", "add", "other", "--comment", "\x1b[2J", status=2)
        self.auth("user disable web")
        self.is_refused(line)
        self.auth("user enable web")
        self.assertEqual(self.who(line), "User:web")
        self.refused("auth", "user", "remove", "web", says=["--yes"])
        self.auth("user remove web --yes")
        self.is_refused(line)
        self.assertEqual(self.rights(), {})
        for verb in ("show", "disable", "rotate"):
            self.refused("auth", "user", verb, "web", says=["no user 'web'"])

    def test_a_rotation_keeps_one_old_secret(self):
        first = self.add("web")
        (second,) = self.auth("user rotate web").lines()
        self.assertEqual((self.who(first), self.who(second)), ("User:web", "User:web"))
        self.assertIn("the old secret of 'web'", self.auth("status").out.decode())
        self.refused("auth", "user", "rotate", "web", says=["--yes"])
        (third,) = self.auth("user rotate web --yes --keep 1h").lines()
        self.is_refused(first)
        self.assertEqual(self.who(second), "User:web")
        (fourth,) = self.auth("user rotate web --keep 0").lines()
        self.is_refused(second)
        self.is_refused(third)
        (fifth,) = self.auth("user rotate web --keep 1ms").lines()
        wait_until(lambda: self.run_cli("auth", "status", SLUICE_BROKER=fourth).status == UNAUTHENTICATED,
                   "the old secret expires")
        self.assertEqual(self.who(fifth), "User:web")

    def test_one_of_many_who_add_a_name_gets_it(self):
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            done = list(pool.map(lambda _: self.run_cli("auth", "user", "add", "web"), range(6)))
        (winner,) = [one for one in done if one.status == 0]
        self.assertEqual(self.who(winner.lines()[0]), "User:web")

    def test_a_dry_run_changes_nothing(self):
        self.add("web --consume a")
        before = self.auth("user show web -o json").json()
        for words in ("user add new --admin", "user rotate web", "user disable web", "user remove web",
                      "allow web --own b", "deny web --monitor", "forget web --consume a", "role add admin web",
                      "limit web --fetch 1KiB", "token revoke web", "open"):
            self.assertRegex(self.auth(words + " --dry-run").out.decode(), "^dry run[^\n]*\n$")
        self.assertEqual(self.auth("user show web -o json").json(), before)
        self.assertEqual(len(self.auth("user list -o json").json()), 1)
        self.is_refused(self.broker_text())

    def test_wrong_words_are_refused(self):
        for words in ("user add local", "user add 'a b'", "user add a --role 'r/s'", "allow web",
                      "allow web --consume 'shop.*'", "allow Group:g --monitor", "allow web --serve orders,stock",
                      "user rotate web --keep soon", "limit web --produce fast", "limit web --produce 0",
                      "limit --fetch 1", "require passwords", "token --for ''"):
            self.refused("auth", *shlex.split(words), status=2)
        self.refused("auth", "user", "add", "a", "--secret-file", "-", given=b"short\n", says=["32"])

    def test_tokens_log_in_until_they_are_revoked(self):
        line = self.add("web --call price")
        (token,) = self.auth("token", SLUICE_BROKER=line).lines()
        by_token = line.replace(secret_of(line), token)
        self.assertEqual(self.who(by_token), "User:web")
        self.is_refused(line.replace(secret_of(line), self.auth("token --for price", SLUICE_BROKER=line).lines()[0]))
        self.refused("auth", "token", "--for", "other", status=UNAUTHORIZED, SLUICE_BROKER=line)
        self.auth("token revoke web")
        self.is_refused(by_token)
        self.assertEqual(self.who(line), "User:web")

    def test_limits_are_set_and_removed_one_by_one(self):
        self.add("web")
        self.auth("limit web --produce 10MiB --fetch 1.5kB")
        self.auth("limit '*' --produce 500")
        self.auth("limit web --produce none")
        self.assertEqual(
            self.auth("user show web -o json").json()["limits"], {
                "produce_bytes_a_second": 500,
                "fetch_bytes_a_second": 1500
            })
        self.auth("limit web --remove")
        self.assertEqual([one["user"] for one in self.auth("limit -o json").json()], ["*"])

    def test_names_of_users_are_completed(self):
        self.add("web")
        # The completion gives a broker only 400 ms to answer.
        self.assertEqual(wait_until(lambda: self.ok("__complete", "auth", "user", "show", "w").lines(), "a name"), ["web\tuser"])


class Rights(AuthTest):
    def test_a_denied_producer_is_told_only_its_own_option(self):
        said = self.refused("produce", "t", "x", status=UNAUTHORIZED, says=["allow web --produce t`"], SLUICE_BROKER=self.add("web")).err
        self.assertNotIn("--consume", said)

    def test_describe_allows_nothing_but_looking(self):
        self.add("web --describe t")
        (told,) = self.auth("list web --output json").json()
        self.assertEqual(told["rights"], ["--describe t"])
        self.assertEqual({rule["operation"] for rule in told["rules"]}, {"describe", "describe_configs"})

    def test_roles_and_everybody_apply_to_a_user(self):
        line = self.add("web")
        self.auth("allow role:shop --own 'shop.>'")
        self.auth("deny '*' --produce shop.log")
        self.auth("role add shop web")
        self.assertEqual(self.rights("web"), {
            ("Role:shop", "allow"): ["--own 'shop.>'"],
            ("User:*", "deny"): ["--produce shop.log"]
        })
        self.assertEqual(
            self.auth("role list -o json").json(), [{
                "name": "admin",
                "users": []
            }, {
                "name": "shop",
                "users": ["web"]
            }])
        self.ok("topic", "create", "shop.a", SLUICE_BROKER=line)
        self.refused("topic", "create", "shop.log", status=UNAUTHORIZED, SLUICE_BROKER=line)
        self.auth("role remove shop web")
        self.refused("topic", "create", "shop.b", status=UNAUTHORIZED, SLUICE_BROKER=line)
        self.refused("auth", "role", "add", "shop", "nobody", says=["no user"])
        self.assertIn("no user 'wbe'", self.auth("allow wbe --monitor").err)

    def test_each_denial_names_a_command_that_permits_it(self):
        self.topic("a")
        self.ok("produce", "a", given=b"1\n")
        for nth, (words, denied) in enumerate(
            (("consume a", ""), ("consume a --group g", ""), ("produce a", ""), ("status", ""),
             ("config set x=1 --service s", ""), ("config get --service s", ""), ("service run s -- true", ""),
             ("consume a", "--consume '>'"), ("produce a", "--own a"), ("auth user add new", ""))):
            with self.subTest(words=words, denied=denied):
                line = self.add(f"user{nth}")
                if denied:
                    self.auth(f"deny user{nth} {denied}")
                for _ in range(8):
                    done = self.run_cli(*shlex.split(words), given=b"2\n", SLUICE_BROKER=line)
                    if done.status != UNAUTHORIZED:
                        break
                    command = re.search(r"`sluice auth ((?:allow|forget|role) [^`]*)`", done.err)[1]
                    self.assertIn("sluice auth " + command,
                                  [one["command"] for one in self.auth("status -o json").json()["denials"]])
                    self.auth(command)
                self.assertIn(done.status, (0, 3) if words == "status" else (0,), done.err)  # 3: a warning

    def test_a_denied_producer_is_listed_only_with_the_option_of_a_producer(self):
        self.assertEqual(self.run_cli("produce", "t", given=b"1\n", SLUICE_BROKER=self.add("shop")).status, UNAUTHORIZED)
        self.assertEqual([one["command"] for one in self.auth("status -o json").json()["denials"]], ["sluice auth allow shop --produce t"])

    def test_a_running_reader_ends_when_its_right_goes(self):
        self.topic("a")
        self.ok("produce", "a", given=b"1\n")
        process = self.start("consume", "a", "--follow", SLUICE_BROKER=self.add("web --consume a"))
        self.assertEqual(process.stdout.readline(), b"1\n")
        self.auth("forget web --consume a")
        self.assertEqual(process.wait(LIMIT_S), UNAUTHORIZED)

    def test_a_worker_is_told_which_right_it_has_lost(self):
        self.topic("a")
        self.ok("produce", "a", given=b"1\n")
        self.ok("queue", "create", "q", "--topic", "a")
        process = self.start("work", "a", "--queue", "q", "--", "echo", "ran", SLUICE_BROKER=self.add("web --consume a --group q"))
        self.assertEqual(process.stdout.readline(), b"ran\n")
        self.auth("deny web --own a")
        self.assertIn(b"on topic 'a'", process.communicate(timeout=LIMIT_S)[1])

    def test_the_status_notices_clients_with_another_ca(self):
        line = self.add("web").split("?")[0] + "?ca=sha256:" + "0" * 64
        for _ in range(3):
            self.assertNotEqual(self.run_cli("topic", "list", SLUICE_BROKER=line).status, 0)
        wait_until(lambda: b"TLS handshakes have failed" in self.run_cli("status", "--broker", str(self.node.data)).out, "the notice")

    def test_a_watch_ends_when_its_right_goes(self):
        line = self.add("web --configure orders --call orders --serve orders")
        self.ok("config", "set", "size=1", "--service", "orders")
        self.ok("service", "register", "orders", "--address", "127.0.0.1:8080")
        watches = [self.start(*words.split(), SLUICE_BROKER=line)
                   for words in ("config watch --service orders", "service watch orders")]
        for watch in watches:
            self.assertTrue(watch.stdout.readline())
        self.auth("forget web --configure orders --call orders --serve orders")
        self.assertEqual([watch.wait(LIMIT_S) for watch in watches], [UNAUTHORIZED] * 2)


class Notes(AuthTest):
    def test_locking_oneself_out_asks_and_succeeds(self):
        for name, words, outcome in (("a", "user disable a", "is disabled"), ("b", "user remove b", "is removed"),
                                     ("c", "role remove admin c", "no longer has c")):
            line = self.add(name + " --admin")
            self.refused("auth", *words.split(), says=["--yes", "you"], SLUICE_BROKER=line)
            self.auth("user list", SLUICE_BROKER=line)
            self.assertIn(outcome, self.auth(words + " --yes", SLUICE_BROKER=line).err)
            self.refused("auth", "user", "list", status=UNAUTHORIZED if name == "c" else UNAUTHENTICATED,
                         SLUICE_BROKER=line)

    def test_a_role_without_rules_or_users_gets_a_warning(self):
        self.assertIn("'shop' has no rules", self.auth("user add web --role shop --role admin").err)
        self.assertIn("'shpo' has no rules", self.auth("role add shpo web").err)
        self.assertIn("'sohp' has no users", self.auth("allow Role:sohp --monitor").err)
        for words in ("allow Role:shop --monitor", "user add two --role shop", "role add shop two", "role add admin two"):
            self.assertEqual(self.auth(words).err, "")

    def test_commands_say_what_holds(self):
        self.assertNotIn("users", self.ok("backup", self.scratch / "before").err)
        line = self.add("web --own '>'")
        for name, who in (("local", str(self.node.data)), ("web", line)):
            self.assertIn("users and rules are not in", self.ok("backup", self.scratch / name, SLUICE_BROKER=who).err)
        self.assertIn("`sluice auth user disable web` ends them", self.auth("user rotate web --keep 0").err)
        self.assertIn("a login is optional; TLS is optional", self.auth("open").err)
        self.assertIn("a login is required; TLS is optional", self.auth("require login --yes").err)
        self.auth("limit '*' --produce 1MiB --fetch 1MiB")
        self.auth("limit web --fetch 2MiB")
        self.assertIn("limits   produce 1.0 MiB/s (default), fetch 2.0 MiB/s", self.auth("user show web").lines())


class Posture(AuthTest):
    BROKER = {}

    def test_an_open_broker_is_guarded_and_opened_again(self):
        anonymous, line = self.broker_text(), self.add("anna --admin")
        self.refused("auth", "require", "login", status=UNAUTHORIZED, SLUICE_BROKER=anonymous)
        self.refused("auth", "require", "login", says=["127.0.0.1", "libsluice", "--yes"], SLUICE_BROKER=line)
        terminal = OnTerminal(self, "auth", "require", "login")
        terminal.expect(r"Cut off 1 client\? \[y/N\]")
        terminal.type("n\n")
        self.assertEqual(terminal.end(), 1)
        self.auth("require tls", SLUICE_BROKER=line)
        self.ok("topic", "list", SLUICE_BROKER=anonymous)
        self.auth("require login --yes", SLUICE_BROKER=line)
        self.is_refused(anonymous)
        status = self.auth("status -o json").json()
        self.assertEqual((status["principal"], status["requires_login"], status["requires_tls"]),
                         ("User:local", True, True))
        self.auth("open")
        self.assertEqual(self.who(anonymous), "User:ANONYMOUS")

    def test_looking_at_an_open_broker_changes_nothing(self):
        before = (self.node.data / "node.json").read_text()
        for words in ("status", "list", "user list", "role list", "limit", "open"):
            self.auth(words)
        self.assertEqual((self.node.data / "node.json").read_text(), before)
        self.assertFalse((self.node.data / "tls").exists())

    def test_tls_needs_no_login(self):
        pin = self.auth("ca -o json").json()["pin"]
        self.ok("topic", "list", "--broker", f"sluice://{self.broker_text()}?ca={pin}")


class RulesForNobody(AuthTest):
    def test_they_are_marked_and_can_be_forgotten(self):
        subject = "User:CN=app,O=Corp"
        with contextlib.closing(OwnerClient(self.node.data)) as owner:
            write_rows(owner, "_auth", dict(allow("read", "topic", "t").row(who) for who in (subject, "User:app*", "User:later", "User:*", "Role:r")))
        for verb in ("list", "status"):
            self.assertEqual([line.split()[0] for line in self.auth(verb).lines() if "matches nobody" in line], [subject, "User:app*"])
        self.auth(f"forget {subject} --consume t")
        marked = [one for one in self.auth("list --output json").json() if one.get("matches_nobody")]
        self.assertEqual([one["principal"] for one in marked], ["User:app*"])
        self.assertEqual(self.auth("status --output json").json()["rules_for_nobody"], marked)
