"""/livez and /readyz during a slow start, while the loop of a shard is stopped, and during shutdown.

A shard is stopped as a debugger stops a thread. A start is delayed by a FIFO in place of a file that the broker reads.
"""
import ctypes
import os
import pathlib
import re
import urllib.error
import urllib.request

from broker import BrokerTest, wait_until, _libc

PTRACE_DETACH, PTRACE_SEIZE, PTRACE_INTERRUPT = 17, 0x4206, 0x4207
WAIT_FOR_THREADS = 0x40000000


def ptrace(request, thread):
    _libc.ptrace.argtypes = [ctypes.c_long, ctypes.c_long, ctypes.c_void_p, ctypes.c_void_p]
    _libc.ptrace.restype = ctypes.c_long
    if _libc.ptrace(request, thread, None, None) != 0:
        raise OSError(ctypes.get_errno(), "ptrace")


def ask(address, path):
    """Returns (status, text)."""
    try:
        with urllib.request.urlopen(f"http://{address}{path}", timeout=20) as reply:
            return reply.status, reply.read().decode()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read().decode()


def thread_name(thread):
    """None: the thread has ended."""
    try:
        return pathlib.Path(f"/proc/{thread}/comm").read_text().strip()
    except OSError:
        return None


class Probes(BrokerTest):
    def start_broker(self):
        return self.broker("--metrics-listen", "127.0.0.1:0")

    def stop_thread(self, node, name):
        """Stops a thread. Returns a function that resumes it."""
        tasks = pathlib.Path(f"/proc/{node.process.pid}/task")
        # The threads that a shard started have the same name and higher ids.
        thread = next(task for task in sorted(int(one.name) for one in tasks.iterdir()) if thread_name(task) == name)
        try:
            ptrace(PTRACE_SEIZE, thread)
        except OSError:
            self.skipTest("a thread may not be traced here")
        ptrace(PTRACE_INTERRUPT, thread)
        os.waitpid(thread, WAIT_FOR_THREADS)
        return lambda: ptrace(PTRACE_DETACH, thread)

    def test_a_broker_that_serves(self):
        node = self.start_broker()
        self.assertEqual(ask(node.metrics_address, "/livez"), (200, "live\n"))
        self.assertEqual(ask(node.metrics_address, "/readyz"), (200, "ready\n"))
        shards = "".join(f"shard {n}: its loop turns and its groups are led\n" for n in range(2))
        self.assertEqual(ask(node.metrics_address, "/readyz?verbose"), (200, "ready\n" + shards))
        self.assertEqual(ask(node.metrics_address, "/healthz")[0], 404)

    def test_a_start_that_takes_long_is_live_and_not_ready(self):
        node = self.start_broker()
        node.terminate()
        file = node.data / "shard-0" / "journal.id"  # the broker reads this file after the replay of the journal
        kept = file.read_bytes()
        file.unlink()
        os.mkfifo(file)
        os.unlink(node.log_path)
        node.launch()
        line = wait_until(lambda: node.log_lines("/livez"), "the broker says where it answers probes")[0]
        address = re.search(r"http://(\S+)", line)[1]
        self.assertEqual(ask(address, "/livez"), (200, "live: the broker starts\n"))
        self.assertEqual(ask(address, "/readyz"), (503, "not ready: the broker starts, and reads its data\n"))
        self.assertEqual(ask(address, "/metrics")[0], 503)
        writer = wait_until(lambda: self.open_fifo(file), "the broker reads the file")
        file.unlink()
        file.write_bytes(kept)
        os.close(writer)
        self.assertNotEqual(node.end_status(), 0, "what it read was no id of a journal")
        node.start()
        self.assertEqual(ask(node.metrics_address, "/readyz"), (200, "ready\n"))

    @staticmethod
    def open_fifo(path):
        try:
            return os.open(path, os.O_WRONLY | os.O_NONBLOCK)
        except OSError:  # the broker does not read it yet
            return None

    def test_a_shard_that_is_stuck(self):
        node = self.start_broker()
        resume = self.stop_thread(node, "shard-1")
        self.assertEqual(ask(node.metrics_address, "/livez"), (200, "live\n"), "it may only be late")
        status, text = wait_until(lambda: (told := ask(node.metrics_address, "/livez"))[0] == 503 and told, "/livez fails")
        self.assertRegex(text, r"^not live: the loop of shard 1 has not turned for \d+ s\n$")
        self.assertEqual(ask(node.metrics_address, "/readyz")[0], 503)
        resume()
        wait_until(lambda: ask(node.metrics_address, "/livez")[0] == 200, "/livez is well again")

    def test_a_platform_that_is_stuck(self):
        node = self.start_broker()
        resume = self.stop_thread(node, "platform")
        try:
            text = wait_until(lambda: (told := ask(node.metrics_address, "/livez"))[0] == 503 and told[1], "/livez fails")
        finally:
            resume()
        self.assertIn("HTTP and DNS", text)
        wait_until(lambda: ask(node.metrics_address, "/livez")[0] == 200, "/livez is well again")

    def test_an_end_that_takes_long_is_live_and_not_ready(self):
        node = self.start_broker()
        resume = self.stop_thread(node, "shard-1")
        node.process.terminate()
        wait_until(lambda: ask(node.metrics_address, "/readyz") == (503, "not ready: the broker ends\n"), "/readyz fails")
        self.assertEqual(ask(node.metrics_address, "/livez"), (200, "live: the broker ends\n"))
        resume()
        self.assertEqual(node.end_status(limit_s=30), 0)
