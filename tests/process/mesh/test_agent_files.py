"""The agent's directory: its rights, its upkeep, and its life through restarts."""
import contextlib
import os
import pathlib
import shutil
import stat

from broker import wait_until
from cryptography.hazmat.primitives.serialization import load_pem_private_key
from mesh_agents import SLEEP, AgentTest, says
from small_disk import run


def mode(path):
    return stat.S_IMODE(path.stat().st_mode)


def callers(agent):
    return [line.rpartition("/user/")[2] for line in (agent.folder / "callers").read_text().splitlines()]


class Directory(AgentTest):
    def test_a_temporary_one_is_private_and_is_removed_even_after_a_kill(self):
        def start():
            agent = self.agent("shop", None, "--mesh files --drain 0", ["sh", "-c", 'echo "<$SLUICE_MESH_DIR>"; exec sleep 600'], TMPDIR=str(self.scratch))
            return says(agent, ">\n"), pathlib.Path(agent.log().partition("<")[2].partition(">")[0])
        (killed, abandoned), (living, used) = start(), start()
        self.assertEqual((mode(used), mode(used / "key.pem")), (0o700, 0o600))
        killed.kill()
        start()
        self.assertEqual((abandoned.exists(), used.exists()), (False, True))
        self.assertEqual((living.stop(), used.exists()), (143, False))

    def test_files_are_renamed_into_place_and_come_back(self):
        agent = self.agent("pay", "grpc", f"--port {self.free_port()}", SLEEP).await_ready()
        key, names = (agent.folder / "key.pem").read_text(), set(os.listdir(agent.folder))
        with open(agent.folder / "callers") as earlier:
            self.local("auth forget shop --call pay")
            agent.until(lambda: callers(agent) == ["boss"], "drops a caller")
            self.assertIn("/user/shop\n", earlier.read())
        shutil.rmtree(agent.folder.rename(self.scratch / "removed"), ignore_errors=True)
        agent.await_ready().until(lambda: set(os.listdir(agent.folder)) == names, "has all files again")
        self.assertEqual((agent.folder / "key.pem").read_text(), key)

    def test_a_full_disk_keeps_whole_files_and_stops_no_revocation(self):
        disk = self.scratch / "m0"
        disk.mkdir()
        if (mounted := run("mount", "-t", "tmpfs", "-o", "size=1m,mode=700", "tmpfs", disk)).returncode:
            self.skipTest(f"no small file system can be mounted: {mounted.stderr}")
        self.addCleanup(wait_until, lambda: run("umount", disk).returncode == 0, "unmounting")
        agent = self.agent("pay", "files", f"--port {self.free_port()}").await_ready()
        with contextlib.suppress(OSError):
            (disk / "filler").write_bytes(bytes(2 << 20))
        self.local("auth forget shop --call pay")
        agent.until(lambda: callers(agent) == ["boss"], "drops a caller")
        self.user("late --call pay")
        self.assertEqual(callers(says(agent, "No space left on device")), ["boss"])
        (disk / "filler").unlink()
        says(agent, "fresh again").until(lambda: callers(agent) == ["boss", "late"], "adds a caller")

    def test_a_sidecar_shares_with_its_group_and_keeps_its_key(self):
        folder = self.scratch / "m0"
        folder.mkdir()
        folder.chmod(0o2750)
        agent = self.agent("shop", "grpc", "--cache-dir '' --drain 0").await_ready()
        self.assertEqual([mode(folder / name) for name in ("key.pem", "xds.sock", "cert.pem")], [0o640, 0o660, 0o644])
        key, first = (folder / "key.pem").read_bytes(), agent.certificate()
        self.assertEqual((agent.stop(), (folder / "ready").exists()), (0, False))
        second = agent.start().await_ready().certificate()
        self.assertNotEqual(first, second)
        self.assertEqual(second.public_key().public_numbers(), load_pem_private_key(key, None).public_key().public_numbers())
        agent.stop()
        (folder / "key.pem").write_bytes(key[:40])
        self.assertNotEqual(agent.start().await_ready().certificate(), second)

    def test_a_change_sends_the_signal_for_a_reload(self):
        agent = self.agent("pay", "files", "--on-change HUP", ["sh", "-c", "trap 'echo reloads' HUP; echo waits; sleep 600 & wait; wait"])
        says(agent, "waits").until(lambda: "up" in self.states("pay").values(), "is up")
        self.local("mesh ca rotate")
        self.assertEqual((says(agent, "reloads").folder / "ca.pem").read_text().count("BEGIN"), 2)

    def test_server_and_caller_restart_while_the_broker_is_away(self):
        server, caller = self.program("pay", "https", "--drain 0").await_up(), self.agent("shop", "files", "--drain 0", SLEEP).await_ready()
        self.node.kill()
        for agent in (server, caller):
            agent.stop()
            agent.start().await_ready()
        server.until(lambda: caller.curl("pay", server.port).startswith("ok"), "answers")
        self.node.start()
        server.await_up()
