"""Services for cluster_trial.py that are no Kafka clients: clients of Consul, tools that read the registry, and `sluice`.

Consul's clients get a name with the addresses of all members. Their lists must never shrink. They must follow a new setting
during each failure. Only after a cut do they get it later, because their blocking query waits at the silent node.
"""
import contextlib
import itertools
import json
import subprocess
import threading

import broker
import consul_trial
from access_trial import user_name, wait_until
from cluster_site import ALL_NODES, CLIENTS_IP, NAMES, output
from cluster_trial import CUTS
from consul import Consul
from consul_trial import answering, fetch, free_port, known_by

ADDRESS, GREETING = f"{ALL_NODES}:8500", "config/orders/greeting"
NUMBERS, WRITING = itertools.count(), threading.Lock()


def is_cut(site):
    return site.away[0] == CUTS


def live_node(site):
    return next(node for node in site.nodes if node is not site.away[1])


def at_live_node(site):
    return contextlib.closing(Consul(live_node(site), CLIENTS_IP))


class Programs:
    """Runs the programs of one service. Once `is_complete()` was true, it must never be false. None is no answer."""

    def __init__(self, site, title):
        self.site, self.title, self.problem, self.processes = site, title, None, []
        self.folder = site.directory / user_name(title)
        self.folder.mkdir()
        self.over, self.was_complete, self.has_shrunk = threading.Event(), False, False
        with at_live_node(site) as consul:
            consul.put(GREETING, b"hello")

    def start(self, *command):
        with open(self.folder / "log", "ab") as log:
            self.processes.append(broker.spawn(["sh", "-c", 'exec "$@" >&2', "sh", *map(str, command)], log))

    def watch(self):
        while not self.over.wait(0.2):
            self.has_shrunk |= self.is_complete() is False

    def continues(self):
        wait_until(self.is_complete, "it has all instances")
        if not self.was_complete:
            self.was_complete = True
            threading.Thread(target=self.watch, daemon=True).start()
        if not is_cut(self.site):
            self.follows()
        assert not self.has_shrunk, "its list has shrunk"
        assert all(process.poll() is None for process in self.processes), "a program has ended"

    def follows(self):
        """Several services write the setting at once, so a later number counts, too."""
        with WRITING, at_live_node(self.site) as consul:
            number = next(NUMBERS)
            wait_until(lambda: consul.ask("PUT", f"/v1/kv/{GREETING}", b"%d" % number).status == 200, "the setting is written")
        wait_until(lambda: all(seen.isdigit() and int(seen) >= number for seen in self.settings()), "it has the new setting")

    def settings(self):
        return []

    def stored(self):
        return ""

    def said(self):
        return (self.folder / "log").read_text(errors="replace")[-2500:]

    def end(self):
        self.over.set()
        for process in self.processes:
            process.kill()
            process.wait()


class Registered(Programs):
    """A program of consul_trial.py. It must keep finding itself, with its check passing."""

    def __init__(self, site, title, command):
        super().__init__(site, title)
        self.port = free_port()
        self.start(*command(ADDRESS, self.port))

    def is_complete(self):
        if is_cut(self.site):  # Spring asks for each call, and waits at the silent node
            with at_live_node(self.site) as consul:
                return any(entry["Service"]["Port"] == self.port for entry in consul.get("/v1/health/service/orders?passing&stale").json())
        known = known_by(self.port)
        return known and self.port in known[0]

    def settings(self):
        return [(known_by(self.port) or ([], ""))[1]]


class Reader(Programs):
    """A tool that lists the two instances of a service of its own, which the nodes check by TCP."""

    def __init__(self, site, title, program):
        super().__init__(site, title)
        self.name, self.port = user_name(title).replace(".", "-"), free_port()
        for _ in range(2):
            port = free_port()
            (self.folder / str(port)).mkdir()
            (self.folder / str(port) / "port").write_text(str(port))
            self.start("python3", "-m", "http.server", "-b", CLIENTS_IP, "-d", self.folder / str(port), port)
            with at_live_node(site) as consul:
                consul.register(self.name, f"{self.name}-{port}", Port=port, Check={"TCP": f"{CLIENTS_IP}:{port}", "Interval": "1s", "Timeout": "5s"})
        self.launch(program)

    def is_complete(self):
        count = self.count()
        return None if count is None else count == 2


