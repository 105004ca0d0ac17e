"""`sluice service` against a real broker."""
import collections
import os
import pathlib
import signal
import stat
import subprocess
import sys

from broker import wait_until
from cli import OnTerminal, binary
from consul import ConfigTest

RUN = ("service", "run", "orders", "--endpoint", "http=8080")  # --port would wait for a listener
WAITS = ("--", "sh", "-c", 'trap "exit 7" TERM; echo "$DB_POOL"; read -r line')


def states(pid):
    """The letters for the states of a process and of its descendants."""
    task = pathlib.Path(f"/proc/{pid}/task/{pid}")
    return (task / "stat").read_text().rpartition(") ")[2][0] + "".join(map(states, (task / "children").read_text().split()))


class Run(ConfigTest):
    def run_waiting(self, *flags):
        process = self.start(*RUN, *flags, *WAITS, stdin=subprocess.PIPE)
        return process, process.stdout.readline().decode().strip()

    def test_a_program_gets_its_words_and_settings_and_its_status_comes_back(self):
        self.ok("config", "set", "db.pool=64", "log.level=info", "ld.preload=x", "--service", "orders")
        done = self.run_cli(*RUN, "--version", "1.4.2", "--", "sh", "-c", 'echo "$DB_POOL $LOG_LEVEL $LD_PRELOAD" "$@"; exit 3', "sh",
                            "--help", "--port=1", "", "[a,b]", "--", "list", LOG_LEVEL="debug")
        self.assertEqual((done.status, done.out), (3, b"64 debug  --help --port=1  [a,b] -- list\n"), done.err)
        self.assertEqual(self.run_cli(*RUN, "--", "sh", "-c", "kill -9 $$").status, 137)
        self.refused(*RUN, "--", "./none", status=127, says=["./none"])
        self.refused("service", "run", "a..b", "--", "true", says=["1 to 63"])
        self.refused("service", "run", "orders", "--check", "/health", "--", "true", status=2, says=["--port"])
        self.assertEqual(self.states("orders"), {})

    def test_sigterm_drains_before_the_program_gets_it(self):
        process, _ = self.run_waiting("--drain", "3600")
        self.await_states("orders", {"orders-8080": "up"})
        process.terminate()
        self.await_states("orders", {"orders-8080": "draining"})
        self.assertIsNone(process.poll())
        process.terminate()
        self.assertEqual((process.wait(60), self.states("orders")), (7, {}))
        process, _ = self.run_waiting("--drain", "0.1")
        process.terminate()
        self.assertEqual(process.wait(60), 7)

    def test_signals_of_job_control_from_a_process_reach_the_program(self):
        program = ("from signal import *\nall = valid_signals()\npthread_sigmask(SIG_BLOCK, all)\nprint(0)\n"
                   "while True: print(sigtimedwait(all, 30).si_signo)")
        process = self.start(*RUN, "--", sys.executable, "-uc", program)
        process.stdout.readline()
        for number in (signal.SIGTTIN, signal.SIGTTOU, signal.SIGTSTP, signal.SIGCONT):
            process.send_signal(number)
            self.assertEqual(int(process.stdout.readline()), number)

    def test_a_shell_stops_and_continues_the_job(self):
        shell = OnTerminal(self, "--norc", "-ib", program="/bin/bash")
        program = 'while read -r line; do eval "$line"; done'
        shell.type(f"{binary()} {' '.join(RUN)} -- sh -c '{program}' &\n")
        for stop in ("", "\x1a", "kill -TSTP 0\n", "kill -TSTP $$\n"):  # the first stop comes from a read in the background
            shell.type(stop)
            shell.expect("Stopped")
            wait_until(lambda: states(shell.pid) == "STST", "the shell and the keeper wait, and the others are stopped")
            shell.screen = ""
            shell.type("fg\n")
            shell.expect(r"(?s)fg.*done")
            shell.type("echo in-$0\n")
            shell.expect("in-sh")
            wait_until(lambda: states(shell.pid) == "SSSS", "all processes wait")
        shell.type("exit 7\nexit\n")
        self.assertEqual(shell.end(), 7)

    def test_a_killed_one_goes_down_and_takes_its_program_along(self):
        process, _ = self.run_waiting()
        self.await_states("orders", {"orders-8080": "up"})
        process.kill()
        self.assertEqual(process.stdout.read(), b"")
        self.await_states("orders", {"orders-8080": "down"})
        self.refused("service", "resolve", "orders", status=3, says=["no instance that is up"])

    def run_script(self, on_term, *flags):
        """Starts a script without `exec`. Its server is in a session of its own. Returns the server's pid, too."""
        server = f'trap "{on_term}" TERM; echo $$; read -r line'
        process = self.start(*RUN, "--drain", "0", *flags, "--", "sh", "-c", 'setsid sh -c "$0"; true', server, stdin=subprocess.PIPE)
        return process, int(process.stdout.readline())

    def test_the_server_of_a_script_ends_in_order_or_is_killed(self):
        for on_term, kill_after, last_words in (("echo bye; exit", "3600", b"bye\n"), ("", "0.1", b"")):
            process, server = self.run_script(on_term, "--kill-after", kill_after)
            process.terminate()
            self.assertEqual(process.wait(60), 143)
            self.assertFalse(os.path.exists(f"/proc/{server}"))
            self.assertEqual(process.stdout.read(), last_words)

    def test_a_killed_one_leaves_no_server_of_a_script(self):
        process, server = self.run_script("")
        process.kill()
        wait_until(lambda: not os.path.exists(f"/proc/{server}"), "the server has ended")

    def test_an_instance_leaves_before_its_last_process(self):
        process, server = self.run_script("", "--kill-after", "3600")
        process.terminate()
        self.await_states("orders", {})
        self.assertIsNone(process.poll())
        process.kill()
        wait_until(lambda: not os.path.exists(f"/proc/{server}"), "the server has ended")

    def test_a_second_start_that_fails_leaves_the_first_registered(self):
        self.run_waiting()
        self.assertEqual(self.run_cli(*RUN, "--", "false").status, 1)
        self.await_states("orders", {"orders-8080": "up"})

    def test_an_operators_drain_outlives_a_crash_of_the_program(self):
        process, _ = self.run_waiting()
        self.ok("service", "drain", "orders", "orders-8080", "--comment", "a bad disk")
        process.kill()
        self.run_waiting()
        wait_until(lambda: "connection passing" in self.ok("service", "show", "orders").out.decode(), "the program has said that it is up")
        self.assertIn("orders-8080 is draining: a bad disk", self.ok("service", "show", "orders").lines())

    def test_other_signals_reach_the_program(self):
        process, _ = self.run_waiting()
        process.send_signal(signal.SIGALRM)
        self.assertEqual(process.wait(60), 128 + signal.SIGALRM)

    def test_a_check_decides(self):
        self.start(*RUN[:3], "--port", "8080", "--check", "/health", "--endpoint", "metrics=9100", *WAITS, stdin=subprocess.PIPE).stdout.readline()
        wait_until(lambda: [one["status"] for one in self.ok("service", "show", "orders", "-o", "json").json()["instances"][0]["checks"]]
                   == ["passing", "starting"], "the program runs, and its check has not passed")
        self.assertEqual(self.states("orders"), {"orders-8080": "starting"})

    def test_a_drain_survives_a_restart_of_the_broker_and_a_program_starts_without_one(self):
        self.ok("config", "set", "db.pool=64")
        self.run_waiting("--id", "first")
        self.await_states("orders", {"first": "up"})
        self.ok("service", "drain", "orders", "first")
        self.node.kill()
        self.assertEqual(self.run_waiting("--id", "second")[1], "64")
        self.refused(*RUN, "--cache-dir", "", "--", "true", says=["cannot reach"])
        self.assertEqual([stat.S_IMODE(one.stat().st_mode) for one in (self.scratch / ".cache" / "sluice").iterdir()], [0o600])
        self.node.start()
        self.await_states("orders", {"first": "draining", "second": "up"})
        self.ok("service", "drain", "orders", "first", "--undo")
        self.assertEqual(self.ok("service", "list", "-o", "json").json()[0]["up"], 2)


