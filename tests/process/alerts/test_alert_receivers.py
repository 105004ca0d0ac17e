"""The flags and the receivers of alerts, the gateway's own problems, and a broker that does not tell its problems."""
import json
import os
import re
import socket
import ssl
import subprocess

from alerts import ALERT_LIMIT_S, AlertSetUp, Hook, unpacked
from broker import BrokerTest, spawn, wait_until
from certificates import make_pair
from cli import LIMIT_S
from gateways import GatewayTest, GuardedGatewayTest, gateway_binary
from native_client import ROOT, NativeClient
from nodes import probe
from old_broker import old_broker
from surroundings import has_own_network


def trial(*flags, **environment):
    return subprocess.run([gateway_binary(), "--alert-test", *flags], capture_output=True, text=True, timeout=LIMIT_S, env=os.environ | environment)


class AlertFlags(BrokerTest):
    def fails(self, status, words, *flags):
        done = trial(*flags)
        self.assertEqual(done.returncode, status, done.stderr)
        self.assertIn(words, done.stderr)
        self.assertNotRegex(done.stdout + done.stderr, r"hush|127\.0")

    def test_the_trial_reaches_each_receiver(self):
        slack, plain = Hook(self), Hook(self)
        (self.scratch / "url").write_text(slack.url + "\r\n")
        done = trial("--alert", f"slack=file:{self.scratch}/url", "--alert", "json=" + plain.url.replace("//", "//u:p@"))
        self.assertEqual((done.returncode, sorted(done.stdout.splitlines())), (0, ["json has taken the alert", "slack has taken the alert"]))
        self.assertRegex(slack.posts[0]["text"], "^NOTICE test: ")
        self.assertEqual((plain.events(), plain.headers["Authorization"]), ([("firing", "test", "")], "Basic dTpw"))

    def test_no_error_has_the_url(self):
        hook = Hook(self)
        url, hook.status = hook.url, 302
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        self.fails(1, "status 302", "--alert", f"slack={url}")
        self.fails(1, "refuses the connection", "--alert", f"slack=http://127.0.0.1:{closed.getsockname()[1]}/hush")
        for value, words in ((url, "FORMAT=URL"), (f"teams={url}", "formats are"), (f"json={url} x", "wrong character"), (f"json={url[7:]}", "the URL"),
                             (f"json=file:{url}", "path of a file"), (f"json=file:{self.scratch}/none", "No such file"),
                             (f"json=file:{self.scratch}", "directory")):
            self.fails(2, words, "--alert", value)
        for flags, words in (((url,), "--help"), (("--alert", f"json={url}"), "same URL"), (("--alert-except", url), "code of a problem"),
                             (("--alert-every", "0"), "100ms")):
            self.fails(2, words, "--alert", f"json={url}", *flags)
        self.fails(2, "need --alert")

    def test_https_needs_a_trusted_certificate(self):
        hook, (certificate, key) = Hook(self), make_pair(self.scratch, "hook")
        context, server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), hook.service.server
        context.load_cert_chain(certificate, key)
        server.socket = context.wrap_socket(server.socket, server_side=True)
        flags = ("--alert", "json=" + hook.url.replace("http", "https"))
        self.fails(1, "certificate", *flags)
        self.assertEqual((trial(*flags, SSL_CERT_FILE=str(certificate)).returncode, len(hook.posts)), (0, 1))


class OpenBrokerAlerts(AlertSetUp, GatewayTest):
    def lose_services(self, *names):
        client = self.enterContext(NativeClient(self.node.native_port))
        for token, name in enumerate(names, 1):
            client.ask("REGISTER", instance={"service": name, "state": "STARTING"}, token=token)

    def test_each_service_has_its_alert_and_status_has_them_all(self):
        hook, _ = self.watch(1)
        self.lose_services("orders")
        hook.await_alert("firing", "service_without_instances", "orders")
        self.lose_services(*(f"s{nth}" for nth in range(29)))
        wait_until(lambda: len(hook.events()) == 30, "30 alerts", ALERT_LIMIT_S)

        def subjects(*flags):
            told = self.run_cli("status", "--output", "json", *flags)
            self.assertEqual(told.status, 3, told.err)
            return [one["subject"] for one in told.json()["problems"] if one["code"] == "service_without_instances"]
        self.assertCountEqual(subjects(), [subject for _, _, subject in hook.events()])
        self.assertIn(b"shows 10 more problems", self.run_cli("status").out)
        self.assertEqual(probe(self.node.metrics_address, "/metrics")[1].count('code="service_without_instances"'), 30)
        self.assertEqual(subjects("--broker", f"127.0.0.1:{old_broker(self, self.node.native_port)}"), [""] * 20)

    def test_a_failing_receiver_is_a_problem_without_its_url(self):
        broken, sound = Hook(self), Hook(self)
        broken.status = 500
        gateway = self.alerting(f"slack={broken.url}", "--alert", f"json={sound.url}", "--log-level", "debug")
        self.lose_services("orders")
        wait_until(lambda: "can't post alerts to slack" in str(sound.alerts()), "the other receiver learns it", ALERT_LIMIT_S)
        wait_until(lambda: b"alerts_failing" in self.run_cli("gateway", "status", "--output", "json").out, "the status has it")
        shown = [self.run_cli(*words, "--output", "json").out for words in (["status"], ["gateway", "status"], ["service", "show", "sluice-gateway"])]
        self.assertNotRegex(str([shown, gateway.log(), gateway.admin("/metrics").body, sound.posts]), rf"hush|:{broken.service.port}\b")
        broken.status = 200
        wait_until(lambda: "RESOLVED gateway_alerts_failing" in str(broken.posts), "the problem ends", ALERT_LIMIT_S)
        self.assertEqual(str(broken.posts).count("WARNING service_without_instances"), 1)
        gateway.stop()


