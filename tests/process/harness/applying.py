"""Runs `sluice diff`, `apply` and `export`, also through a relay that stops at a chosen write."""
import contextlib
import os
import shlex
import socket
import struct
import threading

from cli import LIMIT_S, CliTest
from native_client import KINDS, NAMES, message_of

DIFFERS = 3
WRITES = {KINDS[name] for name in ("CREATE_TOPIC", "ALTER_TOPIC", "GROW_TOPIC", "DELETE_TOPIC", "EDIT_QUEUE", "DELETE_QUEUE", "WRITE_ROWS")}


class ApplyTest(CliTest):
    """Commands come through the admin socket, unless they name another SLUICE_BROKER."""

    BROKER = {"shards": 1}

    def environment(self, **more):
        return super().environment(**{"SLUICE_BROKER": str(self.node.data)} | more)

    def sluice(self, words, **more):
        return self.ok(*shlex.split(words), **more).out.decode().strip()

    def file(self, text, owner="shop"):
        path = self.scratch / f"{owner}.yaml"
        path.write_text(text if text.startswith("owner:") else f"owner: {owner}\n{text}")
        return str(path)

    def run_file(self, verb, text, *flags, status=0, says=(), owner="shop", **more):
        done = self.run_cli(verb, "-f", self.file(text, owner), *flags, **more)
        done.all = done.out.decode() + done.err
        self.assertEqual(done.status, status, done.all)
        for part in says:
            self.assertIn(part, done.all)
        return done

    def diff(self, text, *flags, status=DIFFERS, **more):
        return self.run_file("diff", text, *flags, status=status, **more)

    def apply(self, text, *flags, says=(), **more):
        """Applies the text, and checks that no difference is left."""
        done = self.run_file("apply", text, *flags, says=says, **more)
        self.diff(text, status=0, **more)
        return done

    def is_refused(self, text, *flags, status=1, **more):
        before = self.state()
        done = self.run_file("apply", text, *flags, status=status, **more)
        self.assertIn("nothing was changed", done.err)
        self.assertEqual(self.state(), before)
        return done

    def export(self, flags="", owner="shop", **more):
        return self.sluice(f"export --owner {owner} {flags}", **more)

    def keys(self):
        return {row["key"]: row["value"] for row in self.ok("config", "export").json()}

    def state(self):
        return self.export("--all-owners"), self.keys()


class HeldApply:
    """Starts an apply, and waits until the broker has answered its first `writes` writes and the next one has come.

    `held` is false if the command ends before that."""

    def __init__(self, test, writes, *words):
        self.writes, self.held, self.unanswered = writes, False, set()
        self.changed, self.released, self.ended = threading.Condition(), threading.Event(), False
        with socket.create_server(("127.0.0.1", 0)) as listener:
            listener.settimeout(LIMIT_S)
            self.process = test.start("apply", *words, "--timeout", "600", SLUICE_BROKER=f"127.0.0.1:{listener.getsockname()[1]}")
            self.client = test.enterContext(listener.accept()[0])
        self.broker = test.enterContext(socket.socket(socket.AF_UNIX))
        self.client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        directory = os.open(test.node.data, os.O_PATH)  # the path of a socket has at most 107 bytes
        self.broker.connect(f"/proc/self/fd/{directory}/admin.sock")
        os.close(directory)
        for way in ((self.client, self.broker, self._question), (self.broker, self.client, self._answer)):
            threading.Thread(target=self._relay, args=way, daemon=True).start()
        with self.changed:
            test.assertTrue(self.changed.wait_for(lambda: self.ended or (self.held and not self.unanswered), LIMIT_S))

    def _relay(self, source, target, look):
        with contextlib.suppress(OSError), source.makefile("rb") as stream:
            while len(prefix := stream.read(16)) == 16:
                size, header_bytes, kind, _, id_ = struct.unpack("<IIHHI", prefix)
                body = stream.read(size - 12)
                with self.changed:
                    holds = look(kind, id_, body[:header_bytes])
                    self.changed.notify_all()
                if holds:
                    self.released.wait()
                target.sendall(prefix + body)
        with self.changed:
            self.ended = True
            self.changed.notify_all()

    def _question(self, kind, id_, header):
        if kind not in WRITES or getattr(message_of(NAMES[kind]).FromString(header), "validate_only", False):
            return False
        self.writes -= 1
        self.held = self.writes < 0
        if not self.held:
            self.unanswered.add(id_)
        return self.held

    def _answer(self, _kind, id_, _header):
        self.unanswered.discard(id_)
        return False

    def finish(self):
        """Returns the exit status and the errors."""
        self.released.set()
        said = self.process.communicate(timeout=LIMIT_S)[1]
        return self.process.returncode, said.decode()

    def kill(self):
        self.process.kill()
        self.broker.shutdown(socket.SHUT_RDWR)
        self.finish()
