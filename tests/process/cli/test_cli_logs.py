"""`service run --logs` and `sluice logs`."""
import base64
import json
import re
import signal
import subprocess
import sys

import clients
import otlp
from broker import wait_until
from cli import LIMIT_S
from gateways import GatewayTest, GuardedGatewayTest
from nodes import NodesTest

ENDED = "sluice: the program has ended: exit status 0"


def logged(name, script, *flags):
    return "service", "run", name, "--logs", *flags, "--", "sh", "-c", script


class LogsTest(GatewayTest):
    def messages(self, *words):
        return [line["message"] for line in self.run_cli("logs", *words, "--output", "json", "--broker", str(self.node.data)).json_lines()]

    def await_message(self, text):
        wait_until(lambda: text in self.messages(), f"the logs have {text}")

    def store(self, service, *requests):
        lines = [json.dumps({"value_base64": base64.b64encode(otlp.to_protobuf(one)).decode()}) for one in requests]
        self.ok("produce", f"otlp_logs.{service}", "--create", "--format", "json", given="\n".join(lines).encode())

    @staticmethod
    def tell(process, text):
        process.stdin.write(text.encode() + b"\n")
        process.stdin.flush()


class Capture(LogsTest):
    def test_the_last_lines_of_a_crash_are_there(self):
        script = "ulimit -c 0; tail -f /dev/null & seq 20000; printf 'last words' >&2; kill -SEGV $$"
        done = self.run_cli(*logged("Orders", script, "--id", "a", "--version", "1.2"))
        numbers = [str(number) for number in range(1, 20001)]
        self.assertEqual((done.status, done.lines(), done.err), (139, numbers, "last words"))
        *lines, end = self.ok("logs", "orders", "--all", "--output", "json").json_lines()
        self.assertEqual([line["message"] for line in lines if line["attributes"]["log.iostream"] == "stdout"], numbers)
        self.assertIn(("last words", None), [(line["message"], line["level"]) for line in lines])
        self.assertEqual([end[name] for name in ("message", "level", "instance", "version")],
                         ["sluice: the program has ended: killed by SIGSEGV", "error", "a", "1.2"])

    def test_neither_a_grandchild_nor_a_reader_that_hangs_holds_the_last_lines(self):
        self.start(*logged("orders", "trap '' TERM; tail -f /dev/null & seq 15000", "--kill-after", "3600"))
        self.await_message(ENDED)
        self.assertEqual(self.messages("--count", "2"), ["15000", ENDED])

    def test_a_program_never_waits_for_the_broker(self):
        script = "echo ready; read x; yes $(printf %01000d 0) | head -n 30000; echo last; touch $HOME/done; read x"
        program = self.start(*logged("orders", script), stdin=subprocess.PIPE, stdout=subprocess.DEVNULL)
        self.await_message("ready")
        self.node.process.send_signal(signal.SIGSTOP)
        self.tell(program, "")
        wait_until((self.scratch / "done").exists, "the program has written 30 MB")
        self.node.process.send_signal(signal.SIGCONT)
        self.await_message("last")
        dropped = sum(int(re.search(r"dropped ([\d,]+) line", line)[1].replace(",", "")) for line in self.messages("--level", "warn"))
        self.assertGreater(dropped, 20000)
        self.assertEqual(len(self.messages("--grep", "0000000000", "--all")), 30000 - dropped)

    def test_lines_survive_a_restart_and_a_deleted_topic_and_a_loss_is_reported(self):
        program = self.start(*logged("orders", "cat"), stdin=subprocess.PIPE)
        self.tell(program, "one")
        self.await_message("one")
        self.node.keep_ports()
        self.node.kill()
        self.tell(program, "two")
        self.node.start()
        self.await_message("two")
        self.assertEqual(self.messages(), ["one", "two"])
        self.ok("topic", "delete", "otlp_logs.orders", "--yes")
        self.tell(program, "three")
        self.await_message("three")
        self.assertGreater(int(self.ok("topic", "describe", "otlp_logs.orders", "--output", "json").json()["settings"]["retention.bytes"]["value"]), 0)
        self.node.kill()
        self.assertIn(b"the broker has not taken the last", program.communicate(b"four\n", LIMIT_S)[1])
        self.assertEqual(program.returncode, 0)

    def test_libprotobuf_reads_any_output(self):
        self.ok(*logged("orders", "cat"), given=b"caf\xe9\r\n" + b'{"a":' * 200 + b"1" + b"}" * 200 + b"\n" + b"\x81" * 100_000)
        requests = [otlp.from_protobuf("logs", value) for value in clients.values(self.node, "otlp_logs.orders")]
        lines = [line for one in requests for line in one["resourceLogs"][0]["scopeLogs"][0]["logRecords"]]
        self.assertEqual((len(lines), lines[0]["body"]), (4, {"stringValue": "café"}))

    def test_python_does_not_buffer_and_a_failed_start_is_logged(self):
        self.start("service", "run", "orders", "--logs", "--", sys.executable, "-c", "import signal; print('up'); signal.pause()")
        self.await_message("up")
        self.refused("service", "run", "other", "--logs", "--", "./absent", status=127)
        self.assertEqual(self.messages("--level", "error"), ["sluice: cannot start './absent': No such file or directory"])


