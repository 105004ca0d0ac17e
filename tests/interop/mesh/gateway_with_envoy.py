"""A gateway between Envoys: `shop` calls it through the mesh, and it calls `orders`."""
import http.client
import socket

from broker import wait_until
from cli import LIMIT_S
from gateways import Answer, gateway_binary, read_until
from http_service import HttpService
from mesh.site import EnvoyTest


class GatewayBetweenEnvoys(EnvoyTest):
    def test_calls_and_websockets_pass_with_the_gateway_as_the_peer(self):
        orders, port, upstream = HttpService(), self.free_port(), self.free_port()
        self.addCleanup(orders.close)
        self.user("orders --serve orders")
        secret, self.lines["edge"] = self.user("shop --call edge"), self.line
        self.local("auth allow front --serve edge")
        self.route("orders", service="orders", allow=["shop"])
        sidecar = self.agent("orders", "envoy", f"--host 127.0.0.1 --port {orders.port}", port=orders.port).await_up()
        self.agent("edge", "envoy", f"--host 127.0.0.1 --port {port}", [gateway_binary(), "--broker", self.line, "--listen", f"127.0.0.1:{port}"], port=port).await_up()
        self.agent("shop", "envoy", f"--upstream edge={upstream}").await_ready()

        def get(headers):
            connection = http.client.HTTPConnection("127.0.0.1", upstream, LIMIT_S)
            self.addCleanup(connection.close)
            connection.request("GET", "/orders", headers=headers)
            return Answer(connection.getresponse())
        wait_until(lambda: get({}).refusal == (401, "login_required"), "the gateway asks for a credential")
        seen = get({"X-Api-Key": secret, "Sluice-Peer": "boss"}).json()["headers"]
        self.assertEqual([seen[name] for name in ("sluice-peer", "sluice-principal", "x-forwarded-for", "x-forwarded-proto")],
                         ["front", "User:shop", "127.0.0.1", "http"])

        orders.echoes_in_tunnel("/orders/chat")
        with socket.create_connection(("127.0.0.1", upstream), LIMIT_S) as caller:
            caller.sendall(f"GET /orders/chat HTTP/1.1\r\nHost: h\r\nX-Api-Key: {secret}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n".encode())
            self.assertIn(b" 101 ", read_until(caller, b"\r\n\r\n"))
            caller.sendall(b"hello\n")
            self.assertEqual(read_until(caller, b"\n"), b"hello\n")

        for answer, refusal in ((b"no HTTP\r\n\r\n", (502, "bad_answer")), (b"", (502, "bad_answer")),
                                (b"HTTP/1.1 403 -\r\nSluice-Proxy-Error: rbac\r\n\r\n", (403, None))):
            orders.says("/orders", answer)
            self.assertEqual(get({"X-Api-Key": secret}).refusal, refusal)
        self.assertIn("sluice-proxy-error: rbac", sidecar.curl("orders", sidecar.mesh_port).lower())
