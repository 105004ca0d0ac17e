"""A service of the mesh within a test's process, so that the test can script its answers and spoil its TLS."""
import ssl

from cryptography import x509
from http_service import Call, HttpService
from meshes import MeshTest


class TlsCall(Call):
    def setup(self):
        service = self.server.service
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*service.pair)
        context.load_verify_locations(service.bundle)
        context.verify_mode = ssl.CERT_REQUIRED
        self.request = context.wrap_socket(self.request, server_side=True, do_handshake_on_connect=False)
        try:
            self.request.do_handshake()
        except ssl.SSLError:
            with self.request:  # a reset could overtake the alert
                while super(ssl.SSLSocket, self.request).recv(1 << 16):
                    pass
            raise
        super().setup()

    def describe(self):
        self.server.service.presented[self.path] = x509.load_der_x509_certificate(self.request.getpeercert(True))
        super().describe()

    def finish(self):
        super().finish()
        self.request.close()


class MeshService(HttpService):
    """Reads `pair` and `bundle` for each connection. `presented` has the certificate of each path's last caller."""

    def __init__(self, folder):
        super().__init__()
        self.pair, self.bundle, self.presented = (folder / "cert.pem", folder / "key.pem"), folder / "ca.pem", {}
        self.server.RequestHandlerClass = TlsCall


class MeshGatewayTest(MeshTest):
    """`orders` is the MeshService behind the route /orders, and `sidecar` is its agent."""

    def setUp(self):
        super().setUp()
        self.user("orders --serve orders")
        self.orders = MeshService(self.scratch / "m0")
        self.addCleanup(self.orders.close)
        self.sidecar = self.agent("orders", "files", f"--port {self.orders.port}", port=self.orders.port).await_up()
        self.route("orders", service="orders")

    def pretend(self, name, port, flags=""):
        """Registers a `mesh` endpoint that no agent has checked, and gives its service a route."""
        self.local(f"auth allow front --call {name}")
        self.local(f"service register {name} --address 127.0.0.1:{port} --endpoint mesh={port} {flags}")
        self.route(name, service=name)
