"""Logins with client certificates: by hand, with kcat, and with the library."""
import contextlib
import ssl
import subprocess

from cryptography import x509

import wire
from certificates import trusting
from cli import LIMIT_S
from issuer import Authority, rsa_key
from issuer_case import IssuerTest
from logins import LoginFailed

NOT_ALLOWED = 29


class Certificates(IssuerTest):
    def setUp(self):
        super().setUp()
        self.ca, self.brokers_ca = Authority(self.scratch), self.scratch / "broker.pem"
        self.brokers_ca.write_bytes(self.auth("ca").out)
        self.auth(f"issuer add pki --ca {self.ca.path} --name cn --logins --role ou:Platform=ops")
        self.auth("allow User:pki:billing --produce t --consume t")

    def showing(self, pair, version=ssl.TLSVersion.TLSv1_3):
        context = trusting(self.brokers_ca)
        context.load_cert_chain(*pair)
        context.maximum_version = version
        connection = self.kafka()
        connection.socket = context.wrap_socket(connection.socket, server_hostname="localhost")
        return connection

    def line(self, options):
        return f"sluice://{self.broker_text()}?ca=file:{self.brokers_ca}&{options}"

    def test_kcat_and_the_library_log_in(self):
        chain, key = Authority(self.scratch, "Team CA", self.ca).issue()
        settings = ["security.protocol=SSL", f"ssl.ca.location={self.brokers_ca}", f"ssl.certificate.location={chain}", f"ssl.key.location={key}"]
        subprocess.run(["kcat", "-b", self.node.address, "-P", "-t", "t", *(f"-X{one}" for one in settings)], input=b"one\n", check=True, timeout=LIMIT_S)
        both = self.ca.write(b"\xef\xbb\xbf" + (key.read_bytes() + chain.read_bytes()).replace(b"\n", b"\r\n"), "pem")
        for options in (f"cert={chain}&key={key}", f"cert={both}"):
            self.assertEqual(self.ok("consume", "t", "--from", "start", "--to", "end", SLUICE_BROKER=self.line(options)).lines(), ["one"])
        self.assertEqual(self.verdict(both)["principal"], "User:pki:billing")
        foreign = Authority(self.scratch).issue()
        self.refused("topic", "list", status=77, says=["issuer test"], SLUICE_BROKER=self.line("cert={}&key={}".format(*foreign)))
        self.assertIn("does not match", self.run_cli("topic", "list", SLUICE_BROKER=self.line(f"cert={chain}&key={foreign[1]}")).err)

    def test_the_first_request_may_be_large(self):
        for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
            connection = self.showing(self.ca.issue(), version)
            connection.send(wire.produce_v3("t", 0, wire.record_batch([bytes(70_000)])))
            self.assertEqual(wire.produced(connection.reply()[1])[0], 0)

    def test_a_sasl_login_replaces_that_of_the_certificate(self):
        pair, secret = self.ca.issue(), self.add("shop")
        self.assertEqual(self.showing(pair).log_in("PLAIN", "shop", secret).produce(), NOT_ALLOWED)
        self.assertRaises(LoginFailed, self.showing(pair).log_in, "PLAIN", "shop", "wrong")
        halfway = self.showing(pair)
        halfway.handshake("PLAIN")
        self.assertRaises(ConnectionError, halfway.produce)

    def test_a_certificate_that_fails_is_no_login_and_no_error(self):
        secret, foreign = self.add("shop --produce t"), Authority(self.scratch)  # it has the name of the real CA
        foreign.chain = foreign.path.read_bytes()
        holder = Authority(self.scratch, "Holder")  # it signs with the key of a client's certificate
        holder.chain = self.ca.issue("CN=Holder", key=holder.key)[0].read_bytes()
        for why, pair in (("no issuer", foreign.issue()), ("no issuer", Authority(self.scratch, "Other").issue()), ("CA", holder.issue()),
                          ("expired", self.ca.issue(lifetime_s=-60)), ("purpose", self.ca.issue(usage=x509.ExtendedKeyUsageOID.SERVER_AUTH)),
                          ("one value", self.ca.issue("CN=billing,CN=other")), ("one value", self.ca.issue(r"CN=billing\00x"))):
            self.assertIn(why, self.verdict(pair[0])["failure"])
            self.assertRaises(ConnectionError, self.showing(pair).produce)
            self.assertEqual(self.showing(pair).log_in("PLAIN", "shop", secret).produce(), 0)
        self.assertIn("weak", self.verdict(self.ca.issue(key=rsa_key(1024))[0])["failure"])
        self.auth("open")
        self.assertEqual(self.showing(foreign.issue()).produce(), 0)

    def test_the_forms_of_the_name_and_the_nearest_ca(self):
        team, name, uri = Authority(self.scratch, "Team CA", self.ca), r"CN=app,OU=Platform,O=Corp\, Inc", "spiffe://corp.example/ns/shop"
        pair = team.issue(name, [uri])
        for form, subject in (("cn", "app"), ("dn", name), ("uri", uri)):
            self.auth(f"issuer set pki --name {form}")
            self.assertEqual([self.verdict(pair[0])[fact] for fact in ("principal", "roles")], [f"User:pki:{subject}", ["ops"]])
        self.add("shop --produce t"), self.auth(f"user link shop pki {uri}")
        self.assertEqual(self.showing(pair).produce(), 0)
        self.auth(f"issuer add team --ca {team.path} --name cn")
        self.assertEqual(self.verdict(pair[0])["principal"], "User:team:app")
        self.assertRaises(ConnectionError, self.showing(pair).produce)

    def test_a_login_ends_with_its_certificate_or_its_ca(self):
        short, lasting, successor = self.showing(self.ca.issue(lifetime_s=2)), self.showing(self.ca.issue()), Authority(self.scratch, "Next CA")
        self.assertEqual(lasting.produce(), 0)
        with contextlib.suppress(ConnectionError):  # on a slow machine it has expired already
            short.produce()
        self.auth("issuer set pki --ca -", given=self.ca.path.read_bytes() + successor.path.read_bytes())
        self.assertEqual((lasting.produce(), self.showing(successor.issue()).produce(), short.is_closed()), (0, 0, True))
        self.auth(f"issuer set pki --ca {successor.path}")
        self.assertTrue(lasting.is_closed())

    def test_only_the_ports_of_clients_ask_and_only_for_an_issuer_with_logins(self):
        def asking():
            return [b"CertificateRequest" in subprocess.run(["openssl", "s_client", "-msg", "-connect", address], input=b"", capture_output=True,
                                                            timeout=LIMIT_S).stdout
                    for address in (self.node.address, self.broker_text(), self.node.http_address, self.node.metrics_address)]
        self.assertEqual(asking(), [True, True, False, False])
        self.auth("issuer set pki --unset logins")
        self.assertEqual(asking(), [False] * 4)
