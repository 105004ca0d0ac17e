"""One scenario for each client of Consul, and the tools that read the registry. run_languages builds and starts them.

A program gets the broker's HTTP address and a port. It registers as `orders`, follows that service and the setting
config/orders/greeting, and serves three paths: /port, /known (what it has found) and /call (the port of an instance
that it has called). On a guarded node, CONSUL_HTTP_TOKEN has the secret of the user `orders`.
"""
import contextlib
import itertools
import json
import os
import re
import socket
import subprocess
import threading
import time
import urllib.request

from broker import spawn, wait_until
from cli import binary
from consul import Consul

BROKER = {"http.listen": "127.0.0.1:0", "dns.listen": "127.0.0.1:0"}
POSTURES = ("open", "guarded")
LIMIT_S = 240
STEPS = ["find each other", "follow a setting", "the broker is killed", "an instance is killed"]
NOT_RUN = "not run"


PORTS = itertools.count(20_000 + os.getpid() % 100 * 100)


def free_port():
    """It is below the ports that the kernel gives to connections, so it is still free when a slow program binds it."""
    while True:
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", next(PORTS))) as server:
            return server.getsockname()[1]


def fetch(port, path):
    """Returns None while the program does not answer with a status 200."""
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{port}{path}", timeout=LIMIT_S) as answer:
            return json.load(answer)
    except (OSError, ValueError):
        return None


class Trial:
    def __init__(self, node):
        self.node, self.processes, self.results, self.remark = node, [], dict.fromkeys(STEPS, NOT_RUN), ""
        self.token = self.operators_token = ""

    def user(self, *words):
        """Adds a user to a guarded node, and returns its secret. An open node needs none."""
        if self.node.settings.get("auth.new_directory") != "guarded":
            return ""
        said = subprocess.run([binary(), "--broker", self.node.data, "auth", "user", "add", *words], capture_output=True, text=True, check=True)
        return re.search(r"slu_[^@\s]+", said.stdout)[0]

    def __enter__(self):
        self.token, self.operators_token = self.user("orders", "--serve", "orders", "--call", "orders"), self.user("operator", "--admin")
        self.set_greeting("hello")
        return self

    def __exit__(self, *_):
        for process in self.processes:
            process.kill()
            process.wait()
            process.stdout.close()

    def start(self, *command):
        with open(self.node.directory / f"program-{len(self.processes)}", "wb") as log:
            self.processes.append(spawn(["env", *([f"CONSUL_HTTP_TOKEN={self.token}"] if self.token else []), "sh", "-c", 'exec "$@" >&2', "sh", *map(str, command)], log))
        return self.processes[-1]

    def said(self):
        return "\n".join(path.read_text(errors="replace")[-2500:] for path in sorted(self.node.directory.glob("program-*")))

    def consul(self):
        return contextlib.closing(Consul(self.node, token=self.operators_token))

    def set_greeting(self, text):
        with self.consul() as consul:
            consul.put("config/orders/greeting", text.encode())

    def passing_ports(self):
        with self.consul() as consul:
            return sorted(entry["Service"]["Port"] for entry in consul.get("/v1/health/service/orders?passing").json())

    def until(self, condition, what):
        def checked():
            assert all(process.poll() in (None, -9) for process in self.processes), "a program has ended"
            return condition()
        wait_until(checked, what, LIMIT_S)

    def restart_broker(self):
        self.node.kill()
        time.sleep(1)  # the programs meet a closed port
        self.node.start()

    @contextlib.contextmanager
    def step(self, nth):
        self.results[STEPS[nth]] = "failed"
        yield
        self.results[STEPS[nth]] = "yes"

    @contextlib.contextmanager
    def never(self, happens, what):
        """Looks for something all the time, while the body runs."""
        over, seen = threading.Event(), []

        def look():
            while not over.wait(0.1):
                seen.append(happens())
        looker = threading.Thread(target=look)
        looker.start()
        try:
            yield
        finally:
            over.set()
            looker.join()
        assert not any(seen), what


def known_by(port):
    known = fetch(port, "/known")
    return known and (sorted(known["ports"]), known["setting"])


