"""Huge and malformed export requests cost the gateway little, and a broker in trouble makes exporters try again."""
import gzip
import itertools
import json
import pathlib
import re
import shutil
import signal
import sys
import zlib
from concurrent.futures import ThreadPoolExecutor

import grpc
import zstandard

import otlp
from broker import wait_until
from gateways import SANITIZED, GatewayTest
from nodes import NodesTest

MIB = 1 << 20
LINES = otlp.logs("shop", [otlp.line("paid")])


def field(number, content):
    size, head = len(content), [number << 3 | 2]
    while size > 127:
        head.append(size & 127 | 128)
        size >>= 7
    return bytes([*head, size]) + content


def request(items, resource_bytes=0):
    return field(1, field(1, field(1, field(1, b"k" * resource_bytes))) + field(2, items))


def many_traces(count):
    return b"".join(field(2, field(1, b"%016d" % nth) + field(2, b"12345678")) for nth in range(count))


class OtlpBounds(GatewayTest):
    def assert_peak_below(self, most_mib):
        if not SANITIZED:
            self.assertLess(self.peak_mib(), most_mib)

    def peak_mib(self):
        return int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{self.gateways[-1].process.pid}/status").read_text())[1]) >> 10

    def grpc_code(self, receiver, body, **more):
        with self.assertRaises(grpc.RpcError) as raised:
            receiver.call("logs", body, **more)
        return raised.exception.code()

    def assert_retry(self, answer):
        self.assertEqual((answer.status, answer.headers["Retry-After"]), (503, "1"), answer.body)

    def test_many_of_the_largest_requests_stay_within_the_stated_memory(self):
        receiver, text, lines = otlp.start(self), "x" * 4_000, 16_600
        receiver.export(otlp.logs(None, [otlp.line("the topic exists")]))
        binary = request(field(2, field(5, field(1, text.encode()))) * lines)
        binary += field(15, bytes(64 * MIB - len(binary) - 4))
        written = json.dumps({"resourceLogs": [{"scopeLogs": [{"logRecords": [{"body": {"stringValue": text}}] * lines}]}]}).encode().ljust(64 * MIB)
        self.assertEqual((len(binary), len(written)), (64 * MIB, 64 * MIB))
        packed_binary, packed_json = gzip.compress(binary, 1), gzip.compress(written, 1)

        def post(*arguments, **more):
            answer = receiver.post("logs", *arguments, **more)
            if answer.status != 200:
                self.assert_retry(answer)
            return answer.status == 200

        def call(packing):
            try:
                return receiver.call("logs", binary, compression=packing) == b""
            except grpc.RpcError as error:
                self.assertEqual(error.code(), grpc.StatusCode.UNAVAILABLE)
                return False
        ways = {lambda: post(packed_binary, Content_Encoding="gzip"): 12, lambda: post(packed_json, "json", Content_Encoding="gzip"): 8,
                lambda: post(binary): 4, lambda: post(written, "json"): 4,
                lambda: call(grpc.Compression.Gzip): 2, lambda: call(grpc.Compression.NoCompression): 2}
        # A stalled broker is the worst case, because no request gives its memory back.
        self.node.process.send_signal(signal.SIGSTOP)
        try:
            with ThreadPoolExecutor(32) as pool:
                sent = [pool.submit(way) for nth in range(12) for way, count in ways.items() if nth < count]
                self.assertEqual([one.result() for one in sent], [False] * 32)
        finally:
            self.node.process.send_signal(signal.SIGCONT)
        self.assertGreater(receiver.gateway.metric('otlp_refusals_total{signal="logs",reason="overloaded"}'), 0)
        for way in ways:
            wait_until(way, "the retry is stored")
        self.assertGreaterEqual(receiver.gateway.metric('otlp_stored_total{signal="logs"}'), len(ways) * lines)
        self.assertEqual(receiver.post("logs", packed_json + gzip.compress(b" "), "json", Content_Encoding="gzip").status, 413)
        print(f"the gateway's peak beside 32 requests of 64 MiB: {self.peak_mib()} MiB", file=sys.stderr)
        self.assert_peak_below(640)

    def test_the_usual_batches_of_a_collector_are_stored_in_their_order(self):
        receiver, texts = otlp.start(self, "--otlp-max-request", "16MiB"), [f"{nth:0600}" for nth in range(8_192)]
        lines = request(b"".join(field(2, field(5, field(1, text.encode()))) for text in texts))
        for name, body in {"logs": lines, "traces": request(many_traces(8_192), 600)}.items():
            answer = receiver.post(name, gzip.compress(body, 1), Content_Encoding="gzip")
            self.assertEqual((answer.status, answer.body, receiver.gateway.metric(f'otlp_stored_total{{signal="{name}"}}')), (200, b"", 8_192))
        self.assertTrue([line.split()[-1] for line in self.local("logs --all").lines()] == texts)

    def test_four_mib_pass_and_no_byte_more(self):
        receiver = otlp.start(self, "--otlp-max-request", "4MiB")
        largest, larger = (field(15, bytes(4 * MIB - 5 + more)) for more in (0, 1))
        for name, pack in {"identity": lambda body: iter([body]), "gzip": gzip.compress, "deflate": zlib.compress, "zstd": zstandard.compress}.items():
            self.assertEqual([receiver.post("logs", pack(one), Content_Encoding=name).status for one in (largest, larger)], [200, 413], name)
        self.assertEqual(receiver.post("logs", None, Content_Length=str(len(larger))).status, 413)
        dense = json.dumps(otlp.traces("shop", [otlp.span(1, 1, attributes=dict.fromkeys("abcdefghij", 1))] * 7_200), separators=",:")
        self.assertEqual((len(dense) > 4_000_000, receiver.post_patiently("traces", dense, "json").json()), (True, {}))
        for packing in (grpc.Compression.NoCompression, grpc.Compression.Gzip):
            self.assertEqual(receiver.call("logs", largest, compression=packing), b"")
            self.assertEqual(self.grpc_code(receiver, larger * 2, compression=packing), grpc.StatusCode.RESOURCE_EXHAUSTED)

    def test_a_request_that_would_expand_takes_little_memory(self):
        receiver = otlp.start(self, "--otlp-max-request", "4MiB")
        before = self.peak_mib()
        empty_spans = receiver.post("traces", request(field(2, b"") * 2_000_000))
        self.assertEqual(otlp.from_protobuf("traces", empty_spans.body, "Response")["partialSuccess"]["rejectedSpans"], "2000000")
        deep = b""
        for _ in range(5_000):
            deep = field(5, field(1, deep))
        for status, words, answer in ((413, b"4 MiB", receiver.post("logs", gzip.compress(bytes(MIB)) * 2_000, Content_Encoding="gzip")),
                                      (413, b"64 MiB", receiver.post("traces", request(many_traces(20_000), 400_000))),
                                      (413, b"64 MiB", receiver.post("logs", field(1, field(2, field(2, b""))) * 600_000)),
                                      (413, b"for JSON", receiver.post("logs", json.dumps(LINES).replace('"logRecords": [', '"logRecords": [' + "1," * MIB), "json")),
                                      (400, b"96 levels", receiver.post("logs", request(field(2, field(5, deep))))),
                                      (400, b"96 levels", receiver.post("logs", b'{"resourceLogs":' + b"[" * 4_000_000, "json"))):
            self.assertEqual((answer.status, words in answer.body), (status, True), answer.body)
        self.assert_peak_below(before + 100)
        self.assertEqual(receiver.export(LINES), {})

    def test_bodies_under_way_have_a_limit_and_a_sender_that_leaves_makes_room(self):
        receiver = otlp.start(self)
        front = receiver.gateway
        held = []
        for _ in range(32):
            held.append(front.send("POST", "/v1/logs", bytes(4 * MIB - 1), port=receiver.port, Content_Type="application/json", Content_Length=str(4 * MIB)))
        wait_until(lambda: front.metric('otlp_bytes_total{signal="logs"}') == 32 * (4 * MIB - 1), "the gateway holds the bodies")
        self.assert_retry(receiver.post("logs", b"{}", "json"))
        held[0].close()
        self.assertEqual(receiver.export(LINES), {})

    def test_a_stalled_broker_gives_503_and_its_records_count_as_memory(self):
        receiver = otlp.start(self)
        for one in (LINES, otlp.traces("shop", [otlp.span(1, 1)])):
            receiver.export(one)
        before, large = self.peak_mib(), request(many_traces(100), 400_000)
        self.node.process.send_signal(signal.SIGSTOP)
        try:
            with ThreadPoolExecutor(21) as pool:
                code = pool.submit(self.grpc_code, receiver, otlp.to_protobuf(LINES))
                for answer in pool.map(lambda _: receiver.post("traces", large), range(20)):
                    self.assert_retry(answer)
        finally:
            self.node.process.send_signal(signal.SIGCONT)
        self.assertEqual(code.result(), grpc.StatusCode.UNAVAILABLE)
        self.assertGreater(receiver.gateway.metric('otlp_refusals_total{signal="traces",reason="overloaded"}'), 0)
        self.assert_peak_below(before + 256)
        self.assertEqual(receiver.post_patiently("traces", large).status, 200)
        receiver.gateway.stop()

    def test_a_broker_that_is_away_gives_503(self):
        receiver = otlp.start(self)
        self.node.kill()
        late = otlp.start(self, "--cache-dir", "", ready=False)
        for one in (late, receiver):
            self.assert_retry(one.post("logs", otlp.to_protobuf(LINES)))
        self.node.start()
        self.assertEqual([late.export(LINES), receiver.export(LINES)], [{}, {}])

    def test_a_nearly_full_disk_is_left_to_other_producers(self):
        self.node.settings["disk.min_free_bytes"] = str(shutil.disk_usage(self.node.data).free * 2 // 3)
        self.node.restart()
        receiver = otlp.start(self)
        receiver.gateway.await_problem("otlp_paused")
        self.assert_retry(receiver.post("logs", otlp.to_protobuf(LINES)))
        self.local("produce orders paid --create")
        del self.node.settings["disk.min_free_bytes"]
        self.node.restart()
        self.assertEqual(receiver.export(LINES), {})


class InACluster(NodesTest, GatewayTest):
    def test_telemetry_goes_on_with_one_nearly_full_disk(self):
        nodes = [self.machine(), *self.grow()[1:]]
        self.gateways, self.numbers, self.line = [], itertools.count(), self.broker_text()
        for node in nodes[1:]:
            node.settings["disk.min_free_bytes"] = str(shutil.disk_usage(node.data).free * 2 // 3)
            node.restart()
        receiver = otlp.start(self)
        receiver.gateway.await_problem("otlp_paused")
        del nodes[1].settings["disk.min_free_bytes"]
        nodes[1].restart()
        self.await_whole(self.node)
        self.assertEqual(receiver.export(LINES), {})
        self.assertIn(b"disk_nearly_full", self.run_cli("status", "--output", "json").out)
