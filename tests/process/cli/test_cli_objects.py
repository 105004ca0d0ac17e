"""`sluice bucket` and `sluice object` against real brokers."""
import contextlib
import hashlib
import json
import os
import random
import signal
import subprocess

from broker import wait_until
from cli import LIMIT_S, CliTest, OnTerminal
from kafka_shapes import KafkaClient

USAGE, MISSING, CONFLICT, UNAUTHORIZED, INTERRUPTED = 2, 3, 4, 78, 130
MIB = 1 << 20
SCAN = random.Random(1).randbytes(MIB + 17)


class ObjectsTest(CliTest):
    BROKER = {"shards": 1}

    def setUp(self):
        super().setUp()
        self.files = self.scratch / "files"
        self.files.mkdir()
        self.ok("bucket", "create", "b")

    def put(self, name, content, *flags, **more):
        return self.ok("object", "put", name, "-", *flags, "-o", "json", given=content, **more).json()

    def get(self, name, *flags, **more):
        return self.ok("object", "get", name, *flags, **more).out

    def names(self, prefix="b", **more):
        return self.ok("object", "list", prefix, "-o", "name", **more).lines()

    def usage(self):
        return self.ok("bucket", "describe", "b", "-o", "json").json()

    def half_a_put(self, name, *flags):
        put = self.start("object", "put", name, "-", *flags, stdin=subprocess.PIPE)
        put.stdin.write(SCAN)
        put.stdin.flush()
        return put


