"""`sluice service run --instances N` against a real broker."""
import os
import resource
import select
import signal
import subprocess

from broker import wait_until
from cli import LIMIT_S, OnTerminal, binary
from copies import STAYS, TELLS, CopiesTest, Start, await_note, is_gone, next_line, starts, words_of


class Copies(CopiesTest):
    def test_each_copy_has_its_number_ports_instance_and_log(self):
        port, sockets = self.ports_in_a_row(2)
        ids = f"mailer-{port}", f"mailer-{port + 1}"
        process = self.supervise(f"--instances 2 --port {port} --endpoint metrics=9100 --logs --traces",
                                 'echo "$OTEL_RESOURCE_ATTRIBUTES" >&2; ' + STAYS, PORT="1", SLUICE_INSTANCE="9")
        self.assertEqual([(one.number, one.port) for one in starts(process, 2)], [(0, str(port)), (1, str(port + 1))])
        for one in sockets:
            one.listen()
        self.await_states("mailer", dict.fromkeys(ids, "up"))
        shown = self.ok("service", "show", "mailer", "-o", "json").json()["instances"]
        self.assertEqual([[at["port"] for at in one["endpoints"]] for one in shown], [[port, 9100], [port + 1, 9101]])
        wanted = {(name, f"service.instance.id={name}") for name in ids}
        wait_until(lambda: wanted <= {(line["instance"], line["message"]) for line in self.run_cli("logs", "mailer", "-o", "json").json_lines()},
                   "each copy has its log")
        self.end(process)
        self.await_copies()

    def test_each_copy_has_its_check(self):
        port, sockets = self.ports_in_a_row(2)
        sockets[1].listen()
        self.supervise(f"--instances 2 --port 8080 --check tcp:{port}")
        wait_until(lambda: [name for name, state in self.states("mailer").items() if state == "up"] == ["mailer-8081"], "only copy 1 passes")

    def test_mistakes_are_refused(self):
        for flags, says in [*((f"--instances={count}", "1 to 256") for count in ("0", "257", "-1", "3..2", "..4", "1...4", "0..0", "9" * 30)),
                            ("--instances 0..8", "needs --backlog"), ("--instances 2 --backlog q", "needs a range"),
                            ("--backlog q", "needs --instances"), ("--grace 5", "needs --instances"), ("--instances 2 --per 3", "need --backlog"),
                            ("--instances 0..2 --backlog q --per 0", "at least 1"), ("--instances 2 --grace nan", "takes a time"),
                            ("--instances 0..2 --backlog q --scale-down-every 0", "100ms"), ("--instances 3 --port 65534", "65534 to 65536"),
                            ("--instances 3 --port 80 --endpoint m=82", "3 apart")]:
            self.refused(*words_of(flags), status=2, says=[says])
        for program, status in (("./absent", 127), ("absent", 127), ("/", 126)):
            self.refused("service", "run", "mailer", "--instances", "2", "--", program, status=status, says=["cannot start"])
        self.refused(*words_of("--instances 2 --port 80 --check tcp:x"), says=["cannot register"])

    def test_two_supervisors_share_no_instance(self):
        for flags in ("", "", "--endpoint http=8080"):
            starts(self.supervise("--instances 2 " + flags), 2)
        self.refused(*words_of("--instances 2 --port 8081"), says=["mailer-8081", "another --port"])
        self.await_copies(*["up"] * 6)
        self.ok("service", "run", "mailer", "--port", "8080", "--", "true")
        self.await_copies(*["up"] * 6)

    def test_many_copies_run_with_few_open_files(self):
        count = 256 if os.environ.get("SLUICE_TEST_TIMES") == "real" else 24
        limits = 64, resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        process = subprocess.Popen([binary(), *words_of(f"--instances {count} --logs", "POOL=$(ulimit -n); " + STAYS)], stdout=subprocess.PIPE,
                                   stderr=subprocess.DEVNULL, env=self.environment(), preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, limits))
        self.addCleanup(self._end_process, process)
        self.assertEqual([(one.number, one.pool) for one in starts(process, count)], [(number, "64") for number in range(count)])
        self.await_copies(*["up"] * count)
        self.end(process)


class Ports(CopiesTest):
    def test_the_listener_of_another_program_brings_no_instance_up(self):
        port, (other,) = self.ports_in_a_row(1)
        other.listen()
        self.ok("service", "register", "db", "--address", "127.0.0.1:1")
        watch = self.start("service", "watch")
        next_line(watch.stdout)
        done = self.run_cli(*words_of(f"--port {port} --check tcp --check-every 0.1", "sleep 1; exit 1"))
        self.assertIn(f"another process already listens at the port {port}", done.err)
        self.assertEqual(set(iter(lambda: next_line(watch.stdout).split()[2], "gone")), {"starting"})

    def test_an_instance_waits_for_its_port_but_not_for_ever_if_it_is_alone(self):
        port, sockets = self.ports_in_a_row(3)
        starts(self.supervise(f"--instances 2 --port {port}"), 2)
        sockets[0].listen()
        wait_until(lambda: f"nothing listens at the port {port + 1}" in self.run_cli("service", "show", "mailer").out.decode(), "it tells the reason")
        await_note(self.start("service", "run", "alone", "--port", str(port + 2), "--", "sleep", "600"), "gets calls from now on")
        self.await_states("alone", {f"alone-{port + 2}": "up"})
        self.await_copies("up", "starting")
        sockets[1].listen()
        self.await_copies("up", "up")
        wait_until(lambda: b"nothing listens" not in self.ok("service", "show", "mailer").out, "the reason is gone")


