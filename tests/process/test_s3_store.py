"""The S3 store against a mock on loopback. tests/interop/archive runs its contract against real servers."""
import socket

import s3_mock
from broker import wait_until
from certificates import make_pair
from forward_proxy import ForwardProxy
from s3_driver import LIMIT_S, Store, StoreContract, StoreTest


class MockTest(StoreTest):
    def start_server(self):
        return s3_mock.S3Mock(self, self.scratch)


class Contract(StoreContract, MockTest):
    key_id, more_than_a_page = s3_mock.KEY_ID, 20

    def setUp(self):
        super().setUp()
        self.server.page_size = 2

    def test_a_range_may_have_the_status_200_or_be_ignored(self):
        self.store.put("x", b"0123456789")
        self.server.range_status = 200
        for self.server.ignores_ranges in (False, True):
            self.assertEqual([self.store.get("x", position, 3) for position in (0, 4, 8, 12)], [b"012", b"456", b"89", b""])

    def test_opening_asks_nothing_and_connections_are_kept(self):
        self.assertEqual(self.server.seen, [])
        for _ in range(10):
            self.store.put("x")
        self.assertLess(len(self.server.peers), 5)


class Faults(MockTest):
    def test_passing_faults_are_repeated(self):
        for n, fault in enumerate(("reset", "reset", "damage", (500, "InternalError"), (503, "SlowDown"), (400, "RequestTimeout"))):
            self.server.faults = [fault] * 3
            self.store.put(str(n))
            self.assertEqual(self.server.objects[f"sluice/{n}"], b"content", fault)
        self.server.faults = [b"HTTP/1.1 206 \r\nContent-Range: bytes %s/7\r\nContent-Length: %d\r\n\r\nxxx" % wrong
                              for wrong in ((b"0-6", 7), (b"0-2", 3), (b"4-6", 3))]
        self.assertEqual(self.store.get("0"), b"content")

    def test_lasting_faults_say_what_to_do(self):
        for self.server.fault, pattern in (
                ((503, "SlowDown"), "^busy"), ("reset", "^io_error.*archive.endpoint"), ((507, "Full"), "^no_space"),
                ((403, "RequestTimeTooSkewed"), "^config.*NTP"), ((403, "AccessDenied"), "^config.*allow s3:PutObject"),
                ((400, "ExpiredToken"), "^config.*archive.credentials have expired"), ((404, ""), "^config.*archive.endpoint"),
                (b"HTTP/1.1 301 \r\nx-amz-bucket-region: far-1\r\n\r\n", "^config.*Set archive.region to far-1"),
                (b"HTTP/1.1 200 \r\n\r\n<html/>", "^config.*ETag"), (b"HTTP/1.1 200 \r\n\r\n" + bytes(9 << 20), "^too_large")):
            self.fails(pattern, self.store.put, "x")

    def test_a_listing_that_never_ends(self):
        page = s3_mock.elements(ListBucketResult=s3_mock.elements(IsTruncated="true", NextContinuationToken="same"))
        self.server.fault = b"HTTP/1.1 200 \r\n\r\n" + page.encode()
        self.fails("no valid listing", self.store.list, "a/")

    def test_a_closed_port(self):
        with socket.socket() as unused:
            unused.bind(("127.0.0.1", 0))
            self.fails("^io_error.*refused.*archive.endpoint", self.open(endpoint=f"http://127.0.0.1:{unused.getsockname()[1]}").folders)

    def test_a_stall_ends_a_large_upload(self):
        self.server.fault = "hang"
        self.fails("^timed_out.*archive.endpoint", Store(self, self.server.settings, stall_ms=100).put, "x", bytes(8 << 20))

    def test_closing_ends_present_and_later_calls(self):
        self.server.fault = "hang"
        waiting = self.store.begin("folders")
        wait_until(lambda: self.server.seen, "the request arrives")
        self.store.call("close")
        self.fails("^shutting_down", waiting.result, LIMIT_S)
        self.fails("^shutting_down", self.store.folders)

    def test_certificates_and_a_proxy(self):
        self.server, proxy = s3_mock.S3Mock(self, self.scratch, make_pair(self.scratch, "s3", "IP:127.0.0.1")), ForwardProxy(self)
        Store(self, self.server.settings, {"HTTPS_PROXY": proxy.url}).put("x")
        self.assertEqual((self.open().get("x"), len(proxy.seen)), (b"content", 1))
        self.fails("^config.*self.signed.*archive.ca_file", self.open(ca_file="").folders)
        self.fails("^config.*mismatch", self.open(endpoint=f"https://localhost:{self.server.port}").folders)
        self.fails("^config: archive.ca_file", self.open, ca_file=str(self.scratch / "missing"))
        proxy.status = 403
        self.fails("^config.*HTTPS_PROXY", Store(self, self.server.settings, {"HTTPS_PROXY": proxy.url}).folders)


class Credentials(MockTest):
    def test_they_expire_twice_during_a_series_of_uploads(self):
        for source in s3_mock.TEMPORARY_SOURCES:
            store, before = Store(self, *self.server.source(source)), len(self.server.issued)
            for turn in range(3):
                for upload in [store.begin("put", f"{source}/{turn}-{n}", b"x") for n in range(4)]:
                    upload.result(LIMIT_S)
                self.server.expire()
                self.server.rotate_token()
            self.assertEqual(len(self.server.issued) - before, 3, source)
        self.assertEqual(len(self.server.objects), 36)

    def test_a_refused_token_names_its_source(self):
        self.server.token_file.write_text("hush")
        for source, pattern in (("web_identity", "InvalidIdentityToken.*AWS_ROLE_ARN"), ("container", "401.*AWS_CONTAINER_AUTH")):
            self.fails(f"^config.*{pattern}", Store(self, *self.server.source(source)).folders)

    def test_a_file_wins_over_the_environment_and_may_change(self):
        settings, environment = self.server.source("environment")
        Store(self, settings, environment).put("x")
        path = self.scratch / "profiles"
        path.write_text("[work]\naws_access_key_id=OLD\naws_secret_access_key=hush")
        store = Store(self, settings | {"archive.credentials": str(path)}, environment | {"AWS_PROFILE": "work"})
        self.fails("^config.*archive.credentials", store.folders)
        self.server.keys["NEW"] = "hush"
        path.write_text(path.read_text().replace("OLD", "NEW"))
        store.put("y")

    def test_missing_ones_are_refused_without_a_request(self):
        settings, environment = self.server.source("instance")
        self.fails("^config.*needs credentials", Store, self, settings | {"archive.credentials": ""}, environment)
        self.fails("^config.*archive.credentials can't be read", self.open, credentials="id:hush")
        self.assertEqual(self.server.seen, [])
