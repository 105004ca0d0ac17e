#!/usr/bin/python3
"""Makes features-eaffbbfe.tar.zst and its expected values anew, with the programs of that release (releases.py).

The archive has a guarded node, a cluster of four and a backup. Things whose names end with 0 are in checkpoints, and those
with 1 came shortly before `kill -9`.
"""
import hashlib
import json
import multiprocessing
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time

import jwt
from confluent_kafka import Consumer, Producer, TopicPartition
from cryptography.hazmat.primitives.asymmetric import rsa

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "process" / "harness"))
sys.dont_write_bytecode = True
from archives import unpack  # noqa: E402
from feature_site import (ALONE, ARCHIVE, DAY_MS, EXPECTED, FRESH, FRONT, HALVES, MADE, MANIFEST, MEMBERS, RECEIVER, REGISTRY,  # noqa: E402
                          SECRET, FeatureSite, Receiver, basic, call, content, until)
from feature_views import mesh_certificate, seen, seen_in_backups, through_gateway, used  # noqa: E402
from releases import programs_of  # noqa: E402


def write_files(site):
    """The files of apply, and the key set and a token of an outside issuer."""
    files = site.folder / "files"
    files.mkdir()
    key = rsa.generate_private_key(65537, 2048)
    (files / "keys.json").write_text(json.dumps({"keys": [{**json.loads(jwt.algorithms.RSAAlgorithm.to_jwk(key.public_key())), "kid": "one"}]}))
    for h in HALVES:
        claims = {"iss": f"https://id.example/{h}", "aud": "sluice", "sub": "pod", "exp": int(time.time()) + site.shift + 86400}
        (files / f"token{h}").write_text(jwt.encode(claims, key, "RS256", {"kid": "one"}))
        (files / f"team{h}.json").write_text(json.dumps({
            "owner": f"team{h}", "topics": {f"applied{h}": {"partitions": 2}}, "queues": {f"applied{h}": {"topics": [f"applied{h}"], "per_key": 1}},
            "users": {f"desk{h}": {"consume": [f"applied{h}"]}}, "settings": {f"desk{h}": {"db.pool": 8}}, "policies": {f"desk{h}": {"deadline": "3s"}}}))


def write_transactions(site, h):
    """It runs in a process of its own, which ends with an open transaction."""
    producer = Producer({**site.kafka(), "transactional.id": f"writer{h}", "transaction.timeout.ms": DAY_MS})
    group = Consumer({**site.kafka(), "group.id": f"mover{h}"}).consumer_group_metadata()
    producer.init_transactions(60)
    for step, outcome in enumerate(("committed", "aborted", "committed", "open"), 1):
        producer.begin_transaction()
        for i in range(6):
            producer.produce(f"ledger{h}", key=f"k{i}", value=f"{outcome} {step} {i}", partition=i % 3, timestamp=int(time.time() + site.shift) * 1000)
        producer.send_offsets_to_transaction([TopicPartition(f"mail{h}", 0, step)], group, 60)
        assert producer.flush(60) == 0
        if outcome != "open":
            (producer.commit_transaction if outcome == "committed" else producer.abort_transaction)(60)
    os._exit(0)


def push_image(h):
    def blob(text, kind):
        name = "sha256:" + hashlib.sha256(text.encode()).hexdigest()
        place = call(REGISTRY, "POST", "/v2/shop/orders/blobs/uploads/", "", basic("ci"))[2]["location"]
        assert call(REGISTRY, "PUT", f"{place}{'&' if '?' in place else '?'}digest={name}", text, basic("ci"))[0] == 201
        return {"mediaType": f"application/vnd.oci.image.{kind}", "digest": name, "size": len(text)}
    manifest = {"schemaVersion": 2, "mediaType": MANIFEST, "config": blob('{"architecture":"amd64","os":"linux"}', "config.v1+json"),
                "layers": [blob(content(f"layer{h}", 600), "layer.v1.tar")]}
    assert call(REGISTRY, "PUT", f"/v2/shop/orders/manifests/1.{h}", json.dumps(manifest), basic("ci"), **{"Content-Type": MANIFEST})[0] == 201


def fill_first(site):
    for user in ("root --admin", "billing --serve billing", "shop --call billing", "ci --push 'shop/>'",
                 "front --gateway sluice-gateway --own 'objects.oci.>' --produce 'clicks>' --consume 'events>'"):
        (site.folder / "secret").write_text(SECRET + user.split()[0])
        site.admin(f"auth user add {user} --secret-file secret")
    site("cluster defaults --set retention.ms=-1 --yes")
    mesh_certificate(site)