class Restarts(CopiesTest):
    def test_the_crash_loop_of_one_copy_is_a_problem_until_its_repair(self):
        def is_problem():
            return b"an instance of 'mailer' is in a crash loop" in self.run_cli("status").out
        process = self.supervise("--instances 2 --id m", 'test "$SLUICE_INSTANCE$POOL" != 1 || exit 3; exec sleep 600')
        await_note(process, "it starts again in 4 seconds")
        wait_until(is_problem, "the status names the service")
        self.assertIn("m-1 of 'mailer' is in a crash loop: exit status 3", self.ok("service", "show", "mailer").lines())
        self.set_pool(1)
        wait_until(lambda: not is_problem(), "the problem ends", 2 * LIMIT_S, pause_s=1)
        self.assertEqual(self.states("mailer"), {"m-0": "up", "m-1": "up"})

    def test_a_crash_loop_is_a_problem_until_new_settings_cure_it(self):
        process = self.supervise("--instances 1", 'test -z "$POOL" || exec sleep 600')
        for pause in ("1 second", "2 seconds"):
            await_note(process, f"copy 0 has ended: exit status 0; it starts again in {pause}")
        self.await_copies("starting")
        self.await_problem(True)
        self.set_pool(1)
        self.await_copies("up")

    def test_new_settings_reach_the_next_copy_only_when_the_last_one_is_up(self):
        port, sockets = self.ports_in_a_row(3)
        process = self.supervise(f"--instances 3 --port {port} --check tcp --on-change restart --drain 0")
        first = starts(process, 3)
        for value in ("bad", "worse"):
            self.set_pool(value)
            start = Start(process)
            self.assertEqual((start.number, start.pool), (0, value))
        self.assertEqual([is_gone(one.pid) for one in first], [True, False, False])
        for one in sockets:
            one.listen()
        self.assertEqual([(one.number, one.pool) for one in (Start(process), Start(process))], [(1, "worse"), (2, "worse")])
        self.await_copies("up", "up", "up")

    def test_copies_start_from_the_cache_and_register_later(self):
        self.set_pool(4)
        self.ok("service", "run", "mailer", "--", "true")
        self.node.kill()
        process = self.supervise("--instances 2..3 --backlog mailer")
        first = starts(process, 2)
        os.kill(first[1].pid, signal.SIGKILL)
        self.assertEqual([one.pool for one in (*first, Start(process))], ["4"] * 3)
        self.node.start()
        self.await_copies("up", "up")


class Stops(CopiesTest):
    def test_signals_reach_all_copies(self):
        process = self.supervise("--instances 2 --on-change USR1",
                                 f'kill -TERM $PPID; trap "echo hup" HUP; trap "echo usr1" USR1; {TELLS} while :; do sleep 0.2; done')
        starts(process, 2)
        process.send_signal(signal.SIGHUP)
        self.assertEqual([next_line(process.stdout) for _ in range(2)], ["hup"] * 2)
        self.set_pool(1)
        self.assertEqual([next_line(process.stdout) for _ in range(2)], ["usr1"] * 2)
        self.await_copies("up", "up")

    def test_no_process_outlives_the_grace_or_a_killed_supervisor(self):
        for number, status in ((signal.SIGTERM, 0), (signal.SIGKILL, -9)):
            process = self.supervise("--instances 2 --drain 0 --grace 0.2 --kill-after 3600", f"trap '' TERM; setsid sh -c '{STAYS}' & {STAYS}")
            pids = [one.pid for one in starts(process, 4)]
            process.send_signal(number)
            self.assertEqual(process.wait(LIMIT_S), status)
            wait_until(lambda: all(map(is_gone, pids)), "all processes are gone")

    def test_ctrl_c_drains_and_a_second_one_kills(self):
        terminal = OnTerminal(self, *words_of("--instances 2 --drain 3600"))
        self.await_copies("up", "up")
        terminal.type("\x03")
        self.await_copies("draining", "draining")
        wait_until(lambda: os.kill(terminal.pid, signal.SIGINT) or is_gone(terminal.pid), "a later signal ends it")
        self.assertEqual(terminal.end(), 130)

    def test_a_closed_terminal_stops_the_copies(self):
        terminal = OnTerminal(self, *words_of("--instances 1 --drain 0"))
        self.await_copies("up")
        with open(os.devnull) as nothing:
            os.dup2(nothing.fileno(), terminal.fd)
        wait_until(lambda: is_gone(terminal.pid), "the supervisor ends")

    def test_output_that_nobody_reads_stops_neither_restarts_nor_the_end(self):
        reader, writer = os.pipe()
        for end in (reader, writer):
            self.addCleanup(os.close, end)
        runs = self.scratch / "runs"
        runs.touch()
        process = self.supervise("--instances 16 --logs --drain 0", f"echo $$ >> {runs}; exec yes {'y' * 4095}", stdout=writer, stderr=writer)
        wait_until(lambda: len(runs.read_text().split()) == 16 and not select.select([], [writer], [], 0)[1], "the pipe is full")
        os.kill(int(runs.read_text().split()[0]), signal.SIGKILL)
        wait_until(lambda: len(runs.read_text().split()) == 17, "the copy starts again")
        self.end(process)
