"""A forward proxy on loopback. It leads every host to 127.0.0.1, so no request leaves the machine."""
import base64
import select
import socket
import ssl
import urllib.parse

from http_service import Call, HttpService

# A label of 64 bytes fits into no question, so a look-up fails without a name server.
FAR_HOST = "f" * 64 + ".test"


class ForwardProxy(HttpService):
    """`seen` has the method and the target of each request with the right login. With `pair` it speaks https."""

    def __init__(self, test, pair=None):
        super().__init__()
        test.addCleanup(self.close)
        self.server.RequestHandlerClass, self.status = ProxyCall, 200
        self.url = f"{'https' if pair else 'http'}://hush:hush%40@localhost:{self.port}"
        if pair:
            speak_tls(self, pair)


def speak_tls(service, pair):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*pair)
    service.server.socket = context.wrap_socket(service.server.socket, server_side=True)


class ProxyCall(Call):
    def do_CONNECT(self):
        proxy, self.close_connection, body = self.server.service, True, b"".join(self.pieces())
        if self.headers["Proxy-Authorization"] != "Basic " + base64.b64encode(b"hush:hush@").decode():
            return self.send_error(407)
        proxy.seen.append((self.command, self.path))
        if proxy.status != 200:
            return self.send_error(proxy.status)
        url = urllib.parse.urlsplit(self.path if "//" in self.path else f"//{self.path}")
        with socket.create_connection(("127.0.0.1", url.port)) as server:
            if self.command == "CONNECT":
                self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            else:
                server.sendall(f"{self.command} {url.path} HTTP/1.1\r\nContent-Length: {len(body)}\r\n\r\n".encode() + body)
            other = {server: self.connection, self.connection: server}
            while piece := (ready := select.select(list(other), [], [])[0][0]).recv(1 << 16):
                other[ready].sendall(piece)

    do_POST = do_CONNECT