class Transfers(ObjectsTest):
    def test_sizes_around_a_chunk_and_ranges(self):
        for size in (0, 1, MIB // 2, len(SCAN)):
            stored = self.put("b/ä x/y", SCAN[:size])
            self.assertEqual((stored["size"], stored["digest"]), (size, "sha256:" + hashlib.sha256(SCAN[:size]).hexdigest()))
            self.assertEqual(self.get("b/ä x/y"), SCAN[:size])
        self.assertEqual(self.ok("object", "list", "b", "-o", "json").json(), [stored])
        self.assertEqual(self.ok("object", "describe", "b/ä x/y", "-o", "json").json(), stored)
        for start, length in ((MIB // 2 - 1, 2), (MIB, MIB), (len(SCAN), 1), (5, 0)):
            self.assertEqual(self.get("b/ä x/y", "--from", str(start), "--length", str(length)), SCAN[start:start + length])
        self.refused("object", "get", "b/ä x/y", "--from", "2MiB", says=["object describe"])

    def test_files_keep_their_links_and_permissions(self):
        secret, link = self.files / "secret", self.files / "link"
        secret.touch(0o640)
        link.symlink_to(secret)
        self.put("b/../../up", SCAN)
        for target in (link, self.files, "/dev/stdout"):
            self.get("b/../../up", str(target))
        self.assertEqual({path.name: path.read_bytes() for path in self.files.iterdir()}, dict.fromkeys(("secret", "link", "up"), SCAN))
        self.assertEqual((link.is_symlink(), secret.stat().st_mode & 0o777), (True, 0o640))
        self.ok("object", "put", "b/keys/", str(secret))
        self.assertEqual(self.names("b/k"), ["b/keys/secret"])
        self.refused("object", "get", "b/keys/secret", str(self.files / "no/such"), says=["cannot write to"])

    def test_a_damaged_object_leaves_the_earlier_file(self):
        digest = self.put("b/x", SCAN)["digest"][len("sha256:"):]
        row = self.ok("kv", "get", "objects.b.index", "object/x", "-o", "raw").out
        self.ok("kv", "put", "objects.b.index", "object/x", row.decode().replace(digest, digest[::-1]))
        (self.files / "old").write_bytes(b"old")
        for name in ("old", "new"):
            self.refused("object", "get", "b/x", str(self.files / name), says=["digest"])
        self.assertEqual([path.read_bytes() for path in self.files.iterdir()], [b"old"])

    def test_a_get_ends_with_its_reader_and_after_ctrl_c(self):
        self.put("b/x", SCAN)
        left, stopped = (self.start("object", "get", "b/x", "--quiet") for _ in range(2))
        self.assertEqual((left.stdout.read(3), stopped.stdout.read(3)), (SCAN[:3], SCAN[:3]))
        left.stdout.close()
        stopped.send_signal(signal.SIGINT)
        self.assertEqual((left.wait(LIMIT_S), left.stderr.read(), stopped.wait(LIMIT_S)), (0, b"", INTERRUPTED))

    def test_ctrl_c_stores_nothing_although_it_ends_the_pipe(self):
        self.put("b/x", b"old")
        put = self.half_a_put("b/x")
        put.send_signal(signal.SIGINT)
        put.stdin.close()
        self.assertEqual((put.wait(LIMIT_S), self.get("b/x"), self.usage()["uploads"]), (INTERRUPTED, b"old", 0))

    def test_transfers_outlast_a_crash_of_the_broker(self):
        self.put("b/x", SCAN * 8)
        get, put, impatient = self.start("object", "get", "b/x"), self.half_a_put("b/y"), self.half_a_put("b/z", "--timeout", "3")
        first = get.stdout.read(1)
        self.node.keep_ports()
        self.node.kill()
        impatient.send_signal(signal.SIGINT)
        self.assertIn(b"--idle", impatient.communicate(timeout=LIMIT_S)[1])
        self.node.start()
        put.communicate(SCAN, timeout=LIMIT_S)
        self.assertTrue((first + get.stdout.read(), self.get("b/y")) == (SCAN * 8, SCAN * 2))

    def test_a_file_that_changes_is_refused(self):
        path = self.files / "log"
        path.write_bytes(SCAN)
        self.node.process.send_signal(signal.SIGSTOP)
        put = self.start("object", "put", "b/x", str(path))
        wait_until(lambda: len(os.listdir(f"/proc/{put.pid}/task")) > 1, "the put has opened the file, and connects")
        path.write_bytes(b"rotated")
        self.node.process.send_signal(signal.SIGCONT)
        self.assertIn(b"has changed", put.communicate(timeout=LIMIT_S)[1])
        self.assertEqual((put.returncode, self.names()), (1, []))

    def test_a_terminal_gets_progress_and_no_control_characters(self):
        os.mkfifo(self.files / "pipe")
        put = OnTerminal(self, "object", "put", "b/x", str(self.files / "pipe"))
        with open(self.files / "pipe", "wb", buffering=0) as pipe:
            pipe.write(b"\x1b[2J" * (MIB // 4))
            put.expect(r"\r\x1b\[K1.0 MiB .*B/s")
        self.assertEqual(put.end(), 0)
        get = OnTerminal(self, "object", "get", "b/x", "--length", "4")
        self.assertEqual((get.end(), get.screen), (0, r"\x1b[2J"))

    def test_a_log_gets_whole_lines_of_progress(self):
        self.assertRegex(self.half_a_put("b/y").stderr.readline().decode(), r"^sluice: b/y: [^\r]*B/s\n$")


class Names(ObjectsTest):
    def test_conditions(self):
        slow = self.half_a_put("b/x", "--if-absent")
        first = str(self.put("b/x", b"1", "--if-absent")["revision"])
        slow.stdin.close()
        self.assertEqual(slow.wait(LIMIT_S), CONFLICT)
        self.put("b/x", b"2", "--if-revision", first, "--digest", hashlib.sha256(b"2").hexdigest())
        for words in (("put", "b/x", "-"), ("get", "b/x"), ("remove", "b/x")):
            self.refused("object", *words, "--if-revision", first, status=CONFLICT, says=["revision"])
        self.refused("object", "put", "b/x", "-", "--digest", "0" * 64, given=b"3", says=["nothing was stored"])
        self.assertEqual((self.get("b/x"), self.usage()["uploads"]), (b"2", 0))

    def test_a_watch_shows_the_objects_and_then_their_changes(self):
        stored = self.put("b/x1", b"1")
        text, lines = (self.start("object", "watch", "b/x", "-o", form).stdout for form in ("table", "json"))
        self.assertEqual((text.readline(), json.loads(lines.readline())), (b"stored  b/x1\n", stored | {"removed": False}))
        self.put("b/y", b"2")
        self.ok("object", "remove", "b/x1")
        self.assertEqual((text.readline(), json.loads(lines.readline())["removed"]), (b"removed b/x1\n", True))

    def test_missing_objects(self):
        self.put("b/x", b"1")
        self.refused("object", "remove", "b/a", "b/x", status=MISSING, says=["b/a"])
        for verb in ("get", "describe", "remove"):
            self.refused("object", verb, "b/x", status=MISSING, says=["object list b"])
        self.ok("object", "remove", "b/x", "--if-exists")
        self.refused("object", "remove", "b/*", status=MISSING, says=["xargs"])

    def test_mistakes_create_nothing(self):
        for words, status, says in (
                ("object put c/x -", 1, "--create"), ("object put c/x /no/such --create", 1, "cannot read"), ("object put c/x / --create", 1, "tar"),
                (f"object put c/{'n' * 513} - --create", USAGE, "512"), ("object put c/\x1b - --create", USAGE, r"\x1b"), ("object put c -", USAGE, "c/NAME"),
                ("object put scan.pdf c/x", USAGE, "comes last"), ("object get b x", USAGE, "b/NAME"), ("object get b/x -o x", USAGE, "NAME FILE"),
                ("object get b/x --from -1", USAGE, "--from"), ("object list c", 1, "bucket list"), ("object collect c", 1, "bucket list"),
                ("object put oci/x - --create", 1, "image"), ("object remove b/x oci/x", 1, "image"), ("object collect oci", 1, "image"),
                ("bucket create b", 1, "bucket set"), ("bucket create c.d", USAGE, "letters"), ("bucket create c --ttl 7", USAGE, "unit"),
                ("bucket create c --max-size 50", USAGE, "50GiB"), ("bucket create oci --ttl 1d", USAGE, "prune"), ("bucket set b", USAGE, "--ttl"),
                ("bucket set c --ttl 1d", 1, "bucket list"), ("bucket delete c", 1, "no bucket"), ("bucket delete b", 1, "with 0 objects")):
            with self.subTest(words):
                self.refused(*words.split(), status=status, says=[says])
        self.ok("bucket", "create", "c", "--dry-run")
        self.ok("bucket", "create", "b", "--if-missing", "--ttl", "1d")
        self.assertEqual(self.ok("bucket", "list", "-o", "json").json(), [{"name": "b", "used_bytes": 0, "max_bytes": 10 << 30, "ttl_ms": None}])

    def test_topics_and_buckets_protect_each_other(self):
        for words in ("delete objects.b.data", "alter objects.b.index --partitions 2", "alter objects.b.data --unset cleanup.policy",
                      "trim objects.b.data --before end --yes"):
            self.refused("topic", *words.split(), says=["a part of the bucket 'b'"])
        self.topic("objects.mine.data")
        for words in ("bucket create mine", "bucket delete mine --yes", "bucket set mine --ttl 1s", "object put mine/x - --create"):
            self.refused(*words.split(), says=["objects.mine."])
        self.assertEqual(self.ok("topic", "delete", "objects.mine.data", "--yes").err, "")
        self.ok("bucket", "delete", "b", "--yes")
        self.assertEqual(self.ok("topic", "list", "-o", "json").json(), [])


class Rights(ObjectsTest):
    def test_the_rights_of_the_manual(self):
        def user(name, *rights):
            return {"SLUICE_BROKER": self.ok("auth", "user", "add", name, *rights, "--broker", str(self.node.data)).lines()[0]}
        lister, reader = user("lister", "--consume", "objects.b.index"), user("reader", "--consume", "objects.b.>")
        writer = user("writer", "--consume", "objects.b.>", "--produce", "objects.b.>")
        self.put("b/x", b"1", **writer)
        self.assertEqual((self.names(**lister), self.get("b/x", **reader)), (["b/x"], b"1"))
        for words, who in (("object get b/x", lister), ("object put b/x -", reader), ("object remove b/x", reader),
                           ("bucket set b --ttl 1d", writer), ("bucket delete b --yes", writer)):
            self.refused(*words.split(), status=UNAUTHORIZED, **who)
        for words, who in (("bucket describe b", reader), ("object remove b/x", writer), ("object collect b --now", writer),
                           ("bucket delete b --yes", user("owner", "--own", "objects.b.>"))):
            self.ok(*words.split(), **who)


class Space(ObjectsTest):
    def disk_bytes(self):
        with contextlib.suppress(FileNotFoundError):  # a compaction has removed a file
            return sum(path.stat().st_blocks * 512 for folder in self.node.partition_directories() for path in folder.iterdir())
        return self.disk_bytes()

    def test_a_removed_object_frees_the_bucket_and_the_disk(self):
        self.ok("bucket", "set", "b", "--max-size", "24MiB")
        self.put("b/stays", SCAN)
        self.put("b/large", SCAN * 16)
        self.node.restart()  # the chunks leave the journal
        self.assertGreater(self.disk_bytes(), 17 * MIB)
        self.ok("object", "remove", "b/large")
        self.assertEqual(self.ok("object", "collect", "b", "-o", "json").json()["waiting"], 1)
        self.refused("object", "put", "b/next", "-", given=SCAN * 16, says=["garbage"])
        self.ok("object", "collect", "b", "--now")
        self.assertLess(self.usage()["used_bytes"], 3 * MIB)
        wait_until(lambda: self.disk_bytes() < 4 * MIB, "the files of the chunks are gone")
        self.put("b/next", SCAN * 16)
        self.assertEqual(self.get("b/stays"), SCAN)

    def test_expired_objects_and_killed_uploads_are_collected(self):
        self.put("b/older", b"1")
        killed = self.half_a_put("b/killed")
        killed.kill()
        self.assertIn(self.usage()["unfinished"][0]["id"], self.ok("bucket", "describe", "b").lines()[-1])
        self.ok("bucket", "set", "b", "--ttl", "1ms")
        self.put("b/brief", b"2")
        wait_until(lambda: self.names() == ["b/older"], "the object has expired")
        self.assertIn("1 unfinished upload", self.ok("object", "collect", "b").out.decode())
        self.assertEqual(self.ok("object", "collect", "b", "--idle", "0", "-o", "json").json()["abandoned_uploads"], 1)


class Protection(ObjectsTest):
    def test_kafkas_calls_cannot_change_the_policy_of_a_bucket(self):
        topic, (put, delete, append), policy_violation = 2, range(3), 44
        self.ok("topic", "create", "objects.foreign.data", "--set", "cleanup.policy=compact")
        client = KafkaClient(self.node)
        self.addCleanup(client.close)

        def alter(name, *changes, api="IncrementalAlterConfigs"):
            return client.answers(api, [(topic, name, changes)], False)[name]
        for name in ("objects.b.data", "objects.b.index"):
            for change in ((put, "delete"), (append, "delete"), (delete, None)):
                self.assertEqual(alter(name, ("cleanup.policy", *change)), policy_violation, change)
            self.assertEqual(alter(name, ("retention.ms", "1000"), api="AlterConfigs"), policy_violation)
            self.assertEqual(alter(name, ("cleanup.policy", put, "compact"), ("segment.ms", put, "600000")), 0)
        self.put("b/file", b"bytes")
        self.assertEqual(alter("objects.foreign.data", ("cleanup.policy", put, "delete")), 0)
        self.ok("topic", "alter", "objects.b.data", "--set", "cleanup.policy=delete", "--yes")
        self.assertEqual(alter("objects.b.data", ("cleanup.policy", put, "compact")), 0)
        self.assertEqual(self.get("b/file"), b"bytes")
