"""A transfer takes constant memory, through the command line and through the registry.

SLUICE_TEST_OBJECT_MIB sets the size. `./dev release objects` takes 10 GiB.
"""
import contextlib
import http.client
import os
import pathlib
import random
import re
import subprocess

from registries import RegistryTest, closing, expect

MIB = 1 << 20
COUNT = int(os.environ.get("SLUICE_TEST_OBJECT_MIB", "96"))
LIMIT_S = 60 + COUNT // 10
MOST_MIB = 64
NOISE = random.Random(1).randbytes(MIB - 8)


def pieces():
    return (number.to_bytes(8, "big") + NOISE for number in range(COUNT))


class LargeObject(RegistryTest):
    def assert_small(self, what, process):
        peak_mib = int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{process.pid}/status").read_text())[1]) >> 10
        if "SLUICE_TEST_OBJECT_MIB" in os.environ:
            print(f"{what} of {COUNT} MiB: at most {peak_mib} MiB of memory", flush=True)
        self.assertLess(peak_mib, MOST_MIB, what)

    def read_all(self, what, stream, process):
        for number, piece in enumerate(pieces(), 1):
            if number == COUNT:  # the process can't end before this piece is read
                self.assert_small(what, process)
            self.assertTrue(stream.read(MIB) == piece, f"piece {number} differs")
        self.assertEqual(stream.read(), b"")

    def through_the_command_line(self):
        put = self.start("object", "put", "b/x", "-", "--quiet", stdin=subprocess.PIPE)
        put.stdin.writelines(pieces())
        self.assert_small("put", put)
        self.assertEqual((put.communicate(timeout=LIMIT_S)[1], put.returncode), (b"", 0))
        get = self.start("object", "get", "b/x", "--quiet")
        self.read_all("get", get.stdout, get)
        self.assertEqual(get.wait(LIMIT_S), 0)
        return self.local("object describe b/x -o json").json()["digest"]

    def through_the_registry(self, digest):
        registry = self.registry()
        connection = self.enterContext(contextlib.closing(http.client.HTTPConnection(registry.address, timeout=LIMIT_S)))
        connection.request("PATCH", registry.begin_upload("large"), pieces())
        answer = connection.getresponse()
        self.assertEqual((answer.status, answer.read()), (202, b""))
        expect(registry.ask("PUT", closing(answer.headers["Location"], digest), b""), 201)
        connection.request("GET", f"/v2/large/blobs/{digest}")
        self.read_all("push and pull", connection.getresponse(), registry.gateway.process)

    def test_memory_does_not_grow_with_the_size(self):
        for bucket in ("b", "oci"):
            self.local(f"bucket create {bucket} --max-size {2 * COUNT}MiB")
        digest = self.through_the_command_line()
        self.local("bucket delete b --yes")
        self.through_the_registry(digest)