class Reading(LogsTest):
    def test_lines_are_sorted_by_their_own_time_and_filtered(self):
        self.store("orders", otlp.logs("orders", [otlp.line("c", otlp.ERROR, time_ns=3), otlp.line("a", 0, time_ns=1, trace=7)], version="1"),
                   otlp.logs("orders", [otlp.line("b", otlp.DEBUG, time_ns=2, attributes={"order": 17})], instance="x"))
        for flags, expected in {"": "abc", "--all": "abc", "--level WARN": "c", "--level info": "ac", "--grep order=17": "b", "--grep C -i": "c",
                                "--version 1": "ac", "--instance x": "b", "--trace 7": "a", "--since 1h": "abc", "--until 1h": ""}.items():
            self.assertEqual("".join(self.messages(*flags.split())), expected, flags)

    def test_it_says_what_has_cut_the_result(self):
        for numbers in (range(20), range(20, 300)):
            self.store("orders", *[otlp.logs("orders", [otlp.line(str(number))]) for number in numbers])
        self.assertEqual(self.messages(), [str(number) for number in range(100, 300)])
        self.assertRegex(self.ok("logs").err, r"^sluice: the limit of 200 lines has cut the result; looked at 1 service back to 2")
        self.assertRegex(self.ok("logs", "--count", "300").err, r"^sluice: 300 lines; looked at 1 service back to the oldest record")
        self.ok("topic", "trim", "otlp_logs.orders", "--before", "10", "--partition", "0", "--yes")
        self.assertNotIn("retention", self.ok("logs").err)
        self.ok("produce", "otlp_logs.orders", given=b"no OTLP")
        self.assertRegex(self.ok("logs", "--all").err, r"retention has deleted records of otlp_logs.orders from before .*\n.*left out 1 record.*\n.*290 lines")

    def test_text_stays_text_and_a_service_speaks_only_as_itself(self):
        self.store("orders", otlp.logs("billing", [otlp.line("\x1b[2J\rx\u009b\nforged", time_ns=10**9, attributes={"\a": "\b"})], instance="\x1b"))
        self.assertEqual(self.ok("logs", TZ="UTC").lines(), [r"1970-01-01T00:00:01.000Z INFO  orders[\x1b] \x1b[2J\x0dx\xc2\x9b", r"    forged \x07=\x08"])

    def test_services_that_have_shared_a_topic_are_told_apart(self):
        names, receiver = ("заказы", "оплата"), otlp.start(self)
        self.store("______", *(otlp.logs(name, [otlp.line(f"old {name}")]) for name in names))
        self.assertEqual(self.messages("заказы"), ["old заказы"])
        for name in names:
            receiver.export(otlp.logs(name, [otlp.line(f"new {name}")]))
        for name in ("заказы", "______-fa3c3923"):
            self.assertEqual([line.split()[2:] for line in self.ok("logs", name).lines()], [["заказы", age, "заказы"] for age in ("old", "new")])
        self.assertEqual((len(self.messages(*names)), len(self.messages("______", *names))), (4, 4))
        self.assertIn("`sluice logs ______-2e49f868`", self.ok("logs", "______").err)

    def test_following_takes_new_services(self):
        self.store("orders", otlp.logs("orders", [otlp.line("a")]))
        wanted = {"": "abcde", "orders billing": "abde", "billing": "be"}
        followers = {names: self.start("logs", *names.split(), "-f", stdout=self.enterContext(open(self.scratch / f"of {names}", "w"))) for names in wanted}

        def shown():
            return {names: "".join(line[-1] for line in (self.scratch / f"of {names}").read_text().splitlines()) for names in wanted}
        for follower in followers.values():
            follower.stderr.readline()
        self.store("billing", otlp.logs("billing", [otlp.line("b")]))
        wait_until(lambda: all("b" in one for one in shown().values()), "all show the new service")
        self.ok("topic", "delete", "otlp_logs.billing", "--yes")
        for service, text in (("stock", "c"), ("orders", "d"), ("billing", "e")):
            self.store(service, otlp.logs(service, [otlp.line(text)]))
        wait_until(lambda: {names: "".join(sorted(one)) for names, one in shown().items()} == wanted, "each line is shown once")
        for follower in followers.values():
            follower.send_signal(signal.SIGINT)
            self.assertEqual(follower.wait(LIMIT_S), 0)

    def test_mistakes(self):
        self.assertIn("no service has logs", self.ok("logs").err)
        self.refused("logs", "ordres", says=["'ordres' has no logs", "--logs"])
        for flags in ("--level loud", "--since soon", "--since 1h --until 2h", "--trace xyz", "--count 0", "-f --until 1h", "a,b", "--all --count 1"):
            self.refused("logs", *flags.split(), status=2)