def two_programs(trial, command):
    """`command(address, port)` returns the words that start a program."""
    ports = [free_port(), free_port()]
    programs = [trial.start(*command(trial.node.http_address, port)) for port in ports]

    def all_know(setting):
        trial.until(lambda: all(known_by(port) == (ports, setting) for port in ports), f"both know each other, and '{setting}'")

    with trial.step(0):
        started = {}

        def note_times():
            """Spring logs when it has started."""
            if "Started Orders" in (trial.node.directory / "program-0").read_text(errors="replace"):
                started.setdefault("at", time.monotonic())
            return ports[0] in trial.passing_ports()
        trial.until(note_times, "the first program is discoverable")
        trial.remark = f"discoverable {time.monotonic() - started['at']:.1f} s after 'Started'" if started else ""
        all_know("hello")
    with trial.step(1):
        trial.set_greeting("good morning")
        all_know("good morning")
    with trial.step(2), trial.never(lambda: any((known := known_by(port)) and known[0] != ports for port in ports), "a list has shrunk"):
        trial.restart_broker()
        assert trial.passing_ports() == ports
        trial.set_greeting("good evening")
        all_know("good evening")
    with trial.step(3):
        programs[1].kill()
        trial.until(lambda: known_by(ports[0]) == (ports[:1], "good evening"), "the killed one is gone from the list")
        trial.until(lambda: all(fetch(ports[0], "/call") == ports[0] for _ in range(20)), "the killed one gets no calls")


def one_check(trial, command):
    """A program that checks the calls of a tool, and ends."""
    with trial.step(0):
        token = trial.user("proxy", "--serve", "web", "--serve", "fabio", "--call", "web", "--read-keys", "fabio/>", "--write-keys", "fabio/>")
        done = subprocess.run([*command, trial.node.http_address, "checks"], capture_output=True, text=True, timeout=LIMIT_S,
                              env=os.environ | {"CONSUL_HTTP_TOKEN": token})
        assert done.returncode == 0, done.stderr
    trial.results |= dict.fromkeys(STEPS[1:], "")


def spring_config(trial, command):
    """The client of Spring Config reads its settings when it starts."""
    port = free_port()
    trial.results = dict.fromkeys(STEPS, "")
    with trial.step(1):
        trial.start(*command(trial.node.http_address, port))
        trial.until(lambda: known_by(port) == ([], "hello"), "it has the setting")


def reader(trial, tool):
    """A tool that only reads. `tool(trial, port)` starts it, and returns a function that counts its instances."""
    ports = [free_port(), free_port()]
    servers = []
    for port, host in zip(ports, ("127.0.0.2", "127.0.0.3")):
        (trial.node.directory / host).mkdir()
        (trial.node.directory / host / "port").write_text(str(port))
        servers.append(trial.start("python3", "-m", "http.server", "-b", host, "-d", trial.node.directory / host, ports[0]))
        with contextlib.closing(Consul(trial.node, host, trial.token)) as consul:
            consul.register("orders", Port=ports[0], Check={"TCP": f"{host}:{ports[0]}", "Interval": "1s"})
    count = tool(trial, ports[0])
    with trial.step(0):
        trial.until(lambda: count() == 2, "it has both instances")
    trial.results[STEPS[1]] = ""
    if tool.follows_settings:
        with trial.step(1):
            trial.set_greeting("good morning")
            trial.until(lambda: "good morning" in (trial.node.directory / "out").read_text(), "it has the new setting")
    with trial.step(2), trial.never(lambda: count() == 1, "its list has shrunk"):
        trial.restart_broker()
        trial.until(lambda: count() == 2, "it has both instances")
    with trial.step(3):
        servers[1].kill()
        trial.until(lambda: count() == 1, "the killed one is gone")


def tool(follows_settings=False):
    """Marks a function that takes a program's path, and returns a tool for reader()."""
    def with_program(start):
        def make(program):
            def run(trial, port):
                return start(trial, port, program, trial.node.directory)
            run.follows_settings = follows_settings
            return run
        return make
    return with_program


def answering(port):
    """The number of instances behind a proxy. None: a call has failed."""
    ports = {fetch(port, "/port") for _ in range(12)}
    return None if None in ports else len(ports)


