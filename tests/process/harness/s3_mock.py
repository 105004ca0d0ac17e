"""S3 and the services for its credentials, on one port of loopback. It checks each signature and digest."""
import base64
import hashlib
import hmac
import json
import re
import secrets
import threading
import time
from urllib.parse import parse_qsl, quote, unquote

from forward_proxy import speak_tls
from http_service import Call, HttpService

BUCKET, REGION, KEY_ID, SECRET = "acme", "eu-test-1", "AKIATEST", "hush/secret+key"
ROLE, ROLES = "arn:aws:iam::1:role/archive", "/latest/meta-data/iam/security-credentials/"
TEMPORARY_SOURCES = ("web_identity", "container", "instance")


def write_credentials(path, key_id=KEY_ID, secret=SECRET):
    path.write_text(f"[default]\naws_access_key_id = {key_id}\naws_secret_access_key = {secret}\n")
    return str(path)


def elements(**members):
    return "".join(f"<{name}>{value}</{name}>" for name, value in members.items())


class S3Mock(HttpService):
    """`settings` are those of a broker, and `objects` has the contents by key. Every secret contains "hush". With `pair` it speaks https.

    Each request to S3 takes the first of `faults`, or else `fault`. A fault is "hang", "reset", "damage" (of the upload),
    (status, code), or the bytes of a whole answer. Temporary credentials end after `lifetime_s` or `uses` requests, or with expire().
    """

    def __init__(self, test, folder, pair=None):
        super().__init__()
        test.addCleanup(self.close)
        self.server.RequestHandlerClass, self.lock, self.healed = S3Call, threading.Lock(), threading.Event()
        test.addCleanup(self.heal)
        self.objects, self.faults, self.fault, self.peers = {}, [], None, set()
        self.page_size, self.range_status, self.ignores_ranges, self.is_read_only = 1000, 206, False, False
        self.keys, self.issued, self.lifetime_s, self.uses = {KEY_ID: SECRET}, {}, 36_000, float("inf")
        self.endpoint, self.token_file = f"{'https' if pair else 'http'}://127.0.0.1:{self.port}", folder / "s3.token"
        self.settings = {"archive.url": f"s3://{BUCKET}/sluice", "archive.endpoint": self.endpoint, "archive.region": REGION,
                         "archive.credentials": write_credentials(folder / "s3.credentials")}
        self.rotate_token()
        if pair:
            speak_tls(self, pair)
            self.settings["archive.ca_file"] = str(pair[0])

    def source(self, name):
        """Returns the settings and the environment for "environment", or for one of TEMPORARY_SOURCES. They belong together."""
        token = str(self.token_file)
        return self.settings | {"archive.credentials": "instance" if name == "instance" else ""}, {
            "environment": {"AWS_ACCESS_KEY_ID": KEY_ID, "AWS_SECRET_ACCESS_KEY": SECRET},
            "web_identity": {"AWS_WEB_IDENTITY_TOKEN_FILE": token, "AWS_ROLE_ARN": ROLE, "AWS_ENDPOINT_URL_STS": f"{self.endpoint}/sts"},
            "container": {"AWS_CONTAINER_CREDENTIALS_FULL_URI": f"{self.endpoint}/container", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": token},
            "instance": {"AWS_EC2_METADATA_SERVICE_ENDPOINT": self.endpoint}}[name]

    def heal(self):
        """Ends all faults, and closes the connections that hang."""
        self.faults, self.fault = [], None
        healed, self.healed = self.healed, threading.Event()
        healed.set()

    def expire(self):
        with self.lock:
            for session in self.issued.values():
                session["uses"] = 0

    def rotate_token(self):
        self.token = f"hush+{secrets.token_hex(8)}"
        self.token_file.write_text(self.token + "\n")

    def issue(self, token_name):
        key_id, end = f"ASIA{len(self.issued)}", time.time() + self.lifetime_s
        self.keys[key_id], token = f"hush{secrets.token_hex(8)}", f"hush/{secrets.token_hex(600)}=="
        self.issued[key_id] = {"token": token, "end": end, "uses": self.uses}
        return {"AccessKeyId": key_id, "SecretAccessKey": self.keys[key_id], token_name: token,
                "Expiration": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(end))}