class Rights(GuardedGatewayTest, LogsTest):
    def await_refusals(self, services):
        def refused():
            status = self.run_cli("status", "--output", "json", "--broker", str(self.node.data)).json()
            return [one["subject"] for one in status["problems"] if one["code"] == "logs_refused"]
        wait_until(lambda: refused() == services, f"the status names {services}")

    def test_an_exporter_of_an_earlier_release_keeps_its_right_and_its_lines(self):
        self.local("auth allow front --produce 'otlp_>'")
        secret = self.user("orders --produce otlp_logs.order_service")
        self.user("reader --consume otlp_logs.order_service")
        old, new = (otlp.logs("Order Service", [otlp.line(text)]) for text in ("old", "new"))
        stored = json.dumps({"value_base64": base64.b64encode(otlp.to_protobuf(old)).decode()})
        self.local("produce otlp_logs.order_service --create --format json", given=stored.encode())
        self.assertEqual(otlp.start(self).export(new, secret=secret), {})
        for name in ("Order Service", "order_service"):
            self.assertEqual([line.split()[-1] for line in self.ok("logs", name, SLUICE_BROKER=self.lines["reader"]).lines()], ["old", "new"])

    def test_the_right_on_a_former_topic_is_enough(self):
        self.user("old --serve a:b --produce otlp_logs.a_b")
        program = self.start(*logged("a:b", "echo mine; read x"), stdin=subprocess.PIPE, SLUICE_BROKER=self.lines["old"])
        wait_until(lambda: self.messages("a:b") == ["mine"], "the line is stored")
        self.assertNotIn(b"do not reach", program.communicate(b"\n", LIMIT_S)[1])

    def test_a_service_writes_its_own_topic_and_a_reader_sees_only_what_it_may(self):
        self.user("orders --serve orders --serve billing --produce otlp_logs.orders")
        self.user("reader --consume otlp_logs.orders --monitor")
        service, reader = ({"SLUICE_BROKER": self.lines[name]} for name in ("orders", "reader"))
        self.ok(*logged("orders", "echo mine"), **service)
        program = self.start(*logged("billing", "echo secret; read x"), stdin=subprocess.PIPE, **service)
        self.assertTrue(any(b"--produce otlp_logs.billing" in line for line in program.stderr))
        self.await_refusals(["billing"])
        self.local("auth allow orders --produce otlp_logs.billing")
        self.await_refusals([])
        self.await_message("secret")
        self.assertEqual([line["message"] for line in self.ok("logs", "--output", "json", **reader).json_lines()], ["mine", ENDED])
        self.refused("logs", "billing", status=78, says=["otlp_logs.billing"], **reader)
        self.assertIn("the spans can't be read", self.ok("logs", "--trace", "7", **service).err)

    def test_a_right_that_comes_back_repeats_no_line(self):
        self.user("reader --consume otlp_logs.orders")
        boss = {"SLUICE_BROKER": self.lines["boss"]}
        self.ok(*logged("orders", "exit 0"), **boss)
        follower = self.start("logs", "orders", "-f", SLUICE_BROKER=self.lines["reader"])
        shown = [follower.stdout.readline()]
        self.run_cli(*logged("orders", "exit 1"), **boss)
        shown.append(follower.stdout.readline())
        self.local("auth forget reader --consume otlp_logs.orders")
        self.assertTrue(any(b"is not read any more" in line for line in follower.stderr))
        self.local("auth allow reader --consume otlp_logs.orders")
        self.run_cli(*logged("orders", "exit 2"), **boss)
        self.assertEqual([line.split()[-1] for line in (*shown, follower.stdout.readline())], [b"0", b"1", b"2"])


class WithoutAMajority(NodesTest):
    def test_a_program_starts_and_a_follower_says_why_it_is_quiet(self):
        self.node = self.machine()
        _, *others = self.grow()
        self.ok(*logged("orders", "true"))
        follower = self.start("logs", "-f", "--output", "json")
        follower.stdout.readline()
        self.ok(*logged("orders", "true"))
        follower.stdout.readline()
        for node in others:
            self.freeze(node)
        self.assertTrue(any(b"does not serve all logs" in line for line in follower.stderr))
        program = self.start(*logged("orders", "echo started; read x"), stdin=subprocess.PIPE)
        self.assertEqual(program.stdout.readline(), b"started\n")
        for node in others:
            self.thaw(node)
        self.assertEqual(json.loads(follower.stdout.readline())["message"], "started")
