#!/usr/bin/python3
"""Starts the shop's programs in a sandbox, as systemd or Kubernetes would in production. `./dev shop` runs this:

    sluice sandbox -f shop.yaml -- ./shop.py

The sandbox ends the programs when this script or its test ends.
"""
import contextlib
import importlib.util
import itertools
import json
import os
import pathlib
import re
import shlex
import socket
import subprocess
import sys
import time
import urllib.parse
import urllib.request
from typing import Any, Callable, Mapping, TypeVar

HERE = pathlib.Path(__file__).resolve().parent
PATIENCE_S = 120
T = TypeVar("T")
WORKERS = {"billing": "--instances 1 -- shop-billing",
           "mailer": "--instances 0..4 --backlog mailer --per 10 --on-change restart "
                     "-- sluice work shop.invoices --queue mailer -- /usr/bin/python3 mailer.py"}

GREETING = """
The shop is open, and takes two orders a second.

  console   http://{console}/ui/
  gateway   {gateway}
  NATS      {nats}

Try this in a second terminal. docs/start/tour.md explains it, and has more.

  . {variables}
  curl $SHOP/orders -d customer=17@mail.example -d item=apples
  sluice tail 'shop.>' --count 8
  sluice config set price.apples=199 --service billing
  curl $SHOP/price -d apples
  sluice queue peek mailer --dead
  sluice trace --record shop.invoices/0/0
  sluice logs mailer --level warn
  sluice rollout orders 1.1.0 --steps 50,100

Ctrl-C closes the shop, and removes its data."""


def sluice(*words: str, environment: Mapping[str, str] = os.environ) -> str:
    """Runs a verb as the administrator, and returns its output."""
    done = subprocess.run(["sluice", "--broker", environment["SLUICE_ADMIN_BROKER"], *words], env=environment, capture_output=True, text=True)
    if done.returncode != 0:
        raise OSError(done.stderr)
    return done.stdout


def login_of(user: str, environment: Mapping[str, str]) -> dict[str, str]:
    """The file has no secrets. So each user gets one here, in the variables that its clients read."""
    login = json.loads(sluice("auth", "user", "rotate", user, "--format", "json", "--yes", environment=environment))
    return {"SLUICE_BROKER": login["line"], "SLUICE_USER": user, "SLUICE_SECRET": login["secret"],
            "OTEL_EXPORTER_OTLP_HEADERS": "authorization=Bearer%20" + login["secret"]}


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


