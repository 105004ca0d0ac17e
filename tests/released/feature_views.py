"""What users see of the data of feature_site.py, and how they go on working with it."""
import base64
import hmac
import json
import signal
import socket
import struct
import subprocess

from confluent_kafka import Consumer, KafkaError, TopicPartition
from feature_site import FRONT, HALVES, KAFKA, MANIFEST, REGISTRY, SECRET, Receiver, basic, call, content, digest, host, until


def records(site, topic, fields="partition offset timestamp_ms key value headers"):
    return sorted([record[name] for name in fields.split()] for record in map(json.loads, site(f"consume {topic} --format json").splitlines()))


def read_by_kafka(site, topic, partitions):
    consumer = Consumer({**site.kafka(), "group.id": "none", "enable.partition.eof": True, "enable.auto.commit": False, "check.crcs": True, "fetch.wait.max.ms": 20})
    consumer.assign([TopicPartition(topic, partition, -2) for partition in range(partitions)])
    found, ended = [], set()
    while len(ended) < partitions:
        record = consumer.poll(30)
        if record is None or (record.error() and record.error().code() != KafkaError._PARTITION_EOF):
            raise AssertionError(f"librdkafka does not reach the end of {topic}: {record and record.error()}")
        if record.error():
            ended.add(record.partition())
        else:
            found.append(f"{record.partition()}/{record.offset()} {record.key().decode()}={record.value() and record.value().decode()}")
    consumer.close()
    return sorted(found)


def positions(site, group):
    return [f"{row['topic']}/{row['partition']} {row['position']}" for row in site.shown(f"group describe {group}")["partitions"]]


def queue(site, name):
    found = until(lambda: (one := site.shown(f"queue describe {name}"))["complete"] and one, f"all partitions of {name}")
    return {**{field: found[field] for field in "topics paused ready running waiting dead done lost".split()},
            "settings": {setting: one["value"] for setting, one in found["settings"].items()}}


def seen_in_backups(site):
    found = {"images": site.shown("image list shop/orders", "tag digest size pushed_ms by"),
             "issuers": site.shown("auth issuer list", "name kind url audiences logins keys links"),
             "webhooks": site.shown("gateway webhook list", "webhook topic url"),
             "routes": [{name: one[name] for name in sorted(one.keys() - {"name", "revision", "time", "time_ms", "by", "comment"})}
                        for one in site.shown("gateway route list")],
             "users": site.shown("auth user list", "name enabled roles"), "rules": site.shown("auth list", "principal effect rights")}
    for h in HALVES:
        topics = [f"{name}{h}" for name in ("table", "ledger", "runs", "later", "mail", "events", "clicks")]
        found |= {f"table{h}": read_by_kafka(site, f"table{h}", 1), f"ledger{h}": read_by_kafka(site, f"ledger{h}", 3),
                  **{f"records of {topic}": digest(records(site, topic)) for topic in topics},
                  f"prices{h}": site.shown(f"kv list prices{h}", "key value revision"), f"mover{h}": positions(site, f"mover{h}"),
                  f"scans{h}": site.shown(f"object list scans{h}", "name size digest revision stored_ms"),
                  f"scans{h}/large is whole": site(f"object get scans{h}/large") == content(f"large{h}", 1100),
                  f"logs{h}": [json.loads(line) for line in site(f"logs orders{h} --since 1d --output json").splitlines()],
                  f"policy{h}": site.shown(f"service policy pay.v{h}"), f"schema{h}": site.shown(f"topic schema events{h}"),
                  f"token{h}": site.shown("auth issuer test", "valid principal", (site.folder / f"files/token{h}").read_text())}
    return found


def seen(site):
    found = seen_in_backups(site) | {
        "transactions": site.shown("transaction list", "id state owner producer_id producer_epoch start_ms timeout_ms partition_count"),
        "sessions": site.shown("session list"), "mesh": site.shown("mesh ca show"), "ca": site.shown("auth ca", "pin"),
        "default": site.shown("cluster defaults")["retention.ms"]["value"], "usage": site.shown("gateway usage --since 2d"),
        "topics": {topic["name"]: topic for topic in site.shown("topic list", "name id partitions settings") if not topic["name"].startswith("otlp_")}}
    for h in HALVES:
        jobs = site.shown(f"queue peek spooled{h} --waiting --count 2000")
        found |= {**{f"queue {name}{h}": queue(site, f"{name}{h}") for name in ("mailer", "spooled", "sluice-gateway.webhook.hook")},
                  **{f"{state} jobs{h}": site.shown(f"queue peek mailer{h} --{state}") for state in ("waiting", "dead")},
                  f"spooled jobs{h}": digest(sorted((job["id"], job["time_ms"], job["record"] and job["record"]["value"]) for job in jobs)),
                  f"uncommitted{h}": digest(records(site, f"ledger{h} --uncommitted")), f"muted{h}": site.shown(f"group describe mover{h}")["muted"],
                  f"secret{h}": digest(site.shown(f"gateway webhook secret hook{h}")["secret"]),
                  f"diff{h}": site.shown(f"diff -f files/team{h}.json", "changes adopted kept")}
    return found