class Others(ConfigTest):
    def test_register_watch_resolve_and_remove(self):
        self.ok("service", "register", "db", "--address", "[fd00::1]:5432", "--version", "16.2", "--tag", "\x1b[2J")
        for address in ("0.0.0.0:1", "a..b:1", "127.0.0.999:1"):
            self.refused("service", "register", "db", "--address", address, says=["one machine"])
        self.assertIn("no instance has a version in '16'", self.ok("service", "route", "db", "--split", "16=100").err)
        self.ok("service", "route", "db", "--clear")
        watch = self.start("service", "watch")
        self.assertEqual(watch.stdout.readline(), b"db db-5432 up [fd00::1]:5432\n")
        self.assertEqual(self.ok("service", "resolve", "DB", "--version", ">=16 <17").out, b"[fd00::1]:5432\n")
        self.refused("service", "resolve", "db", "--version", "15.*", status=3)
        self.refused("service", "resolve", "db", "--version", "^16", says=["1.5.*"])
        self.assertRegex(self.ok("service", "list").lines()[1], r"^db +1 +0 +0 +0 +0 +16.2")
        self.ok("service", "remove", "db", "db-5432")
        self.assertEqual(watch.stdout.readline(), b"db db-5432 gone [fd00::1]:5432\n")
        watch.send_signal(signal.SIGINT)
        self.assertEqual(watch.wait(60), 0)
        self.refused("service", "show", "db", says=["no instances"])

    def test_one_command_sends_a_share_of_the_requests_to_a_new_version(self):
        for version in ("1.4.2", "1.5.0"):
            self.start("reply", "orders.get", "--command", f"printf {version}", "--register", "--version", version)
        wait_until(lambda: list(self.states("orders").values()) == ["up", "up"], "both are up")

        def answers(*flags):
            return collections.Counter(self.ok("request", "orders.get", "", "--key", str(key), *flags).out.decode().strip() for key in range(30))

        self.assertEqual(self.ok("service", "route", "orders", "--split", "1.5.*=10").out, b"1.5.*=10, *=90\n")
        share = answers()
        self.assertIn(share["1.5.0"], range(1, 9))
        self.assertEqual(answers(), share)
        self.assertEqual(answers("--version", "1.5.*"), {"1.5.0": 30})
        self.assertIn("whole number", self.run_cli("service", "route", "orders", "--split", "1.5.*=0.5").err)
        self.ok("service", "route", "orders", "--split", "1.5.*=5", "--split", "*=995")
        self.refused("service", "route", "orders", "--split", "1.*=70", "--split", "2.*=40", says=["100 %"])
        self.assertEqual(self.ok("service", "route", "orders", "--clear", "-o", "json").json()["split"], [])
        self.assertEqual([one["registered"] for one in self.ok("service", "show", "orders", "-o", "json").json()["servers"]], [True, True])
