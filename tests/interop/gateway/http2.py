"""h2spec: the gateway fails no case that nghttpd passes, which is the server of its own library of HTTP/2."""
import subprocess
import xml.etree.ElementTree

from builds import go_program, tool
from certificates import make_pair
from gateway.servers import Server
from gateways import GatewayTest


def h2spec():
    return go_program("h2spec", "gateway", "github.com/summerwind/h2spec/cmd/h2spec")


def nghttpd():
    return tool("/usr/sbin/nghttpd", "nghttp2-server")


class Conformance:
    needs = [h2spec, nghttpd]

    def failures(self, port):
        """Returns h2spec's words for each case that did not pass."""
        report = self.scratch / f"{port}.xml"
        done = subprocess.run([h2spec(), "--strict", "-h", "127.0.0.1", "-p", str(port), "-j", report, *(["-t", "-k"] if self.TLS else [])],
                              capture_output=True, text=True, timeout=300)
        self.assertTrue(report.exists(), done.stdout[-2000:] + done.stderr)
        cases = list(xml.etree.ElementTree.parse(report).iter("testcase"))
        self.assertGreater(len(cases), 140)
        return {(case.get("package"), case.get("classname")): case[0].text for case in cases if len(case)}

    def test_it_passes_the_cases_that_nghttpd_passes(self):
        certificate, key = make_pair(self.scratch, "shop")
        self.service()
        self.route("all", path="/", service="orders")
        gateway = self.gateway(*(["--tls-cert", certificate, "--tls-key", key] if self.TLS else []))
        peer = self.enterContext(Server(self.scratch))
        peer.write("index.html", "x" * 300)
        peer.run(nghttpd(), "-a", "127.0.0.1", "-d", peer.folder, peer.port, *([key, certificate] if self.TLS else ["--no-tls"]))
        excused, self.maxDiff = self.failures(peer.port), None
        self.assertLess(len(excused), 10, excused)
        self.assertEqual({case: words for case, words in self.failures(gateway.port).items() if case not in excused}, {})


class Cleartext(Conformance, GatewayTest):
    TLS = False


class Tls(Conformance, GatewayTest):
    TLS = True
