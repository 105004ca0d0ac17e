"""The node as an issuer of tokens: its three HTTP paths, `sluice auth token`, and PyJWT as a foreign verifier."""
import base64
import json
import pathlib
import re
import urllib.parse

import jwt

from consul import ConfigTest

FORM = "application/x-www-form-urlencoded"
GRANT = "grant_type=client_credentials"


def basic(user, secret):
    return "Basic " + base64.b64encode(f"{user}:{secret}".encode()).decode()


class TokenTest(ConfigTest):
    def admin(self, *words):
        return self.ok("auth", *words, "--broker", str(self.node.data / "admin.sock"))

    def add_user(self, name, *flags):
        """Returns the user's connection line and its secret."""
        line = self.admin("user", "add", name, *flags).lines()[0]
        return line, urllib.parse.urlsplit(line).password

    def post(self, body=GRANT, **headers):
        return self.consul().ask("POST", "/oauth2/token", body, **{"Content_Type": FORM} | headers)

    def token(self, body=GRANT, **headers):
        response = self.post(body, **headers)
        self.assertEqual(response.status, 200, response.body)
        return response.json()["access_token"]

    def claims(self, token, audience):
        """Checks a token with what the node publishes."""
        description = self.consul().get("/.well-known/openid-configuration").json()
        keys = jwt.PyJWKSet.from_dict(self.consul().get("/oauth2/jwks.json").json())
        key = keys[jwt.get_unverified_header(token)["kid"]].key
        return jwt.decode(token, key, algorithms=["ES256"], audience=audience, issuer=description["issuer"], leeway=30)

    def status_with(self, token):
        return self.consul().get("/v1/status/leader", Authorization=f"Bearer {token}").status