def mesh_certificate(site):
    return site('''service run probe --mesh files -- sh -c 'cat "$SLUICE_MESH_DIR/cert.pem"' ''')


def commit(site, transaction):
    """EndTxn v1 by hand, as Flink sends it from a new process. Each node is asked, because one of them coordinates."""
    def text(value):
        return struct.pack(">h", len(value)) + value.encode()
    login = f"\0root\0{SECRET}root".encode()
    for n in [n for n in site.running if n != "gateway"]:
        with socket.create_connection((host(n), KAFKA), 30) as connection, connection.makefile("rb") as answers:
            for api, version, body in ((17, 1, text("PLAIN")), (36, 0, struct.pack(">i", len(login)) + login),
                                       (26, 1, text(transaction["id"]) + struct.pack(">qh?", transaction["producer_id"], transaction["producer_epoch"], True))):
                connection.sendall(struct.pack(">ihhih", 10 + len(body), api, version, 7, -1) + body)
                answer = answers.read(struct.unpack(">i", answers.read(4))[0])
        if answer[-2:] == b"\0\0":
            return True
    return False


def through_gateway(site):
    found = {}
    for h in HALVES:
        status, manifest, _ = call(REGISTRY, "GET", f"/v2/shop/orders/manifests/1.{h}", None, basic("ci"), Accept=MANIFEST)
        layer = status == 200 and call(REGISTRY, "GET", f"/v2/shop/orders/blobs/{json.loads(manifest)['layers'][0]['digest']}", None, basic("ci"))[1]
        token = "Bearer " + (site.folder / f"files/token{h}").read_text()
        found |= {f"image{h} is whole": layer == content(f"layer{h}", 600),
                  f"route{h}, without and with a token": [call(FRONT, "POST", f"/clicks{h}", "click", one)[0] for one in (None, token)]}
    return found


def used(site):
    (site.folder / "mesh.pem").write_text(site("mesh ca show --pem"))
    verify = ["openssl", "verify", "-no_check_time", "-CAfile", site.folder / "mesh.pem"]
    found = {"the CA signs": subprocess.run(verify, input=mesh_certificate(site), text=True, capture_output=True).returncode == 0}
    for transaction in site.shown("transaction list"):
        until(lambda: commit(site, transaction), "the commit")
    until(lambda: not site.shown("transaction list"), "the markers")
    with Receiver() as receiver:
        site.start_gateway()
        found |= through_gateway(site)
        for h in HALVES:
            site(f"queue resume sluice-gateway.webhook.hook{h}")
            path, head = until(lambda: receiver.posts.get(f"unposted{h}"), "the post")
            key = base64.b64decode(site.shown(f"gateway webhook secret hook{h}")["secret"].removeprefix("whsec_"))
            signature = hmac.digest(key, f"{head['webhook-id']}.{head['webhook-timestamp']}.unposted{h}".encode(), "sha256")
            found[f"post{h}"] = {"path": path, "id": head["webhook-id"], "signed": base64.b64encode(signature).decode() in head["webhook-signature"]}
        site.end(["gateway"], signal.SIGINT)
        found["posts"] = sorted(receiver.posts)
    for h in HALVES:
        for which in ("", "--waiting"):
            site(f"queue redrive mailer{h} {which} --yes")
        site(f"queue redrive spooled{h} --waiting --job later{h}/0/900 --yes")
        other = site.consul("PUT", "session/create", "{}")["ID"]
        found |= {f"ledger{h}": read_by_kafka(site, f"ledger{h}", 3), f"mover{h}": positions(site, f"mover{h}"),
                  **{f"{name}{h} runs": sorted(site(f"work {topic}{h} --queue {name}{h} --until-empty -- sh -c 'cat; echo'").splitlines())
                     for name, topic in (("mailer", "mail"), ("spooled", "later"))},
                  f"lock{h} is free": site.consul("PUT", f"kv/jobs/nightly{h}/.lock?acquire={other}", "yours"),
                  f"put{h}, with an old and the right revision": [site(f"kv put prices{h} apple 9 --if-revision {one}", status=True) for one in (0, 2)]}
    return found
