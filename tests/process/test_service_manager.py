"""The messages to systemd from a service of Type=notify: that it is ready, and that it stops."""
import os
import socket
import unittest.mock

from broker import START_LIMIT_S, BrokerTest, wait_until
from nodes import NodesTest


class ServiceManager(BrokerTest):
    def check(self, name):
        """`name` is the value of NOTIFY_SOCKET. A leading @ stands for the NUL byte of an abstract socket."""
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
            manager.bind("\0" + name[1:] if name.startswith("@") else name)
            manager.settimeout(START_LIMIT_S)
            with unittest.mock.patch.dict(os.environ, NOTIFY_SOCKET=name):
                broker = self.broker()
            self.assertEqual(manager.recv(100), b"READY=1")
            socket.create_connection(("127.0.0.1", broker.port)).close()
            self.assertEqual(broker.terminate()[0], 0)
            self.assertEqual(manager.recv(100), b"STOPPING=1")

    def test_a_socket_with_a_path(self):
        self.check(str(self.scratch / "notify"))

    def test_an_abstract_socket(self):
        self.check(f"@sluice-test-{os.getpid()}")

    def test_a_manager_that_is_gone_does_no_harm(self):
        with unittest.mock.patch.dict(os.environ, NOTIFY_SOCKET=str(self.scratch / "nobody")):
            broker = self.broker()
        wait_until(lambda: broker.log_lines("cannot tell the service manager READY=1"), "a line in the log")
        self.assertEqual(broker.terminate()[0], 0)


class WithoutMajority(NodesTest):
    def test_a_member_says_that_it_waits_and_lets_other_units_start(self):
        first, second = self.machine(shards=1), self.join(self.machine(shards=1))
        second.kill()
        first.kill()
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
            manager.bind(str(self.scratch / "notify"))
            manager.settimeout(START_LIMIT_S)
            with unittest.mock.patch.dict(os.environ, NOTIFY_SOCKET=manager.getsockname()):
                second.launch()
            self.assertRegex(manager.recv(100), b"^STATUS=.*waits for a majority")
            self.assertEqual(manager.recv(100), b"READY=1")
            first.start()
            self.assertEqual(manager.recv(100), b"STATUS=")