class S3Call(Call):
    def do_GET(self):
        mock = self.mock = self.server.service
        self.body = b"".join(self.pieces())
        self.place, _, query = self.path.partition("?")
        self.query = dict(parse_qsl(query, keep_blank_values=True))
        is_s3 = self.place.split("/")[1] not in ("sts", "container", "latest")
        with mock.lock:
            mock.seen.append((self.command, self.path))
            mock.peers.add(self.client_address)
            healed, fault = mock.healed, is_s3 and (mock.faults.pop(0) if mock.faults else mock.fault)
            if fault == "damage":
                self.body, fault = self.body + b"!", None
            if not fault:
                answer = (self.objection() or self.serve_bucket()) if is_s3 else self.serve_credentials()
        if not fault or isinstance(fault, tuple):
            return self.answer(*(self.refusal(*fault) if fault else answer))
        self.close_connection = True
        if fault == "hang":
            healed.wait()
        elif fault != "reset":
            self.wfile.write(fault)

    do_PUT = do_POST = do_DELETE = do_GET

    def answer(self, status, body=b"", headers=None):
        body = body.encode() if isinstance(body, str) else body
        self.send_response(status)
        for name, value in {"Content-Length": len(body), **(headers or {})}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def refusal(self, status, code, **more):
        return status, elements(Error=elements(Code=code, Message="the token hush is quoted here", **more))

    def signature(self, secret, scope, names):
        query = "&".join(f"{quote(name, safe='')}={quote(value, safe='')}" for name, value in sorted(self.query.items()))
        headers = "".join(f"{name}:{self.headers[name]}\n" for name in sorted(names.split(";")))
        request = "\n".join([self.command, quote(unquote(self.place)), query, headers, names, self.headers["x-amz-content-sha256"]])
        text = "\n".join(["AWS4-HMAC-SHA256", self.headers["x-amz-date"], scope, hashlib.sha256(request.encode()).hexdigest()])
        key = f"AWS4{secret}".encode()
        for part in (*scope.split("/"), text):
            key = hmac.digest(key, part.encode(), "sha256")
        return key.hex()

    def objection(self):
        signed = re.fullmatch(r"AWS4-HMAC-SHA256 Credential=(\w+)/(\d+/(.+)/s3/aws4_request), ?SignedHeaders=(\S+), ?Signature=(\w+)",
                              self.headers["Authorization"] or "")
        if not signed or not self.headers["x-amz-content-sha256"]:
            return self.refusal(400, "InvalidRequest")
        key_id, scope, region, names, signature = signed.groups()
        if region != REGION:
            return self.refusal(400, "AuthorizationHeaderMalformed", Region=REGION)
        session = self.mock.issued.get(key_id, {})
        if key_id not in self.mock.keys or self.headers["x-amz-security-token"] != session.get("token"):
            return self.refusal(403, "InvalidAccessKeyId")
        unsigned = {name.lower() for name in self.headers if re.match("(?i)x-amz-|host|content-md5", name)} - set(names.split(";"))
        if unsigned or signature != self.signature(self.mock.keys[key_id], scope, names):
            return self.refusal(403, "SignatureDoesNotMatch")
        if session:
            session["uses"] -= 1
            if session["uses"] < 0 or time.time() > session["end"]:
                return self.refusal(400, "ExpiredToken")

    def serve_bucket(self):
        bucket, _, key = unquote(self.place[1:]).partition("/")
        if bucket != BUCKET:
            return self.refusal(404, "NoSuchBucket")
        if self.command == "PUT" and self.mock.is_read_only:
            return self.refusal(403, "AccessDenied")
        if self.command == "PUT":
            digest = hashlib.md5(self.body).digest()
            if self.headers["Content-MD5"] not in (None, base64.b64encode(digest).decode()):
                return self.refusal(400, "BadDigest")
            self.mock.objects[key] = self.body
            return 200, b"", {"ETag": f'"{digest.hex()}"'}
        if self.command == "DELETE":
            self.mock.objects.pop(key, None)
            return 204, b""
        return self.serve_object(self.mock.objects.get(key)) if key else self.serve_listing()

    def serve_object(self, content):
        if content is None:
            return self.refusal(404, "NoSuchKey")
        if self.mock.ignores_ranges or not self.headers["Range"]:
            return 200, content
        first, last = map(int, re.findall(r"\d+", self.headers["Range"]))
        if not (piece := content[first:last + 1]):
            return self.refusal(416, "InvalidRange")
        return self.mock.range_status, piece, {"Content-Range": f"bytes {first}-{first + len(piece) - 1}/{len(content)}"}

    def serve_listing(self):
        prefix, after, entries = self.query.get("prefix", ""), self.query.get("continuation-token", "").removeprefix("+/="), {}
        for key, content in list(self.mock.objects.items()):
            if "delimiter" in self.query and (end := key.find("/", len(prefix)) + 1):
                entries[key[:end]] = elements(CommonPrefixes=elements(Prefix=key[:end]))
            else:
                entries[key] = elements(Contents=elements(Key=key, Size=len(content)))
        keys = sorted(key for key in entries if key.startswith(prefix) and key > after)
        page = keys[:self.mock.page_size]
        more = elements(IsTruncated="true", NextContinuationToken=f"+/={page[-1]}") if page != keys else elements(IsTruncated="false")
        return 200, elements(ListBucketResult=more + "".join(map(entries.get, page)))

    def serve_credentials(self):
        mock, call = self.mock, (self.command, self.place)
        if call == ("POST", "/sts"):
            form = dict(parse_qsl(self.body.decode()))
            if not form.pop("RoleSessionName", "") or form != {"Action": "AssumeRoleWithWebIdentity", "Version": "2011-06-15", "RoleArn": ROLE,
                                                               "WebIdentityToken": mock.token}:
                return 400, elements(ErrorResponse=self.refusal(400, "InvalidIdentityToken")[1])
            result = elements(Credentials=elements(**mock.issue("SessionToken")))
            return 200, elements(AssumeRoleWithWebIdentityResponse=elements(AssumeRoleWithWebIdentityResult=result))
        if call == ("PUT", "/latest/api/token") and self.headers["x-aws-ec2-metadata-token-ttl-seconds"]:
            return 200, mock.token
        if self.headers["Authorization" if self.place == "/container" else "x-aws-ec2-metadata-token"] != mock.token:
            return 401, b""
        if call in (("GET", "/container"), ("GET", ROLES + "archive")):
            return 200, json.dumps(mock.issue("Token"))
        return (200, "archive") if call == ("GET", ROLES) else (404, b"")
