"""Calls the S3 store through tests/storage/s3/driver.cc. `StoreContract` has the tests that each server must pass."""
import os
import pathlib
import shutil
import subprocess
import threading
import unittest
from concurrent.futures import Future

from broker import scratch_directory
from s3_mock import write_credentials

LIMIT_S = 120


class StoreError(Exception):
    """Its text is `ERRC: MESSAGE`."""


class Store:
    """The driver gets no variables but `environment`, so it never sees a developer's credentials."""

    def __init__(self, test, settings, environment=None, stall_ms=600_000):
        words = [settings.get(f"archive.{name}", "") for name in ("url", "endpoint", "region", "ca_file", "credentials")]
        self.process = subprocess.Popen([pathlib.Path(os.environ["SLUICED"]).with_name("s3_driver"), *words, str(stall_ms)],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment or {})
        test.addCleanup(lambda: test.assertEqual(self.process.wait(LIMIT_S), 0))
        test.addCleanup(self.process.stdin.close)
        self.results = [Future()]
        threading.Thread(target=self.read_results, daemon=True).start()
        self.results[0].result(LIMIT_S)

    def read_results(self):
        with self.process.stdout as output:
            for line in output:
                number, code, size = line.decode().split()
                result, content = self.results[int(number)], output.read(int(size))
                if code == "ok":
                    result.set_result(content)
                else:
                    result.set_exception(StoreError(f"{code}: {content.decode()}"))

    def begin(self, verb, name="-", content=b"", position=0, size=0):
        self.results.append(Future())
        self.process.stdin.write(f"{len(self.results) - 1} {verb} {name} {position} {size} {len(content)}\n".encode() + content)
        self.process.stdin.flush()
        return self.results[-1]

    def call(self, *arguments):
        return self.begin(*arguments).result(LIMIT_S)

    def put(self, name, content=b"content"):
        self.call("put", name, content)

    def get(self, name, position=0, size=100):
        return self.call("get", name, b"", position, size)

    def list(self, folder):
        return self.call("list", folder).decode().splitlines()

    def folders(self):
        return self.call("folders").decode().splitlines()


class StoreTest(unittest.TestCase):
    """A subclass defines start_server(), which returns an object with `settings`."""

    def setUp(self):
        self.scratch = scratch_directory()
        self.addCleanup(shutil.rmtree, self.scratch, ignore_errors=True)
        self.server = self.start_server()
        self.store = self.open()

    def open(self, **changes):
        return Store(self, self.server.settings | {f"archive.{name}": value for name, value in changes.items()})

    def fails(self, pattern, call, *arguments, **options):
        with self.assertRaisesRegex(StoreError, pattern) as caught:
            call(*arguments, **options)
        self.assertNotIn("hush", str(caught.exception))


class StoreContract:
    """A mixin for a StoreTest."""
    more_than_a_page = 1010

    def test_objects_are_written_read_and_removed(self):
        for content in (b"", b"0123456789", os.urandom(16 << 20)):
            name, end = f"a/size-{len(content)}", len(content)
            self.store.put(name, content)
            for position, size in ((0, end), (0, end + 1), (3, 4), (end // 2, end), (end, 1), (end + 5, 1), (2, 0), (2**64 - 1, 9)):
                self.assertTrue(self.store.get(name, position, size) == content[position:position + size], (name, position, size))
            for _ in range(2):
                self.store.call("remove", name)
                self.fails("^not_found", self.store.get, name)

    def test_listings_are_whole_and_in_order(self):
        self.assertEqual((self.store.list("a/"), self.store.folders()), ([], []))
        names = [f"a/{n % 3}/{n}" for n in range(self.more_than_a_page)]
        for first in range(0, len(names), 8):
            for upload in [self.store.begin("put", name, b"xy") for name in names[first:first + 8]]:
                upload.result(LIMIT_S)
        for name in ("a-b/x", "c/d/x", "top"):
            self.store.put(name)
        whole = self.open(url="s3://acme")
        whole.put("sluice-2/x")
        self.assertEqual(self.store.list("a/"), [f"{name} 2" for name in sorted(names)])
        self.assertEqual((self.store.folders(), whole.folders()), (["a", "a-b", "c"], ["sluice", "sluice-2"]))

    def test_a_wrong_setting_is_named(self):
        for changes, pattern in (({"url": "s3://missing"}, "no bucket missing.*archive.url"), ({"region": "us-west-2"}, "archive.region"),
                                 ({"credentials": write_credentials(self.scratch / "id", "OTHER")}, "archive.credentials"),
                                 ({"credentials": write_credentials(self.scratch / "secret", self.key_id, "hush")}, "archive.credentials")):
            store = self.open(**changes)
            for call in (("get", "a/x"), ("put", "a/x", bytes(4 << 20)), ("list", "a/"), ("remove", "a/x")):
                with self.subTest(changes=changes, verb=call[0]):
                    self.fails(f"^config: .*127.0.0.1.*{pattern}", store.call, *call)
