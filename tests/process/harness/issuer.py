"""Outside issuers: a small OpenID provider on PyJWT that listens on loopback, and a CA for clients' certificates."""
import collections
import datetime
import functools
import http.server
import json
import ssl
import threading
import time

import jwt
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa

REALM = "/realms/corp"
DISCOVERY, KEY_SET = f"{REALM}/.well-known/openid-configuration", f"{REALM}/certs"


@functools.cache
def rsa_key(bits=2048):
    return rsa.generate_private_key(65537, bits)


class Key:
    """`members` replace those of its JWK, and None leaves one out."""

    def __init__(self, kid, algorithm="ES256", private=None, **members):
        self.kid, self.algorithm = kid, algorithm
        self.private = private or (ec.generate_private_key(ec.SECP256R1()) if algorithm == "ES256" else rsa_key())
        public = json.loads(jwt.algorithms.get_default_algorithms()[algorithm].to_jwk(self.private.public_key()))
        self.jwk = without_none(public | {"kid": kid, "alg": algorithm, "use": "sig", "key_ops": None} | members)


def without_none(members):
    return {name: value for name, value in members.items() if value is not None}


class Signer:
    """Makes the tokens of an issuer that has no server. The last of `keys` signs."""

    def __init__(self, url, audience="sluice"):
        self.url, self.audience, self.keys = url, audience, [Key("first")]

    def key_set(self):
        return json.dumps({"keys": [key.jwk for key in self.keys]})

    def rotate(self):
        """Replaces all keys by a new one."""
        self.keys = [Key(f"after-{self.keys[-1].kid}")]

    def token(self, sub="anna", *, lifetime_s=3600, key=None, algorithm=None, header=None, **claims):
        """A claim with the value None is left out."""
        key, now = key or self.keys[-1], time.time()
        claims = {"iss": self.url, "aud": self.audience, "sub": sub, "iat": int(now), "exp": now + lifetime_s} | claims
        return jwt.encode(without_none(claims), key.private, algorithm or key.algorithm, without_none({"kid": key.kid} | (header or {})))


class Issuer(Signer):
    """`asked` counts the requests by path. `answers` replaces the answer for a path by (status, headers, body).
    With `pair`, the files of a certificate and of its key, it speaks https. Call close() in the end."""

    def __init__(self, audience="sluice", pair=None):
        self.asked, self.answers = collections.Counter(), {}
        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.issuer, self.server.handle_error = self, lambda *_: None  # a client may hang up
        if pair:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*pair)
            self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        self.origin = f"{'https' if pair else 'http'}://127.0.0.1:{self.server.server_port}"
        super().__init__(self.origin + REALM, audience)
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()

    def answer(self, path):
        self.asked[path] += 1
        usual = {DISCOVERY: json.dumps({"issuer": self.url, "jwks_uri": self.origin + KEY_SET}), KEY_SET: self.key_set()}
        return self.answers.get(path, (200, {}, usual[path]) if path in usual else (404, {}, ""))

    def close(self):
        self.server.shutdown()
        self.server.server_close()


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        status, headers, body = self.server.issuer.answer(self.path)
        self.send_response(status)
        for name, value in (headers | {"Content-Length": len(body.encode())}).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_):
        pass


class Authority:
    """A CA with its certificate in the file `path`. With a `parent` it is an intermediate one."""

    def __init__(self, directory, name="Corp CA", parent=None):
        self.directory, self.subject, self.key = directory, x509.Name.from_rfc4514_string(f"CN={name}"), ec.generate_private_key(ec.SECP256R1())
        pem = (parent or self).sign(self.subject, self.key, [x509.BasicConstraints(True, None)], 86400)
        self.chain = pem + parent.chain if parent else b""
        self.path = self.write(pem, "pem")

    def write(self, content, ending):
        path = self.directory / f"{x509.random_serial_number():x}.{ending}"
        path.write_bytes(content)
        return path

    def sign(self, subject, key, extensions, lifetime_s):
        now = datetime.datetime.now(datetime.timezone.utc)
        made = (x509.CertificateBuilder(self.subject, subject, key.public_key(), x509.random_serial_number())
                .not_valid_before(now - datetime.timedelta(days=1)).not_valid_after(now + datetime.timedelta(seconds=lifetime_s)))
        for extension in extensions:
            made = made.add_extension(extension, critical=False)
        return made.sign(self.key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)

    def issue(self, subject="CN=billing", uris=(), lifetime_s=3600, usage=x509.ExtendedKeyUsageOID.CLIENT_AUTH, key=None):
        """Returns the files of a client's chain and of its key. `subject` is as RFC 4514 writes it."""
        key = key or ec.generate_private_key(ec.SECP256R1())
        extensions = [x509.BasicConstraints(False, None), x509.ExtendedKeyUsage([usage])]
        if uris:
            extensions.append(x509.SubjectAlternativeName([x509.UniformResourceIdentifier(uri) for uri in uris]))
        private = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
        pem = self.sign(x509.Name.from_rfc4514_string(subject), key, extensions, lifetime_s)
        return self.write(pem + self.chain, "pem"), self.write(private, "key")
