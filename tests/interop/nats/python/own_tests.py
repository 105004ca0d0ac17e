"""Runs nats-py's own tests against the server at 127.0.0.1:4222: own_tests.py SOURCES

The sources lack tests/utils.py, which starts servers. This program stands in for it.
"""
import asyncio
import functools
import socket
import sys
import types
import unittest

CLASSES = ("test_client.ClientTest", "test_client.ClientDrainTest", "test_client_async_await.ClientAsyncAwaitTest", "test_client_v2.HeadersTest",
           "test_micro_service.MicroServiceTest")
LEFT_OUT = {"test_publish", "test_subscribe", "test_unsubscribe",  # they read nats-server's monitoring port
            "test_connect_syntax_sugar", "test_connect_no_servers_on_connect_init", "test_protocol_mixing",  # they name other servers
            "test_drain_cancelled_errors_raised"}  # it tests only the client, with a mock
LIMIT_S = 30


class Case(unittest.TestCase):
    def setUp(self):
        self.loop = asyncio.new_event_loop()
        asyncio.set_event_loop(self.loop)
        self.addCleanup(self.loop.close)

    def tearDown(self):
        """The server stays, so the connections that a test has left must end."""
        for transport in list(self.loop._transports.values()):
            if not transport.is_closing():
                transport.get_extra_info("socket").shutdown(socket.SHUT_RDWR)


def async_test(test):
    return functools.wraps(test)(lambda self: self.loop.run_until_complete(asyncio.wait_for(test(self), LIMIT_S)))


class StandIn(types.SimpleNamespace):
    def __getattr__(self, name):
        if name.endswith("TestCase"):
            return Case
        raise AttributeError(name)


sys.path.insert(0, sys.argv[1])
sys.modules["tests.utils"] = StandIn(async_test=async_test, asyncio=asyncio, SingleServerTestCase=Case)
tests = [test for name in CLASSES for test in unittest.defaultTestLoader.loadTestsFromName(f"tests.{name}")
         if test.id().rpartition(".")[2] not in LEFT_OUT]
sys.exit(not unittest.TextTestRunner(sys.stdout).run(unittest.TestSuite(tests)).wasSuccessful())
