"""Faults under open pages. A page keeps its data, says since when it has no answer, and recovers by itself."""
import contextlib
import os
import re
import signal
import socket
import socketserver
import threading

import shop
from broker import wait_until
from browser import PageTest
from small_disk import SETTINGS, mount_small, run


class Tunnel(socketserver.ThreadingTCPServer):
    """Forwards another port to the broker, as `ssh -L` does. With `upgraded`, the answers name another build of the pages."""
    daemon_threads, upgraded = True, False

    def __init__(self, test):
        super().__init__(("127.0.0.1", 0), None)
        self.target = ("127.0.0.1", int(test.node.http_address.split(":")[1]))
        self.address = f"http://127.0.0.1:{self.server_address[1]}/"
        threading.Thread(target=self.serve_forever, daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def forward(self, source, sink):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                sink.sendall(re.sub(rb"Sluice-Build: .", b"Sluice-Build: z", data) if self.upgraded else data)
            sink.shutdown(socket.SHUT_RDWR)

    def finish_request(self, request, _):
        with socket.create_connection(self.target) as broker:
            threading.Thread(target=self.forward, args=(broker, request), daemon=True).start()
            self.forward(request, broker)


class Faults(PageTest):
    def test_a_broker_that_is_killed_or_hangs(self):
        self.send_lines("orders", "before")
        self.open("records?topic=orders", "before")
        self.node.kill()
        self.page.sees("has not answered since", "before")
        self.node.start()
        self.send_lines("orders", "afterwards")
        self.page.sees("afterwards", "before", without=["has not answered"])
        self.page.click("Topics")
        self.page.sees("orders 2")
        self.node.process.send_signal(signal.SIGSTOP)
        self.page.sees("has not answered since", "orders 2")
        self.node.process.send_signal(signal.SIGCONT)
        self.page.sees("orders 2", without=["has not answered"])

    def test_an_upgrade_behind_a_tunnel(self):
        tunnel = Tunnel(self)
        self.page.open(tunnel.address)
        self.page.sees("All is well", without=["newer pages"])
        tunnel.upgraded = True
        self.page.click("Reload")
        self.page.sees("All is well", without=["newer pages"])

    def test_a_full_disk(self):
        point = self.scratch / "disk"
        point.mkdir()
        if why_not := mount_small(self.scratch / "image", point):
            self.skipTest(f"no small file system can be mounted: {why_not}")
        self.addCleanup(wait_until, lambda: run("umount", str(point)).returncode == 0, "unmounting")
        self.node = self.broker(directory=point, settings=SETTINGS | {"http.listen": "127.0.0.1:0"})
        self.send_lines("orders", "kept")
        self.open("", "% used")
        space = os.statvfs(point)
        with open(point / "filler", "wb") as file:
            os.posix_fallocate(file.fileno(), 0, space.f_bavail * space.f_frsize - (12 << 20))
        self.page.sees("Problem", "Topics by size")
        self.open("records?topic=orders", "kept")
        self.open()
        (point / "filler").unlink()
        self.page.sees("% used", without=["Problem"])

    def test_a_slow_network_makes_no_queue_of_requests(self):
        self.open("nodes", "May stop")
        self.page.driver.set_network_conditions(latency=2500, throughput=20_000)
        self.addCleanup(self.page.driver.delete_network_conditions)
        self.page.run("performance.clearResourceTimings()")
        starts = wait_until(lambda: [start for start, name in self.page.requests() if "/nodes" in name][1:][1:] and self.page.requests(), "three answers")
        self.assertGreaterEqual(starts[-1][0] - starts[-2][0], 2500)
        self.page.sees("May stop")

    def test_seven_tabs_work_and_hidden_ones_ask_nothing(self):
        self.send_lines("orders", "first")
        driver, first = self.page.driver, self.page.driver.current_window_handle
        self.open("nodes", "May stop")
        self.page.run("document.addEventListener('visibilitychange', () => (window.changes ??= []).push(Date.now()))")
        driver.minimize_window()
        for _ in range(7):
            driver.switch_to.new_window("window")
            self.open("records?topic=orders", "first")
        self.send_lines("orders", "second")
        self.page.sees("second")
        wait_until(lambda: len(self.page.requests()) > 5, "two polls of the hidden page would have been due")
        for window in set(driver.window_handles) - {first}:
            driver.switch_to.window(window)
            self.page.sees("second")
            driver.close()
        driver.switch_to.window(first)
        driver.maximize_window()
        hidden, shown = wait_until(lambda: self.page.run("return window.changes?.[1] && changes"), "the page is visible again")[:2]
        self.assertEqual([name for start, name in self.page.requests() if hidden + 100 < start < shown - 100], [])
        wait_until(lambda: self.page.requests()[-1][0] > shown - 100, "it asks again")

    def test_a_plan_that_no_longer_holds_is_shown_anew(self):
        shop.stock(self)
        self.open("settings?service=orders")
        self.page.click("Change db.pool")
        wait_until(lambda: self.page.find("textarea").get_attribute("value") == "8", "the dialog has the value")
        self.page.fill("Value", "32")
        self.page.sees("db.pool: 8 -> 32")
        self.ok("config", "set", "db.pool=9", "--service", "orders", "--profile", "prod")
        self.page.click("Write")
        self.page.sees("nothing was done", "db.pool: 9 -> 32")
        self.page.click("Write")
        self.page.sees("Done")
        self.assertEqual(self.ok("config", "get", "db.pool", "--service", "orders").lines(), ["32"])


class Logins(PageTest):
    BROKER = {"settings": PageTest.BROKER["settings"] | {"auth.token_lifetime_ms": "1000"}}

    def test_an_expired_token_is_renewed_and_an_ended_login_keeps_the_page(self):
        self.send_lines("orders", "x")
        line = self.guard()
        self.page.open(Tunnel(self).address + "ui/#login=" + self.ok("console").lines()[1], "anna", "All is well")
        self.assertNotIn("login", self.page.driver.current_url)
        self.page.click("Topics")

        def tokens():
            return self.page.run("return Object.values(localStorage)")
        first = tokens()
        wait_until(lambda: tokens() != first, "the page has renewed its token", 90)
        self.page.sees("orders 1", without=["Log in"])
        self.assertEqual((len(tokens()), self.page.driver.get_cookies()), (1, []))
        other = self.add_user("bob", "--admin")
        self.ok("auth", "user", "disable", "anna", SLUICE_BROKER=other)
        self.page.sees("Your secret", "orders 1")
        self.page.log_in(line)
        self.page.sees("Error")
        self.page.log_in(other)
        self.page.sees("bob", "orders 1", without=["Your secret"])
        self.page.click("Log out")
        self.page.sees("Your secret", without=["orders 1"])
