"""Real programs that need sessions and locks: the `consul` program, and Debian's Patroni with PostgreSQL.

Each check gets a consul_trial.Trial and its program. run_languages runs them on an open node and on a guarded one.
"""
import contextlib
import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile

from builds import conda_folder, unpacked
from cli import binary
from consul_trial import LIMIT_S, fetch, free_port
from sessions import listed, pair


def consul_program():
    return conda_folder("consul", "1.7.3") / "bin/consul"


def patroni_folder():
    modules = "consul requests six urllib3 idna certifi chardet charset-normalizer click dateutil pkg-resources psutil psycopg2 yaml"
    return unpacked("patroni", "postgresql-15", "postgresql-client-15", "libpq5", "libxslt1.1", *(f"python3-{name}" for name in modules.split()))


class Jobs:
    """Commands of a user with the keys below jobs/. A job has a file while it runs, and ends when that is deleted."""

    def __init__(self, trial, program):
        trial.token = trial.user("jobs", "--write-keys", "jobs/>")
        self.trial, self.folder = trial, trial.node.directory
        self.consul = ["env", f"CONSUL_HTTP_ADDR={trial.node.http_address}", f"CONSUL_HTTP_TOKEN={trial.token}", program]
        self.sluice = [binary(), "--broker", trial.node.data]

    @staticmethod
    def run(*command, status=0):
        done = subprocess.run(command, capture_output=True, text=True, timeout=LIMIT_S, stdin=subprocess.DEVNULL)
        assert done.returncode == status, f"{command} ended with {done.returncode}: {done.stdout}{done.stderr}"
        return done.stdout + done.stderr

    def start(self, name, *command):
        return self.trial.start(*command, "sh", "-c", 'touch "$0"; while [ -e "$0" ]; do sleep 0.1; done', self.folder / f"{name}.job")

    def await_running(self, *names):
        self.trial.until(lambda: {path.stem for path in self.folder.glob("*.job")} == set(names), f"the jobs {names} run")

    def end(self, name, process):
        (self.folder / f"{name}.job").unlink()
        assert process.wait(LIMIT_S) == 0, f"the job {name} has failed"
        process.stdout.close()
        self.trial.processes.remove(process)


def lock(trial, program):
    jobs = Jobs(trial, program)
    first = jobs.start("a", *jobs.consul, "lock", "-shell=false", "jobs/one")
    jobs.await_running("a")
    jobs.run(*jobs.sluice, "lock", "jobs/one", "--wait", "0", "--", "true", status=75)
    second = jobs.start("b", *jobs.sluice, "lock", "jobs/one", "--")
    assert "timeout" in jobs.run(*jobs.consul, "lock", "-timeout=200ms", "jobs/one", "true", status=1)
    jobs.end("a", first)
    jobs.await_running("b")
    third = jobs.start("c", *jobs.consul, "lock", "-shell=false", "jobs/one")
    assert "timeout" in jobs.run(*jobs.consul, "lock", "-timeout=200ms", "jobs/one", "true", status=1)
    jobs.end("b", second)
    jobs.await_running("c")
    jobs.end("c", third)


def semaphore(trial, program):
    jobs, running = Jobs(trial, program), {}
    for name in "abc":
        running[name] = jobs.start(name, *jobs.consul, "lock", "-n=2", "-shell=false", "jobs/two")
        jobs.await_running(*list(running)[:2])
    assert "timeout" in jobs.run(*jobs.consul, "lock", "-n=2", "-timeout=200ms", "jobs/two", "true", status=1)
    assert "semaphore" in jobs.run(*jobs.sluice, "lock", "jobs/two", "--", "true", status=1)
    for name in "abc":
        jobs.await_running(*list(running)[:2])
        jobs.end(name, running.pop(name))


def kv_and_watch(trial, program):
    jobs = Jobs(trial, program)
    kv, files = [*jobs.consul, "kv"], [jobs.folder / "key", jobs.folder / "prefix"]
    for file, what in zip(files, (("-type=key", "-key=jobs/a"), ("-type=keyprefix", "-prefix=jobs/"))):
        trial.start(*jobs.consul, "watch", *what, f"cat > {file}")
    trial.until(lambda: all(file.exists() for file in files), "the watches begin")
    jobs.run(*kv, "put", "-flags=7", "jobs/a", "one")
    (jobs.folder / "export").write_text(jobs.run(*kv, "export", "jobs/"))
    jobs.run(*kv, "delete", "-recurse", "jobs/")
    jobs.run(*kv, "import", f"@{jobs.folder}/export")
    assert jobs.run(*kv, "get", "jobs/a") == "one\n"
    holder = jobs.start("a", *jobs.consul, "lock", "-shell=false", "jobs/one")
    jobs.await_running("a")
    with trial.consul() as consul:
        (session,) = listed(consul)
    jobs.run(*kv, "put", "-acquire", f"-session={session}", "jobs/a", "two")
    assert session in jobs.run(*kv, "get", "-detailed", "jobs/a")
    trial.until(lambda: all(session in file.read_text() for file in files), "the watches show the holder")
    jobs.run(*kv, "put", "-release", f"-session={session}", "jobs/a")
    jobs.end("a", holder)


