"""A service behind a gateway. It answers each request with a description of it, unless a test gives it a script."""
import contextlib
import http.server
import json
import socket
import threading


class HttpService:
    """`seen` has the method and the target of each request. `scripts` has functions by path, which get the Call."""

    def __init__(self):
        self.seen, self.scripts, self.connections = [], {}, set()
        self.server = Server(("127.0.0.1", 0), Call)
        self.server.service, self.port = self, self.server.server_port
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()

    def says(self, path, answer, early=False):
        """Answers with exactly these bytes, and closes the connection. An early answer does not wait for the request's body."""
        def script(call):
            if not early:
                b"".join(call.pieces())
            call.wfile.write(answer)
        self.scripts[path] = script

    def hangs(self, path):
        self.scripts[path] = lambda call: call.rfile.read()

    def echoes_in_tunnel(self, path):
        def echo(call):
            call.wfile.write(b"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
            call.wfile.writelines(call.rfile)
        self.scripts[path] = echo

    def close(self):
        self.server.shutdown()
        self.server.server_close()
        for connection in list(self.connections):
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 2048

    def handle_error(self, *_):
        """The gateway may hang up."""


class Call(http.server.BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def setup(self):
        super().setup()
        self.server.service.connections.add(self.connection)

    def finish(self):
        self.server.service.connections.discard(self.connection)
        super().finish()

    def pieces(self):
        if self.headers["Transfer-Encoding"]:
            while piece := self.rfile.read(int(self.rfile.readline(), 16) + 2)[:-2]:
                yield piece
        left = int(self.headers["Content-Length"] or 0)
        while left and (piece := self.rfile.read(min(left, 1 << 16))):
            left -= len(piece)
            yield piece

    def describe(self):
        body = json.dumps({"method": self.command, "target": self.requestline.split()[1], "port": self.server.server_port, "peer": self.client_address[1],
                           "headers": {name.lower(): ", ".join(self.headers.get_all(name)) for name in self.headers},
                           "body": b"".join(self.pieces()).decode("latin-1")}).encode()
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), b"" if self.command == "HEAD" else body))

    def do_GET(self):
        service = self.server.service
        service.seen.append((self.command, self.path))
        self.close_connection = self.path in service.scripts
        service.scripts.get(self.path, type(self).describe)(self)

    do_HEAD = do_POST = do_PUT = do_DELETE = do_OPTIONS = do_QUERY = do_GET

    def log_message(self, *_):
        pass