class Shop:
    def __init__(self, environment: Mapping[str, str] = os.environ) -> None:
        if "SLUICE_SANDBOX" not in environment:
            sys.exit("The shop needs a sandbox: run `./dev shop`, or put `sluice sandbox -f shop.yaml --` before the command.")
        self.environment = environment
        self.directory = pathlib.Path(environment["SLUICE_SANDBOX"])
        self.programs: dict[pathlib.Path, subprocess.Popen[bytes]] = {}  # by the file of their output
        self.logins = {user: login_of(user, environment) for user in ("front", "orders", "billing", "mailer", "sales")}

    def open(self) -> "Shop":
        if not importlib.util.find_spec("nats"):
            sys.exit("The shop needs the packages of requirements.txt. `./dev shop` installs them in build/shop, so put that folder in PYTHONPATH.")
        self.start_gateway("--nats 127.0.0.1:0")
        for name, words in WORKERS.items():
            self.run_service(name, words)
        self.run_service("sales", "--instances 1 -- /usr/bin/python3 sales.py")
        self.run_orders("1.0.0", "/usr/bin/python3 orders.py")
        self.wait_for("billing", lambda: self.post("/price", "apples"))
        self.wait_for("sales", lambda: sluice("request", "sales.total", "nobody", environment=self.environment))
        return self

    def start_gateway(self, flags: str = "", port: int = 0, otlp_port: int = 0) -> subprocess.Popen[bytes]:
        output = self.start(f"sluice-gateway --listen 127.0.0.1:{port} --otlp 127.0.0.1:{otlp_port} --stop-delay 0 --stop-timeout 1s {flags}",
                            self.logins["front"])
        ready = self.wait_for("the gateway", lambda: re.search(r"ready listen=(\S+).* otlp=(\S+)(?:.* nats=(\S+))?.*\n", output.read_text()))
        self.gateway, self.otlp = f"http://{ready[1]}", f"http://{ready[2]}"
        self.nats = f"nats://{ready[3]}" if ready[3] else ""
        return self.programs[output]

    def start(self, command: str, variables: dict[str, str]) -> pathlib.Path:
        output = self.directory / f"program-{len(self.programs)}.log"
        inherited = {name: value for name, value in self.environment.items() if not name.startswith(("OTEL_", "SLUICE_ADMIN_"))}
        with output.open("w") as file:
            self.programs[output] = subprocess.Popen(shlex.split(command), cwd=HERE, env=inherited | variables, start_new_session=True,
                                                     stdin=subprocess.DEVNULL, stdout=file, stderr=file)
        return output

    def run_service(self, name: str, words: str) -> subprocess.Popen[bytes]:
        variables = self.logins[name] | {"OTEL_EXPORTER_OTLP_ENDPOINT": self.otlp, "NATS_URL": self.nats}
        return self.programs[self.start(f"sluice service run {name} --logs --traces {words}", variables)]

    def run_orders(self, version: str, program: str) -> None:
        self.run_service("orders", f"--version {version} --instances 1 --port {free_port()} --check tcp --check-every 1 -- {program}")
        self.wait_for(f"orders {version}", lambda: sluice("service", "resolve", "orders", "--version", version, environment=self.environment))

    def is_running(self) -> bool:
        return all(program.poll() is None for program in self.programs.values())

    def wait_for(self, what: str, look: Callable[[], T | None]) -> T:
        """Returns the first result of `look` that is not empty."""
        end, failure = time.monotonic() + PATIENCE_S, ""
        while time.monotonic() < end and self.is_running():
            try:
                if found := look():
                    return found
            except OSError as error:
                failure = str(error)
            time.sleep(0.2)
        outputs = "".join(output.read_text(errors="replace")[-2000:] for output in self.programs)
        raise TimeoutError(f"The wait for {what} has failed. {failure}\nThe programs have said:\n{outputs}")

    def post(self, path: str, body: str) -> Any:
        with urllib.request.urlopen(self.gateway + path, body.encode(), timeout=PATIENCE_S) as answer:
            return json.load(answer)

    def order(self, customer: str, item: str) -> Any:
        return self.post("/orders", urllib.parse.urlencode({"customer": customer, "item": item}))


def write_variables(shop: Shop) -> pathlib.Path:
    """Writes the file that leads another shell to the shop."""
    names = ("PATH", "PYTHONPATH", "SLUICE_BROKER", "SLUICE_SANDBOX", "KAFKA_BOOTSTRAP_SERVERS", "CONSUL_HTTP_ADDR", "no_proxy")
    variables = {name: os.environ[name] for name in names if name in os.environ} | {"SHOP": shop.gateway}
    path = shop.directory / "shop.env"
    path.write_text("".join(f"export {name}={shlex.quote(value)}\n" for name, value in variables.items()))
    return path


def main() -> None:
    shop = Shop().open()
    sluice("service", "route", "orders", "--split", "1.1.0=0")  # the bad release gets no calls until its rollout
    shop.run_orders("1.1.0", "/usr/bin/python3 orders.py --faulty")
    shop.order("13@full.example", "pears")
    shop.wait_for("the tour's dead job", lambda: "full.example" in sluice("queue", "peek", "mailer", "--dead"))
    print(GREETING.format(console=os.environ["CONSUL_HTTP_ADDR"], gateway=shop.gateway, nats=shop.nats,
                          variables=shlex.quote(str(write_variables(shop)))), flush=True)
    for number, item in enumerate(itertools.cycle(("apples", "apples", "pears"))):
        with contextlib.suppress(OSError):  # the gateway counts the failed calls
            shop.order(f"{number % 50}@mail.example", item)
        time.sleep(0.5)


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        print("\nThe shop closes.")
    except OSError as problem:
        sys.exit(str(problem))
