"""Debian's PostgreSQL with logical replication. It does not run as root, so it gets a copy in a folder that all can reach."""
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile

from builds import unpacked
from consul_trial import free_port

from .topics import LIMIT_S

SETTINGS = ("listen_addresses=127.0.0.1", "unix_socket_directories=", "wal_level=logical", "fsync=off", "shared_buffers=16MB", "jit=off")


class Postgres:
    def __init__(self, site):
        packages = unpacked("postgresql-15", "postgresql-client-15", "libpq5", "libxslt1.1")
        folder = pathlib.Path(site.ends.enter_context(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        shutil.copytree(packages / "usr", folder / "usr", symlinks=True, ignore=shutil.ignore_patterns("bitcode", "locale", "man", "doc"))
        there = ["env", "-C", folder, f"LD_LIBRARY_PATH={next(folder.glob('usr/lib/*-linux-gnu'))}", f"PATH={folder}/usr/lib/postgresql/15/bin:/usr/bin"]
        if os.getuid() == 0:
            shutil.chown(folder, "nobody")
            there = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", "--pdeathsig=QUIT", *there]
        self.port = str(free_port())
        site.run(*there, "initdb", "--no-sync", "--no-locale", "--encoding=UTF8", "--username=postgres", "data")
        self.server = site.start("postgres", *there, "postgres", "-D", "data", "-p", self.port, *(f"--{setting}" for setting in SETTINGS))
        site.ends.callback(self.stop)
        login = ["-q", "-h", "127.0.0.1", "-p", self.port, "-U", "postgres"]
        site.until(lambda: subprocess.run([*there, "pg_isready", *login]).returncode == 0, "PostgreSQL serves")
        self.session = site.start("psql", *there, "psql", "-X", "--set=ON_ERROR_STOP=1", *login)

    def send(self, statements):
        self.session.stdin.write(f"{statements}\n".encode())

    def stop(self):
        """SIGKILL would leave its shared memory behind."""
        self.server.send_signal(signal.SIGQUIT)
        self.server.wait(LIMIT_S)
