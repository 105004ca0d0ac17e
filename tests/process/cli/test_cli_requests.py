"""`sluice request` and `sluice reply`."""
import os
import signal
import time

from broker import wait_until
from cli import CliTest, OnTerminal

NOBODY, BUSY, LATE, SERVICE = 3, 4, 5, 6


class Requests(CliTest):
    def serve(self, *words):
        """Starts a service and waits until it serves."""
        service = self.start("reply", *words)
        self.assertIn(b"serving", service.stderr.readline())
        return service

    def end(self, service, number=signal.SIGINT):
        service.send_signal(number)
        self.assertEqual(service.wait(60), 0)
        return service.stderr.read().decode()

    def until_told(self):
        """A command that reports its start, and then waits for the file `told`."""
        self.told = self.scratch / "told"
        return f"echo >> {self.scratch}/begun; while [ ! -e {self.told} ]; do sleep 0.02; done"

    def wait_begun(self, count):
        begun = self.scratch / "begun"
        wait_until(lambda: begun.exists() and len(begun.read_text()) == count, f"{count} under way")

    def test_echo_of_every_byte(self):
        service = self.serve("echo", "--echo", "--header", "by=cli")
        for body in (b"", b"text", b"\0\n\xff" * 1000, os.urandom(3_000_000)):
            self.assertEqual(self.ok("request", "echo", given=body).out, body)
            self.assertEqual(self.ok("request", "echo", "-", given=body).out, body)
        self.assertEqual(self.ok("request", "echo", "a body", given=b"not this").out, b"a body")
        self.assertEqual(self.ok("request", "echo", "", given=b"not this").out, b"")
        got = self.ok("request", "echo", "text", "--output", "json").json()
        self.assertEqual(got, {"body": "text", "headers": [{"name": "by", "value": "cli"}]})
        got = self.ok("request", "echo", "--output", "json", given=b"\xff").json()
        self.assertEqual(got["body_base64"], "/w==")
        self.assertIn("12 requests answered", self.end(service))

    def test_a_fixed_answer_and_a_count(self):
        service = self.serve("fixed", "the answer", "--count", "2")
        for _ in range(2):
            self.assertEqual(self.ok("request", "fixed", "").out, b"the answer")
        self.assertEqual(service.wait(60), 0)

    def test_commands(self):
        service = self.serve("work", "--command", 'read -r line; case "$line" in fail) echo why >&2; exit 7;; die) kill -9 $$;; '
                             'name) echo "$SLUICE_SUBJECT";; large) cat >/dev/null; head -c 3000000 /dev/zero;; *) echo "got $line"; cat;; esac')
        self.assertEqual(self.ok("request", "work", given=b"a\nb\0c").out, b"got a\nb\0c")
        self.assertEqual(self.ok("request", "work", given=b"name\n").out, b"work\n")
        self.assertEqual(self.ok("request", "work", given=b"large\n" + b"x" * 2_000_000).out, bytes(3_000_000))
        self.refused("request", "work", given=b"fail\n", status=SERVICE, says=("error 7", "status 7"))
        self.refused("request", "work", given=b"die\n", status=SERVICE, says=("error 137",))
        err = self.end(service)
        self.assertIn("why", err)
        self.assertIn("5 requests answered, 2 of them with an error", err)

    def test_nobody_busy_late_are_told_apart_and_at_once(self):
        began = time.monotonic()
        self.refused("request", "nothing", status=NOBODY, says=("nothing", "sluice reply", self.broker_text()))
        service = self.serve("slow", "--max-in-flight", "1", "--command", self.until_told())
        held = self.start("request", "slow", "")
        self.wait_begun(1)
        self.refused("request", "slow", status=BUSY, says=("slow", "as many requests as they take"))
        self.assertLess(time.monotonic() - began, 30)
        self.told.touch()
        self.assertEqual(held.wait(60), 0)
        self.end(service)
        service = self.serve("late", "--command", "exec sleep 1000")
        self.refused("request", "late", "--timeout", "0.3", status=LATE, says=("late", "--timeout"))
        self.end(service)  # its command was killed when the caller's timeout expired

    def test_many_at_once_and_what_is_there_at_the_end_is_answered(self):
        service = self.serve("work", "--max-in-flight", "4", "--command", self.until_told() + "; cat")
        callers = [self.start("request", "work", f"number {n}") for n in range(4)]
        self.wait_begun(4)
        service.send_signal(signal.SIGTERM)
        wait_until(lambda: self.run_cli("request", "work", "", "--timeout", "5").status == NOBODY, "it takes no more")
        self.told.touch()
        self.assertEqual(service.wait(60), 0)
        for n, caller in enumerate(callers):
            self.assertEqual((caller.wait(60), caller.stdout.read()), (0, b"number %d" % n))
        self.assertIn("4 requests answered", service.stderr.read().decode())

    def test_it_serves_on_after_its_broker_came_again(self):
        service = self.serve("echo", "--echo")
        self.node.kill()
        self.node.start()
        wait_until(lambda: self.run_cli("request", "echo", "x").out == b"x", "an answer")
        self.end(service)

    def test_what_is_refused(self):
        for words in ([], ["a", "--echo"], ["--echo", "--command", "cat"], ["--echo", "--max-in-flight", "0"], ["--echo", "--count", "0"],
                      ["--echo", "--header", "x"]):
            self.refused("reply", "s", *words, status=2)
        self.refused("request", "s", "--header", "x", status=2)
        self.refused("reply", "s.*", "--echo", says=("s.*", self.broker_text()))

    def test_a_body_that_no_frame_takes(self):
        node = self.broker("--set", "kafka.max_request_bytes=1048576")
        done = self.refused("request", "s", given=bytes(2 << 20), says=("is more than", "less at once"), SLUICE_BROKER=f"127.0.0.1:{node.native_port}")
        self.assertNotIn("max.message.bytes", done.err)

    def test_on_a_terminal(self):
        service = self.serve("fixed", "answer")
        terminal = OnTerminal(self, "request", "fixed")
        self.assertEqual((terminal.end(), terminal.screen), (0, "answer\r\n"))
        self.end(service)
