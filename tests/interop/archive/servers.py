"""MinIO and Garage on loopback, each with a bucket. A class of tests lists minio, garage or rclone in its `needs`."""
import contextlib
import http.client
import socket
import subprocess

from broker import spawn, wait_until
from builds import conda_folder
from s3_mock import BUCKET, REGION, write_credentials

KEY_ID, SECRET = "GK" + "12" * 12, "34" * 32  # Garage accepts only this form
LIMIT_S = 120


def minio():
    return conda_folder("minio-server", "2025.01.20.14.49.07") / "bin/minio"


def garage():
    return conda_folder("garage", "2.2.0") / "bin/garage"


def rclone():
    return conda_folder("rclone", "1.73.3") / "bin/rclone"


def output_of(*command):
    done = subprocess.run(command, capture_output=True, text=True, timeout=LIMIT_S)
    assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
    return done.stdout


class S3Server:
    """A context manager. `settings` are those of a broker. stop() and start() keep the port and the objects."""

    def __init__(self, folder):
        folder.mkdir(parents=True, exist_ok=True)
        with socket.create_server(("127.0.0.1", 0)) as first, socket.create_server(("127.0.0.1", 0)) as second:
            self.address, self.second_address = (f"127.0.0.1:{one.getsockname()[1]}" for one in (first, second))
        self.folder, self.endpoint, self.process = folder, f"http://{self.address}", None
        self.settings = {"archive.url": f"s3://{BUCKET}/sluice", "archive.endpoint": self.endpoint, "archive.region": REGION,
                         "archive.credentials": write_credentials(folder / "credentials", KEY_ID, SECRET)}

    def __enter__(self):
        with contextlib.ExitStack() as on_failure:
            on_failure.callback(self.stop)
            self.start()
            self.make_bucket()
            on_failure.pop_all()
        return self

    def __exit__(self, *_):
        self.stop()

    def start(self):
        with open(self.folder / "log", "ab") as log:
            self.process = spawn(["env", "-i", f"HOME={self.folder}", *self.command()], log)
        wait_until(self.is_ready, "the server of S3 answers", LIMIT_S)

    def stop(self):
        if self.process:
            self.process.kill()
            self.process.communicate()
            self.process = None

    def status_of(self, path):
        assert self.process.poll() is None, (self.folder / "log").read_text()[-2000:]
        with contextlib.suppress(OSError), contextlib.closing(http.client.HTTPConnection(self.address, timeout=LIMIT_S)) as connection:
            connection.request("GET", path)
            return connection.getresponse().status

    def rclone_command(self, *words):
        """In the words, `:s3:acme/PATH` is a place in the bucket."""
        return ["env", "-i", rclone(), "--config=", "--s3-provider=Other", f"--s3-endpoint={self.endpoint}", f"--s3-region={REGION}",
                f"--s3-access-key-id={KEY_ID}", f"--s3-secret-access-key={SECRET}", *words]


class Minio(S3Server):
    def command(self):
        return [f"MINIO_ROOT_USER={KEY_ID}", f"MINIO_ROOT_PASSWORD={SECRET}", f"MINIO_SITE_REGION={REGION}", "MINIO_UPDATE=off",
                "MINIO_BROWSER=off", "MINIO_CALLHOME_ENABLE=off", minio(), "server", "--quiet", "--address", self.address, self.folder / "data"]

    def is_ready(self):
        return self.status_of("/minio/health/cluster") == 200

    def make_bucket(self):
        output_of("curl", "-q", "-sS", "--fail-with-body", "--retry", "5", "--noproxy", "*", "-XPUT", "--aws-sigv4", f"aws:amz:{REGION}:s3",
                  "--user", f"{KEY_ID}:{SECRET}", "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", f"{self.endpoint}/{BUCKET}")


class Garage(S3Server):
    def command(self):
        (self.folder / "garage.toml").write_text(f"""
            metadata_dir = "{self.folder}/meta"
            data_dir = "{self.folder}/data"
            replication_factor = 1
            rpc_bind_addr = "{self.second_address}"
            rpc_public_addr = "{self.second_address}"
            rpc_secret = "{SECRET}"
            [s3_api]
            s3_region = "{REGION}"
            api_bind_addr = "{self.address}"
            """)
        return [garage(), "-c", self.folder / "garage.toml", "server"]

    def is_ready(self):
        return self.status_of("/") is not None

    def administer(self, line):
        return output_of(garage(), "-c", self.folder / "garage.toml", *line.split())

    def make_bucket(self):
        node = self.administer("node id -q").partition("@")[0]
        for line in (f"layout assign -z here -c 100G {node}", "layout apply --version 1", f"bucket create {BUCKET}",
                     f"key import --yes {KEY_ID} {SECRET}", f"bucket allow --read --write {BUCKET} --key {KEY_ID}"):
            self.administer(line)
