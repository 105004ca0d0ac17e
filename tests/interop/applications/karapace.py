"""The schema registry Karapace, which keeps all its state in the compacted topic `_schemas`.

Karapace has no package. $KARAPACE_SOURCE names a checkout of version 6.2.0.
"""
import functools
import itertools
import json
import os
import pathlib
import re
import shutil
import threading
from concurrent.futures import ThreadPoolExecutor

from builds import BUILD, Missing, conda_folder, once, prepare, tool
from consul_trial import free_port

from . import manual, rest
from .site import settings_of

VERSION, HEADING = "6.2.0", "Karapace"
NO_FORMATTER = "void FormatSchema(void) { __builtin_trap(); } void CheckCompatibility(void) { __builtin_trap(); }"


@once
def build():
    """Two forks have no packages either. Apache's Avro replaces one. The other formats Protobuf, which is off by default."""
    if not os.environ.get("KARAPACE_SOURCE"):
        raise Missing(f"Karapace has no package; set KARAPACE_SOURCE to a checkout of its version {VERSION}")
    source, folder = pathlib.Path(os.environ["KARAPACE_SOURCE"]), BUILD / "applications" / "karapace"
    python, packages = folder / "bin/python", folder / "lib/python3.12/site-packages"
    if not python.exists():
        prepare([conda_folder("python", "3.12") / "bin/python", "-m", "venv", folder])
    (folder / "requirements.txt").write_text(re.sub(r"(?m)^avro @.*", "avro==1.11.3", (source / "requirements/requirements.txt").read_text()))
    prepare([python, "-m", "pip", "install", "-q", "--no-deps", "--no-compile", "-r", folder / "requirements.txt"])
    prepare([tool("cc", "a C compiler"), "-shared", "-fPIC", "-xc", "-", "-o", packages / "protopacelib.so"], input=NO_FORMATTER)
    shutil.copytree(source / "src/karapace", packages / "karapace", dirs_exist_ok=True)
    (packages / "karapace/version.py").write_text(f"__version__ = version = {VERSION!r}\n")
    return [python, "-m", "karapace"]


def environment(site, port):
    plain, login = map(settings_of, manual.blocks(manual.APPLICATIONS, HEADING, "ini"))
    settings = plain | {"KARAPACE_BOOTSTRAP_URI": site.address, "KARAPACE_PORT": port, "KARAPACE_ADVERTISED_HOSTNAME": "127.0.0.1",
                        "KARAPACE_LOG_LEVEL": "WARNING", "KARAPACE_WAITING_TIME_BEFORE_ACTING_AS_MASTER_MS": 1000}
    if site.shape.guarded:
        settings |= login | {"KARAPACE_SASL_PLAIN_PASSWORD": site.settings(HEADING)["sasl.password"]}
    return [f"{name}={value}" for name, value in settings.items()]


def schema(name):
    return {"type": "record", "name": name, "fields": [{"name": "id", "type": "long"}]}


class Registrations:
    """Registers one subject after the other, until finish(). `ids` has the acknowledged ones."""

    def __init__(self, site, call):
        self.site, self.call, self.ids, self.ending = site, call, {}, threading.Event()
        self.work = ThreadPoolExecutor(1).submit(self.run)
        site.ends.callback(self.ending.set)

    def run(self):
        for name in (f"order{nth}" for nth in itertools.count()):
            self.ids[name] = self.call("POST", f"/subjects/{name}/versions", {"schema": json.dumps(schema(name))})["id"]
            if self.ending.wait(0.3):
                return

    def continues(self, when):
        present = len(self.ids)
        self.site.until(lambda: len(self.ids) > present + 1 or self.work.done() and self.work.result(), f"Karapace registers schemas {when}")

    def finish(self):
        self.ending.set()
        self.work.result()


def run(site):
    program, port = build(), free_port()
    start = functools.partial(site.start, "karapace", "env", *environment(site, port), *program)
    call = functools.partial(rest.call, site, port)
    start()
    call("POST", "/subjects/deleted/versions", {"schema": json.dumps(schema("deleted"))})
    for query in ("", "?permanent=true"):
        call("DELETE", f"/subjects/deleted{query}")
    for level in ("NONE", "FULL"):
        call("PUT", "/config", {"compatibility": level})

    registrations = Registrations(site, call)
    registrations.continues("after its start")
    site.kill("karapace")
    start()
    registrations.continues("after its kill")
    site.kill_each_node(registrations.continues)
    site.compact("_schemas")
    site.kill("karapace")
    start()
    registrations.continues("after compaction")
    registrations.finish()

    assert sorted(call("GET", "/subjects")) == sorted(registrations.ids)
    assert call("GET", "/config") == {"compatibilityLevel": "FULL"}
    for name, number in registrations.ids.items():
        assert json.loads(call("GET", f"/schemas/ids/{number}")["schema"]) == schema(name), name
