"""Programs that rely on consumer groups, against a broker: `checks.py ADDRESS [NAME]`.

$PYTHON has the programs of requirements.txt. $BURROW and $RSYSLOG hold the files of Debian's packages.
$ZOOKEEPER is a class path.
"""
import contextlib
import json
import os
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import types
import urllib.request

import kafka
from confluent_kafka import TopicPartition

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parents[1] / "process" / "harness"))
import clients  # noqa: E402
from broker import wait_until  # noqa: E402

NODE, ONLY = types.SimpleNamespace(address=sys.argv[1]), "".join(sys.argv[2:])


@contextlib.contextmanager
def running(folder, *command, **environment):
    with open(folder / "log", "ab") as log:
        process = subprocess.Popen(command, stdout=log, stderr=log, cwd=folder, env=os.environ | environment)
    try:
        yield
    finally:
        process.terminate()
        try:
            process.wait(30)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


def zookeeper_serves(port):
    """It accepts connections before it serves them."""
    with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port), timeout=2) as probe:
        probe.sendall(b"srvr")
        return b"Mode: standalone" in probe.makefile("rb").read()


def page(port, path):
    """Returns an empty text while the server or the page is not there."""
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{port}{path}", timeout=10) as answer:
            return answer.read().decode()
    except OSError:
        return ""


def commit(name, offset):
    """The group and the topic have the same name."""
    with contextlib.closing(clients.consumer(NODE, **{"group.id": name})) as consumer:
        consumer.commit(offsets=[TopicPartition(name, 0, offset)], asynchronous=False)


def fall_behind(name):
    clients.create_topic(NODE, name)
    clients.produce(NODE, name, [b"record"] * 100)
    commit(name, 30)


def follows(name, lag):
    """`lag()` must show the commit of fall_behind(), a new commit, and new records."""
    wait_until(lambda: lag() == 70, "the lag is 70")
    commit(name, 90)
    wait_until(lambda: lag() == 10, "the lag is 10 after a commit")
    clients.produce(NODE, name, [b"record"] * 5)
    wait_until(lambda: lag() == 15, "the lag is 15 after more records")


def kafkatop(folder):
    python = pathlib.Path(os.environ["PYTHON"])

    def lag():
        said = subprocess.check_output([python, python.with_name("kafkatop"), "--kafka-broker", NODE.address, "--all", "--summary-json"],
                                       cwd=folder, timeout=60)
        return json.loads(said)["listed"]["topics"]["listed"]["lag_max"]

    fall_behind("listed")
    follows("listed", lag)


def exporter(folder):
    port = free_port()

    def lag():
        found = re.search(r'^kafka_consumer_group_lag\{group="exported".*\} (\S+)$', page(port, "/metrics"), re.MULTILINE)
        return found and float(found[1])

    fall_behind("exported")
    with running(folder, os.environ["PYTHON"], HERE / "exporter.py", "-b", NODE.address, "-p", str(port), "--from-start",
                 "--topic-interval", "1", "--high-water-interval", "0.5"):
        follows("exported", lag)
        with contextlib.closing(kafka.KafkaAdminClient(bootstrap_servers=NODE.address)) as admin:
            admin.delete_consumer_groups(["exported"])
        wait_until(lambda: lag() is None and page(port, "/metrics"), "a deleted group has no lag")


def burrow(folder):
    port, keeper = free_port(), free_port()
    (folder / "zoo.cfg").write_text(f"dataDir={folder}\nclientPortAddress=127.0.0.1\nclientPort={keeper}\nadmin.enableServer=false\n")
    (folder / "burrow.toml").write_text(f"""
        [zookeeper]
        servers = ["127.0.0.1:{keeper}"]
        [client-profile.sluice]
        kafka-version = "2.0.0"
        [cluster.sluice]
        class-name = "kafka"
        servers = ["{NODE.address}"]
        client-profile = "sluice"
        topic-refresh = 1
        offset-refresh = 1
        [consumer.sluice]
        class-name = "kafka"
        cluster = "sluice"
        servers = ["{NODE.address}"]
        client-profile = "sluice"
        [evaluator.default]
        class-name = "caching"
        expire-cache = 1
        [httpserver.default]
        address = "127.0.0.1:{port}"
        """)

    def lag():
        text = page(port, "/v3/kafka/sluice/consumer/watched/lag")
        return text and json.loads(text)["status"]["totallag"]

    fall_behind("watched")
    with running(folder, "java", "-XX:TieredStopAtLevel=1", "-cp", os.environ["ZOOKEEPER"],
                 "org.apache.zookeeper.server.ZooKeeperServerMain", folder / "zoo.cfg"):
        wait_until(lambda: zookeeper_serves(keeper), "ZooKeeper serves")
        with running(folder, f"{os.environ['BURROW']}/usr/bin/Burrow", "--config-dir", folder):
            follows("watched", lag)


def rsyslog(folder):
    """It ships a topic to a file. After a restart it continues at its group's position."""
    root, shipped = pathlib.Path(os.environ["RSYSLOG"]), folder / "shipped"
    [modules] = root.glob("usr/lib/*/rsyslog")
    (folder / "rsyslog.conf").write_text(f"""
        global(processInternalMessages="on")
        module(load="imkafka")
        template(name="line" type="string" string="%rawmsg%\\n")
        ruleset(name="ship") {{ action(type="omfile" file="{shipped}" template="line") }}
        input(type="imkafka" broker=["{NODE.address}"] topic="logs" consumergroup="shipper" ruleset="ship"
              confParam=["auto.offset.reset=earliest", "auto.commit.interval.ms=100", "session.timeout.ms=6000"])
        action(type="omfile" file="{folder}/log")
        """)
    shipped.touch()
    clients.create_topic(NODE, "logs")
    lines = [b"line %d" % n for n in range(200)]
    with contextlib.closing(clients.consumer(NODE, **{"group.id": "shipper"})) as observer:
        for end in (100, 200):
            clients.produce(NODE, "logs", lines[end - 100:end])
            with running(folder, root / "usr/sbin/rsyslogd", "-n", "-iNONE", "-M", modules, "-f", folder / "rsyslog.conf",
                         LD_LIBRARY_PATH=str(modules.parent)):
                wait_until(lambda: lines[end - 1] in shipped.read_bytes(), f"{end} lines are shipped")
                wait_until(lambda: observer.committed([TopicPartition("logs", 0)], 30)[0].offset == end, f"the position is {end}")
    if shipped.read_bytes().splitlines() != lines:
        raise AssertionError(f"the lines were not shipped once and in order: {shipped.read_text()}")


failed = False
for check in (kafkatop, exporter, burrow, rsyslog):
    if ONLY not in check.__name__:
        continue
    with tempfile.TemporaryDirectory() as scratch:
        log = pathlib.Path(scratch) / "log"
        log.touch()
        try:
            check(log.parent)
            print(f"ok {check.__name__}", flush=True)
        except Exception as error:
            failed = True
            print(f"FAILED {check.__name__}: {error!r}\n{log.read_text(errors='replace')[-3000:]}", flush=True)
sys.exit(1 if failed else 0)