class Database:
    """One Patroni. PostgreSQL does not run as root."""

    def __init__(self, trial, folder, name):
        self.name, self.data, self.api, self.port = name, folder / name, free_port(), free_port()
        self.bin, users = folder / "usr/lib/postgresql/15/bin", {"superuser": {"username": "postgres"}, "replication": {"username": "replicator"}}
        (folder / f"{name}.yml").write_text(json.dumps({
            "scope": "shop", "name": name, "restapi": dict.fromkeys(("listen", "connect_address"), f"127.0.0.1:{self.api}"), "watchdog": {"mode": "off"},
            "consul": {"host": trial.node.http_address, "register_service": True, **({"token": trial.token} if trial.token else {})},
            "bootstrap": {"dcs": {"ttl": 20, "loop_wait": 2, "retry_timeout": 9}, "initdb": ["no-sync", "no-locale"]},
            "postgresql": {**dict.fromkeys(("listen", "connect_address"), f"127.0.0.1:{self.port}"), "data_dir": str(self.data), "bin_dir": str(self.bin),
                           "pgpass": f"{self.data}.pgpass", "authentication": users, "basebackup": {"checkpoint": "fast"},
                           "parameters": {"unix_socket_directories": str(folder), "shared_buffers": "16MB", "jit": "off"}}}))
        self.env = ["env", "-C", folder, f"HOME={folder}", f"PYTHONPATH={folder}/usr/lib/python3/dist-packages",
                    f"LD_LIBRARY_PATH={next(folder.glob('usr/lib/*-linux-gnu'))}"]
        unprivileged = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", "--pdeathsig=TERM"] if os.getuid() == 0 else []
        self.process = trial.start(*unprivileged, *self.env, "/usr/bin/python3", "-B", "-m", "patroni", folder / f"{name}.yml")

    def sql(self, text):
        return subprocess.run([*self.env, self.bin / "psql", "-h", "127.0.0.1", "-p", str(self.port), "-U", "postgres", "-Atc", text],
                              capture_output=True, text=True, timeout=LIMIT_S).stdout.strip()

    def kill(self):
        if self.process.poll() == -signal.SIGKILL:
            return
        self.process.kill()
        self.process.wait()
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            os.kill(abs(int((self.data / "postmaster.pid").read_text().split()[0])), signal.SIGQUIT)


def patroni(trial, packages):
    trial.token = trial.user("patroni", "--write-keys", "service/shop/>", "--serve", "shop")
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as name, contextlib.ExitStack() as ends:
        folder = pathlib.Path(name)
        shutil.copytree(packages / "usr", folder / "usr", symlinks=True, ignore=shutil.ignore_patterns("bitcode", "locale"))
        if os.getuid() == 0:
            shutil.chown(folder, "nobody")
        both = [Database(trial, folder, name) for name in ("first", "second")]
        for database in both:
            ends.callback(database.kill)
        trial.until(lambda: all(any(fetch(one.api, role) for one in both) for role in ("/primary", "/replica")), "a leader and a replica")
        leader, replica = both if fetch(both[0].api, "/primary") else both[::-1]
        leader.sql("create table orders as select 17 as id")
        trial.until(lambda: replica.sql("select id from orders") == "17", "the replica has the row")

        def holder():
            with trial.consul() as consul:
                return pair(consul, "service/shop/leader")["Session"]

        def primaries():
            with trial.consul() as consul:
                return consul.passing("shop", "&tag=primary")
        before = holder()
        trial.restart_broker()
        trial.until(lambda: primaries() == [f"shop/{leader.name}"], "the leader is registered")
        assert holder() == before, "the leader has lost its lock with the broker's restart"
        leader.kill()
        trial.until(lambda: replica.sql("insert into orders values (18)") == "INSERT 0 1", "the replica takes over")
        assert holder() != before and replica.sql("select sum(id) from orders") == "35"
        trial.until(lambda: primaries() == [f"shop/{replica.name}"], "the new leader is registered")


CHECKS = [("consul lock", lock, consul_program), ("consul lock -n", semaphore, consul_program), ("consul kv and watch", kv_and_watch, consul_program),
          ("Patroni with PostgreSQL", patroni, patroni_folder)]
