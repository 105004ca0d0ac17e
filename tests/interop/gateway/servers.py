"""Runs nginx, Envoy and Traefik with one worker each, for the tests and the benchmark. They listen on loopback, and call nobody else."""
import contextlib
import os
import pathlib
import socket
import tempfile

from broker import spawn, wait_until
from builds import conda_folder, interpreter, tool

TRAEFIK = "3.7.1"


def envoy_program():
    """The wheel's script of that name would stand between the test and the process."""
    return next(path for path in interpreter("gateway/envoy").parents[1].glob("lib/*/site-packages/envoy/**/envoy") if path.is_file())


def traefik_program():
    return conda_folder("traefik", TRAEFIK) / "bin/traefik"


def nginx_program():
    return tool("/usr/sbin/nginx", "nginx")


class Server(contextlib.ExitStack):
    """Has a `port` from the start. One of the other methods runs a program there, until the `with` ends."""

    def __init__(self, scratch, cpus=None):
        super().__init__()
        self.folder, self.cpus = pathlib.Path(tempfile.mkdtemp(dir=scratch)), cpus
        holder = self.enter_context(socket.socket())  # it keeps the kernel from giving the port to others
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        self.port = holder.getsockname()[1]

    def write(self, name, text):
        (self.folder / name).write_text(text)
        return self.folder / name

    def log(self):
        return (self.folder / "log").read_text(errors="replace")[-3000:]

    def listens(self):
        assert self.process.poll() is None, f"{self.process.args} has ended: {self.log()}"
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def run(self, *command, has_workers=False):
        """Workers would outlive a SIGKILL of their parent."""
        with open(self.folder / "log", "wb") as log:
            self.process = self.enter_context(spawn(["setpriv", "--pdeathsig", "TERM", *map(str, command)], log, self.cpus))
        self.callback(self.process.terminate if has_workers else self.process.kill)
        wait_until(self.listens, f"{command} listens", 60)
        return self

    def nginx(self, *config):
        return self.run(*self.nginx_command(*config), has_workers=True)

    def nginx_command(self, http, main="", connections=1024):
        """`http` is the content of the block of that name."""
        folders = "".join(f"{kind}_temp_path {kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        path = self.write("nginx.conf", f"""{main} daemon off; pid pid; worker_processes 1; {'user root;' if os.getuid() == 0 else ''}
            events {{ worker_connections {connections}; }}
            http {{ access_log off; {folders}\n{http}\n}}""")
        return [nginx_program(), "-p", self.folder, "-c", path, "-e", "stderr"]

    def envoy(self, yaml):
        return self.run(envoy_program(), "-c", self.write("envoy.yaml", yaml), "--concurrency", 1, "--disable-hot-restart", "-l", "error")

    def traefik(self, yaml, *flags):
        """It reads `yaml` only after it has begun to listen."""
        return self.run("env", "GOMAXPROCS=1", "GOGC=400", traefik_program(), "--global.checkNewVersion=false", "--global.sendAnonymousUsage=false",
                        f"--log.filePath={self.folder / 'log'}", f"--entryPoints.web.address=127.0.0.1:{self.port}",
                        f"--providers.file.filename={self.write('routes.yaml', yaml)}", *flags)