class AbsentBroker(AlertSetUp, GatewayTest):
    def test_a_gateway_starts_without_its_broker_and_loses_it_again(self):
        hook = Hook(self)
        self.node.kill()
        self.alerting(f"json={hook.url}", ready=False)
        hook.await_alert("firing", "broker_unreachable")
        self.node.start()
        hook.await_alert("resolved", "broker_unreachable")
        self.node.kill()
        wait_until(lambda: len(hook.events()) > 2, "the second alert", ALERT_LIMIT_S)
        self.assertEqual(hook.events(), [(status, "broker_unreachable", "") for status in ("firing", "resolved", "firing")])


class GuardedBrokerAlerts(AlertSetUp, GuardedGatewayTest):
    def test_two_gateways_post_a_bad_route_once(self):
        watch = self.watch(2, line=self.local("auth user add pair --gateway sluice-gateway-2").lines()[0])
        key = "sluice-gateway-2/route/shop"
        self.platform().put(key, "{")
        self.one_alert_and_one_end([watch], "gateway_bad_route", "the route 'shop' answers 503", lambda: self.platform().ask("DELETE", f"/v1/kv/{key}"))


class AlertRights(AlertSetUp, GuardedGatewayTest):
    def test_a_gateway_learns_of_a_queue_that_it_may_not_describe(self):
        self.local("produce mail --create", given=b"a\n")
        self.local("queue create mailer --topic mail attempts=1")
        self.ok("work", "mail", "--queue", "mailer", "--until-empty", "--broker", str(self.node.data), "--", "false")
        hook = Hook(self)
        self.alerting(f"json={hook.url}", line=self.line)
        hook.await_alert("firing", "queue_dead", "mailer")

    def test_a_refused_login_and_a_missing_right(self):
        secret = self.user("plain")
        for line, words in ((self.lines["plain"], "--gateway sluice-gateway"), (self.lines["plain"].replace("plain", "gone"), "secret")):
            hook = Hook(self)
            gateway = self.alerting(f"json={hook.url}", line=line, ready=False)
            self.assertIn(words, hook.await_alert("firing", "broker_unreachable")["text"])
            self.pass_rounds([gateway], 3)
            self.assertEqual(len(hook.events()), 1, hook.events())
            self.assertNotIn(secret, str(hook.posts))


class Alertmanager(AlertSetUp, GatewayTest):
    def alertmanager(self, hook, own_settings=None):
        """Starts Debian's Alertmanager, which passes alerts on to the hook. Returns its address."""
        settings, log = self.scratch / "alertmanager.yml", self.scratch / "alertmanager.log"
        settings.write_text(own_settings or json.dumps({"route": {"receiver": "hook", "group_by": ["code"], "group_wait": "0s", "group_interval": "200ms"},
                                        "receivers": [{"name": "hook", "webhook_configs": [{"url": hook.url}]}]}))
        if not has_own_network():
            self.skipTest("Alertmanager gets its templates through a namespace, and this user can't make one")
        with_templates = ["unshare", "--map-root-user", "--mount", "sh", "-c", 'mount --bind "${0%/bin/*}/share" /usr/share && exec "$0" "$@"']
        server = self.enterContext(spawn([*with_templates, unpacked("prometheus-alertmanager"), f"--config.file={settings}", f"--storage.path={self.scratch}/alertmanager",
                                          "--web.listen-address=127.0.0.1:0", "--cluster.listen-address="], self.enterContext(log.open("wb"))))
        self.addCleanup(server.kill)
        return wait_until(lambda: re.search(r'Listening on" address=(\S+)\n', log.read_text()), "Alertmanager listens")[1]

    def test_the_route_of_the_manual_gives_pagerduty_its_own_severities(self):
        hook = Hook(self)
        route = re.search(r"```yaml\n(route:.*?)```", (ROOT / "docs/operate/alerts.md").read_text(), re.DOTALL)[1]
        local, urls = re.subn(r"url: https:\S+", f"url: {hook.url}", route.replace("group_wait: 10s", "group_wait: 0s"))
        self.assertEqual(urls, route.count("routing_key"))
        receiver = f"alertmanager=http://{self.alertmanager(hook, local)}"
        self.put("route/shop", "{")
        self.alerting(receiver)
        self.assertEqual(trial("--alert", receiver).returncode, 0)
        wait_until(lambda: len(hook.posts) == 2, "both events", ALERT_LIMIT_S)
        self.assertEqual({one["payload"]["severity"]: "'shop'" in one["payload"]["summary"] for one in hook.posts}, {"critical": True, "info": False})

    def test_it_takes_an_alert_its_renewal_and_its_end(self):
        hook = Hook(self)
        address = self.alertmanager(hook)
        for _ in range(2):
            self.alerting(f"alertmanager=http://{address}")

        def active():
            return json.loads(probe(address, "/api/v2/alerts")[1])
        self.put("route/shop", "{")
        first, = wait_until(active, "the alert", ALERT_LIMIT_S)
        self.assertLessEqual({"alertname": "SluiceProblem", "code": "gateway_bad_route", "severity": "error"}.items(), first["labels"].items())
        wait_until(lambda: active()[0]["endsAt"] > first["endsAt"] and hook.posts, "the renewal", ALERT_LIMIT_S)
        self.put("route/shop", None)
        wait_until(lambda: len(hook.alerts()) > 1, "the end", ALERT_LIMIT_S)
        self.assertEqual(([one["status"] for one in hook.alerts()], active()), (["firing", "resolved"], []))
        self.assertEqual(trial("--alert", f"alertmanager=http://{address}/").returncode, 0)
        self.assertEqual([one["labels"]["code"] for one in active()], ["test"])