def fill(site, h):
    # A pass removes replaced values, and a later one purges the tombstone of k0. No pass reaches the last two records.
    site(f"topic create table{h} --compact --set max.compaction.lag.ms=1000 --set delete.retention.ms=1000")
    for lines in ("".join(f"k{i % 10}={i}\n" for i in range(200)), "k0=\n", "k1=last\n"):
        site(f"produce table{h} --key-delimiter = --tombstones", lines)
    until(lambda: len(site(f"consume table{h} --format json").splitlines()) == 9, "the passes")
    site(f"topic alter table{h} --unset max.compaction.lag.ms --unset delete.retention.ms --set min.compaction.lag.ms={DAY_MS} --yes")
    site(f"produce table{h} --key-delimiter = --tombstones", "k2=\nk3=newer\n")
    time.sleep(8)  # a checkpoint follows a pass, and should not cover the rest

    for change in ("put %s apple 3", "put %s pear 5 --if-absent", "put %s apple 4 --if-revision 0", "put %s plum 1", "delete %s plum"):
        site("kv " + change % f"prices{h}")

    site(f"bucket create scans{h} --max-size 1GiB")
    for name, kib in (("large", 1), ("large", 1100), ("small", 1), ("removed", 2)):
        (site.folder / "object").write_text(content(f"{name}{h}", kib))
        site(f"object put scans{h}/{name} object")
    site(f"object remove scans{h}/removed")

    site(f"topic create mail{h} later{h} events{h}")
    site(f"queue create mailer{h} --topic mail{h} attempts=3 backoff=20h")
    site(f"produce mail{h}", "done-a\ndead\nretried\ndone-b\n")
    site(f"produce mail{h} delayed --delay 30d")
    site(f'''work mail{h} --queue mailer{h} --until-empty -- sh -c 'case $(cat) in dead) echo no box >&2; exit 65;; retried) exit 1;; esac' ''')
    site(f"produce mail{h} ready")
    site(f"queue create spooled{h} --topic later{h}")
    site(f"produce later{h} --delay 30d", "".join(f"job {i}\n" for i in range(1200)))
    until(lambda: site.shown(f"queue describe spooled{h}")["partitions"][0]["spool_bytes"], "the spool")

    site(f"topic create ledger{h} --partitions 3")
    writer = multiprocessing.get_context("fork").Process(target=write_transactions, args=(site, h))
    writer.start()
    writer.join()
    assert writer.exitcode == 0
    site(f"group mute mover{h}")

    session = site.consul("PUT", "session/create", json.dumps({"Name": f"holder{h}"}))["ID"]
    assert site.consul("PUT", f"kv/jobs/nightly{h}/.lock?acquire={session}", "mine")

    site(f"auth issuer add corp{h} https://id.example/{h} --keys files/keys.json --audience sluice --logins")
    site(f"auth user link shop corp{h} pod")
    site(f"apply -f files/team{h}.json --comment first")
    site(f"service policy pay.v{h} --mesh on --deadline 2s --retry")
    site(f'''service run orders{h} --logs --version 1.{h} -- sh -c 'echo INFO started; echo ERROR order=17 failed' ''')
    (site.folder / "order.avsc").write_text('{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}')
    site(f"topic schema events{h} order.avsc")

    site(f"gateway route add clicks{h} /clicks{h} --publish clicks{h} --allow User:shop --quota 1000/month")
    site(f"gateway webhook add hook{h} --topic events{h} --url http://{RECEIVER[0]}:{RECEIVER[1]}/hook{h}")
    with Receiver() as receiver:
        site.start_gateway()
        push_image(h)
        assert call(FRONT, "POST", f"/clicks{h}", "click", f"Bearer {SECRET}shop")[0] == 200
        site(f"produce events{h} posted{h}")
        until(lambda: f"posted{h}" in receiver.posts, "the post")
        site.end(["gateway"], signal.SIGINT)
    site(f"queue pause sluice-gateway.webhook.hook{h}")
    site(f"produce events{h} unposted{h}")

    site(f"topic create runs{h}")  # batches of this size go straight to their segment
    site(f"produce runs{h} --compression none", "".join(content(f"run{h}.{i}", 200) + "\n" for i in range(8)))


def make():
    expected, programs = {}, programs_of("eaffbbfe")
    with tempfile.TemporaryDirectory() as folder, FeatureSite(pathlib.Path(folder), programs, MADE) as site:
        write_files(site)
        for name, numbers in (("node", [ALONE]), ("cluster", MEMBERS)):
            site.start(programs / "sluiced", numbers)
            site.at = numbers[0]
            fill_first(site)
            fill(site, 0)
            for n in numbers[1:]:  # so the replicas of the first half are copied and moved
                site.admin("cluster join", site.admin("cluster invite"), n)
            if name == "cluster":
                site.admin("cluster status --wait --balanced")
            site.end(numbers)
            site.start(programs / "sluiced", numbers)
            if name == "cluster":
                site.admin("cluster status --wait --balanced")
            fill(site, 1)
            site("mesh ca rotate")
            expected[name] = seen(site)
            if name == "node":
                site("backup backup --all")
            site.end(numbers, signal.SIGKILL)
        assert "runs" in json.loads((site.folder / f"data/{ALONE}/node.json").read_text())["needs"]
        subprocess.run(["tar", "-C", site.folder, "--sparse", "--exclude=admin.sock", "-I", "zstd -19 --long=27", "-cf", ARCHIVE, "data", "files", "backup"], check=True)
    for name, numbers in (("node in use", [ALONE]), ("cluster in use", MEMBERS), ("backup", [FRESH])):
        with tempfile.TemporaryDirectory() as folder, FeatureSite(pathlib.Path(folder), programs, MADE + 3600) as site:
            unpack(ARCHIVE, site.folder)
            site.start(programs / "sluiced", numbers)
            site.admin("restore backup" if name == "backup" else "cluster status --wait")
            if name == "backup":
                site.start_gateway()
            expected[name] = seen_in_backups(site) | through_gateway(site) if name == "backup" else used(site)
    EXPECTED.write_text(json.dumps(expected, indent=1) + "\n")


if __name__ == "__main__":
    make()