class Template(Reader):
    def launch(self, program):
        (self.folder / "in").write_text(f'{{{{ key "{GREETING}" }}}}{{{{ range service "{self.name}" }}}}\nserver{{{{ end }}}}')
        self.start(*program, "-consul-addr", ADDRESS, "-template", f"{self.folder}/in:{self.folder}/out")

    def lines(self):
        return (self.folder / "out").read_text().splitlines() if (self.folder / "out").exists() else []

    def count(self):
        return len(self.lines()) - 1 if self.lines() else None

    def settings(self):
        return self.lines()[:1]


class Prometheus(Reader):
    def launch(self, program):
        job = {"job_name": "orders", "consul_sd_configs": [{"server": ADDRESS, "services": [self.name], "refresh_interval": "1s"}],
               "relabel_configs": [{"source_labels": ["__meta_consul_health"], "regex": "passing", "action": "keep"}]}
        (self.folder / "in").write_text(json.dumps({"scrape_configs": [job]}))
        self.start(*program, f"--config.file={self.folder}/in", f"--storage.tsdb.path={self.folder}/tsdb", f"--web.listen-address=127.0.0.1:{self.port}")

    def count(self):
        answer = fetch(self.port, "/api/v1/targets")
        return answer and len(answer["data"]["activeTargets"])


class Haproxy(Reader):
    """It gets the manual's settings, with two nodes as its name servers once they are members."""

    def launch(self, program):
        text = consul_trial.manual_block(program[-1], "haproxy").replace("127.0.0.1:8000", f"127.0.0.1:{self.port}").replace("_orders.", f"_{self.name}.")
        servers = "\n".join(f"  nameserver node{nth} {node.dns_address}" for nth, node in enumerate(self.site.nodes[:2]))
        (self.folder / "in").write_text(text.replace("  nameserver broker 127.0.0.1:8600", servers))
        self.start(*program[:-1], "-db", "-f", self.folder / "in")

    def count(self):
        return answering(self.port)


class Native:
    """`sluice`, and so libsluice: a writer, a reader by pattern, a group, a responder, and a program that is registered."""

    title = "libsluice and `sluice`"

    def __init__(self, site):
        self.site, self.problem, self.processes, self.sent = site, None, [], []
        site.sluice("topic", "create", "native.orders", "--partitions", "8")
        self.writer = self.start("produce", "native.orders", "--key-delimiter", ":")
        self.seen = [self.lines_of(self.start(*words, "--format", r"%v\n")) for words in
                     (("tail", "native.>", "--from", "start"), ("consume", "native.orders", "--follow", "--group", "native", "--from", "start"))]
        self.start("reply", "native.echo", "--echo")
        port = str(free_port())
        self.start("service", "run", "native", "--port", port, "--cache-dir", "", "--", "python3", "-m", "http.server", port)
        self.instances = None

    def start(self, *words):
        with open(self.site.directory / "native.log", "ab") as log:
            self.processes.append(subprocess.Popen([self.site.program, "--broker", NAMES[0], *words], stdin=subprocess.PIPE,
                                                   stdout=subprocess.PIPE, stderr=log, text=True))
        return self.processes[-1]

    def lines_of(self, process):
        lines = []
        threading.Thread(target=lambda: [lines.append(line.strip()) for line in process.stdout], daemon=True).start()
        return lines

    def passing(self):
        with at_live_node(self.site) as consul:
            return consul.passing("native")

    def is_answered(self):
        command = [self.site.program, "--broker", live_node(self.site).ip, "--timeout", "2", "request", "native.echo", "hello"]
        return subprocess.run(command, capture_output=True).stdout == b"hello"

    def continues(self):
        values = [str(len(self.sent) + nth) for nth in range(50)]
        self.sent += values
        self.writer.stdin.write("".join(f"{value}:{value}\n" for value in values))
        self.writer.stdin.flush()
        wait_until(lambda: all(set(values) <= set(lines) for lines in self.seen), "the subscriber and the group get all records")
        wait_until(self.is_answered, "a request is answered")
        self.instances = self.instances or wait_until(self.passing, "the program is registered")
        assert self.passing() == self.instances, "the program has lost its registration"

    def stored(self):
        stored = output([self.site.program, "--broker", NAMES[0], "consume", "native.orders"]).split()
        assert all(sorted(lines, key=int) == self.sent for lines in (stored, *self.seen)), "records are lost or repeated"
        return "all, once"

    def said(self):
        return (self.site.directory / "native.log").read_text(errors="replace")[-2500:]

    def end(self):
        for process in self.processes:
            process.terminate()
        for process in self.processes:
            process.wait()