@tool(follows_settings=True)
def consul_template(trial, _, program, folder):
    (folder / "in").write_text('{{ key "config/orders/greeting" }}{{ range service "orders" }}\nserver {{ .Address }}{{ end }}')
    trial.start(*program, "-consul-addr", trial.node.http_address, "-template", f"{folder}/in:{folder}/out")
    return lambda: (folder / "out").read_text().count("server") if (folder / "out").exists() else None


@tool()
def prometheus(trial, _, program, folder):
    """The last word of `program` is the way to discover. Targets that are down stay in the list, so a rule leaves them out."""
    port, address = free_port(), trial.node.http_address
    source = {"server": address} if program[-1] == "consul_sd" else {"url": f"http://{address}/prometheus/sd"}
    if trial.token:
        source |= {"token": trial.token} if program[-1] == "consul_sd" else {"authorization": {"type": "Bearer", "credentials": trial.token}}
    job = {"job_name": "orders", f"{program[-1]}_configs": [source | {"refresh_interval": "1s"}],
           "relabel_configs": [{"source_labels": ["__meta_consul_health", "__meta_sluice_state"], "regex": "passing;|;up", "action": "keep"}]}
    (folder / "in").write_text(json.dumps({"scrape_configs": [job]}))
    trial.start(*program[:-1], f"--config.file={folder}/in", f"--storage.tsdb.path={folder}/tsdb", f"--web.listen-address=127.0.0.1:{port}")

    def count():
        answer = fetch(port, "/api/v1/targets")
        return answer and len(answer["data"]["activeTargets"])
    return count


def manual_block(page, language):
    return re.search(rf"```{language}\n(.*?)```", page.read_text(), re.DOTALL)[1]


def example(page, language, trial, port):
    """The settings that the manual shows, with this trial's addresses."""
    return manual_block(page, language).replace("127.0.0.1:8600", trial.node.dns_address).replace("127.0.0.1:8000", f"127.0.0.1:{port}")


@tool()
def haproxy(trial, _, program, folder):
    port = free_port()
    (folder / "in").write_text(example(program[-1], "haproxy", trial, port))
    trial.start(*program[:-1], "-db", "-f", folder / "in")
    return lambda: answering(port)


@tool()
def nginx(trial, service_port, program, folder):
    port = free_port()
    paths = "".join(f"{name}_temp_path {folder};" for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    server = example(program[-1], "nginx", trial, port).replace(":8080", f":{service_port}")
    (folder / "in").write_text(f"daemon off; master_process off; pid {folder}/pid; events {{}} http {{ access_log off; {paths} {server} }}")
    trial.start(*program[:-1], "-e", "stderr", "-c", folder / "in")
    # nginx takes a random one of the addresses, so twelve calls can miss one.
    return lambda: max((answering(port) or 0 for _ in range(3)), default=0) or None


@tool()
def dig(trial, _, program, _folder):
    host, port = trial.node.dns_address.split(":")

    def count():
        done = subprocess.run([*program, f"@{host}", "-p", port, "+short", "orders.service.sluice", "SRV"], capture_output=True, text=True)
        return done.stdout.count(".addr.") if done.returncode == 0 else None
    return count


@tool()
def curl(trial, _, program, _folder):
    def count():
        done = subprocess.run([*program, "-sf", "-H", f"X-Consul-Token: {trial.token}", f"{trial.node.http_address}/v1/health/service/orders?passing"],
                              capture_output=True)
        return len(json.loads(done.stdout)) if done.returncode == 0 else None
    return count


def with_results(page, results):
    """The page with these results in its table. The rows of other clients stay."""
    before, old, after = re.fullmatch(r"(.*<!-- consul -->\n)(.*)(<!-- end consul -->.*)", page, re.DOTALL).groups()
    rows = {line.split("|")[1].strip(): line for line in old.splitlines()[2:]}
    rows |= {title: f"| {title} | " + " | ".join(steps.values()) + " |" for title, steps in results.items()}
    head = ["| client | " + " | ".join(STEPS) + " |", "|---" * (1 + len(STEPS)) + "|"]
    return before + "\n".join(head + [rows[title] for title in sorted(rows, key=str.casefold)]) + "\n" + after