class Tokens(TokenTest):
    def test_a_secret_yields_a_token_that_logs_in_until_it_is_revoked(self):
        _, secret = self.add_user("anna", "--admin")
        self.admin("require", "login", "--yes")
        response = self.post(Authorization=basic("anna", secret))
        self.assertEqual((response.status, response.headers["Cache-Control"]), (200, "no-store"))
        token = response.json()["access_token"]
        self.assertEqual(response.json(), {"access_token": token, "token_type": "Bearer", "expires_in": 900})
        cluster_id = json.loads((self.node.data / "node.json").read_text())["cluster_id"]
        claims = self.claims(token, f"sluice:{cluster_id}")
        self.assertEqual((claims["sub"], claims["client_id"]), ("anna", "anna"))
        self.assertEqual(self.status_with(token), 200)
        self.assertEqual(self.status_with(token[:-8] + "A" * 8), 401)
        self.assertEqual(self.post(Authorization=f"Bearer {token}").status, 400)

        self.node.restart()
        self.assertEqual(self.status_with(token), 200)
        self.admin("token", "revoke", "anna")
        self.assertEqual(self.status_with(token), 401)
        self.assertEqual(self.status_with(self.token(Authorization=basic("anna", secret))), 200)
        for text in (secret, *token.split(".")[1:]):
            self.assertNotIn(text, self.node.log())

    def test_an_audience_keeps_its_spelling(self):
        line, secret = self.add_user("shop", "--call", "payments")
        for token in (self.ok("auth", "token", "--for", "Payments", SLUICE_BROKER=line).lines()[0],
                      self.post(f"{GRANT}&audience=Payments", Authorization=basic("shop", secret)).json()["access_token"]):
            self.assertEqual(self.claims(token, "Payments")["aud"], "Payments")

    def test_the_sample_of_the_docs_tells_a_service_its_caller(self):
        line, _ = self.add_user("shop", "--call", "payments")
        page = (pathlib.Path(__file__).resolve().parents[2] / "docs/develop/tokens.md").read_text()
        sample = {}
        exec(re.search(r"```python\n(.*?)```", page, re.S)[1].replace("127.0.0.1:8500", self.node.http_address), sample)
        token = self.ok("auth", "token", "--for", "payments", SLUICE_BROKER=line).lines()[0]
        self.assertEqual(sample["caller_of"](token), "shop")
        self.assertEqual(self.status_with(token), 401)
        with self.assertRaises(jwt.InvalidAudienceError):
            sample["caller_of"](self.ok("auth", "token", SLUICE_BROKER=line).lines()[0])
        denied = self.run_cli("auth", "token", "--for", "salaries", SLUICE_BROKER=line)
        self.assertEqual((denied.status, denied.out), (78, b""))
        self.assertIn("--call salaries", denied.err)

    def test_a_secret_comes_encoded_or_not_in_basic_or_in_the_form(self):
        secret = "made+else%41where/with=32.more.characters&"
        (self.scratch / "secret").write_text(secret)
        self.add_user("anna@shop", "--secret-file", str(self.scratch / "secret"))
        quote = urllib.parse.quote_plus
        for body, headers in ((GRANT, {"Authorization": basic("anna@shop", secret)}),
                              (GRANT + "&scope=any", {"Authorization": basic(quote("anna@shop"), quote(secret))}),
                              (f"{GRANT}&client_id=anna%40shop&client_secret={quote(secret)}", {})):
            claims = jwt.decode(self.token(body, **headers), options={"verify_signature": False})
            self.assertEqual(claims["sub"], "anna@shop")

    def test_errors_are_those_of_oauth(self):
        _, secret = self.add_user("anna")
        right = {"Authorization": basic("anna", secret)}
        for body, headers, status, error in (
                (GRANT, {}, 401, "invalid_client"),
                (GRANT, {"Authorization": basic("anna", "wrong")}, 401, "invalid_client"),
                (GRANT, {"Authorization": basic("bob", secret)}, 401, "invalid_client"),
                (GRANT, {"Authorization": "Basic ???"}, 401, "invalid_client"),
                ("", right, 400, "invalid_request"),
                (f"{GRANT}&{GRANT}", right, 400, "invalid_request"),
                (f"{GRANT}&client_id=bob", right, 400, "invalid_request"),
                (GRANT, right | {"Content_Type": "application/json"}, 400, "invalid_request"),
                ("grant_type=password", right, 400, "unsupported_grant_type"),
                (f"{GRANT}&audience=payments", right, 400, "invalid_target"),
                (f"{GRANT}&audience=%ff%00", right, 400, "invalid_target")):
            response = self.post(body, **headers)
            self.assertEqual((response.status, response.json()["error"]), (status, error), (body, headers))
            self.assertEqual("WWW-Authenticate" in response.headers, status == 401)
        self.assertEqual(self.consul().get("/oauth2/token").status, 405)

    def test_the_issuer_does_not_depend_on_the_request(self):
        issuer = f"http://{self.node.http_address}"
        description = self.consul().get("/.well-known/openid-configuration", Host="other.example").json()
        self.assertEqual((description["issuer"], description["token_endpoint"], description["jwks_uri"]),
                         (issuer, f"{issuer}/oauth2/token", f"{issuer}/oauth2/jwks.json"))
        _, secret = self.add_user("anna")
        token = self.token(Authorization=basic("anna", secret), Host="other.example")
        self.assertEqual(jwt.decode(token, options={"verify_signature": False})["iss"], issuer)

    def test_removing_auth_key_ends_all_tokens_and_no_secret(self):
        _, secret = self.add_user("anna", "--admin")
        old = self.token(Authorization=basic("anna", secret))
        self.node.terminate()
        (self.node.data / "auth.key").unlink()
        self.node.start()
        self.assertEqual(self.status_with(self.token(Authorization=basic("anna", secret))), 200)
        self.assertEqual(self.status_with(old), 401)

    def test_only_a_node_with_users_makes_a_key(self):
        before = (self.node.data / "node.json").read_text()
        response = self.consul().get("/oauth2/jwks.json")
        self.assertEqual((response.json(), response.headers["Cache-Control"]), ({"keys": []}, "no-store"))
        self.assertEqual((self.node.data / "node.json").read_text(), before)
        self.add_user("anna")
        (key,) = self.consul().get("/oauth2/jwks.json").json()["keys"]
        self.assertEqual(set(key), {"kty", "crv", "use", "alg", "kid", "x", "y"})


class TokenSettings(TokenTest):
    BROKER = {"settings": {"http.listen": "127.0.0.1:0", "auth.issuer": "https://login.example/sluice/",
                           "auth.token_lifetime_ms": "7000"}}

    def test_issuer_and_lifetime_can_be_set(self):
        _, secret = self.add_user("shop", "--call", "payments")
        response = self.post(f"{GRANT}&audience=payments", Authorization=basic("shop", secret)).json()
        claims = self.claims(response["access_token"], "payments")
        self.assertEqual((claims["iss"], response["expires_in"]), ("https://login.example/sluice/", 7))
        self.assertIn(claims["exp"] - claims["iat"], (7, 8))
        self.assertEqual(self.consul().get("/.well-known/openid-configuration").json()["jwks_uri"],
                         "https://login.example/sluice/oauth2/jwks.json")
