"""Connections that don't log in, on a real guarded broker. They keep nobody out."""
import concurrent.futures
import re
import socket

from broker import wait_until
from certificates import connect, trusting
from cli import CliTest
from test_tls import greeted, metric

PLACES = 16


class Unauthenticated(CliTest):
    BROKER = {"settings": {"kafka.max_connections": 16 * PLACES, "metrics.listen": "127.0.0.1:0"}}

    def setUp(self):
        super().setUp()
        self.owner = ("--broker", str(self.node.data / "admin.sock"))
        self.secret = re.search(r"slu_[\w-]+", str(self.ok("auth", "user", "add", "anna", "--admin", *self.owner).out))[0]
        self.ok("auth", "require", "login", "--yes", *self.owner)

    def log_in(self):
        client = greeted(connect(self.node.native_port, trusting()), credential=self.secret)
        self.addCleanup(client.close)
        return client

    def test_silent_connections_make_room_for_a_login(self):
        for port in (self.node.port, self.node.native_port) * 2 * PLACES:
            self.addCleanup(socket.create_connection(("127.0.0.1", port)).close)
        wait_until(lambda: metric(self.node, "sluice_unauthenticated_connections") >= PLACES - 1, "the places are taken")
        self.assertLessEqual(metric(self.node, "sluice_unauthenticated_connections"), PLACES + 4)  # two ports of two shards
        self.ok("auth", "status", *self.owner)
        self.log_in()
        self.assertGreater(metric(self.node, 'sluice_unauthenticated_closed_total{reason="evicted"}'), 0)

    def test_many_more_clients_than_places_all_get_in(self):
        def log_in(_):
            def attempt():
                try:
                    return self.log_in()
                except OSError:  # on a busy machine, a client may be too slow for its place
                    return None
            return wait_until(attempt, "a login")

        with concurrent.futures.ThreadPoolExecutor(100) as pool:
            list(pool.map(log_in, range(200)))
        wait_until(lambda: metric(self.node, "sluice_tls_connections") == 200, "all are connected")
        self.assertEqual(metric(self.node, "sluice_unauthenticated_connections"), 0)
