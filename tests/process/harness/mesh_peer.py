"""The programs that tests put into the mesh: mesh_peer.py KIND HOST:PORT NAME

| kind   | what listens at the address                                                           |
| http   | plain HTTP/1.1, for Envoy                                                             |
| grpc   | plain gRPC, for Envoy                                                                 |
| https  | HTTP/1.1 with the files of $SLUICE_MESH_DIR                                           |
| xds    | gRPC's xDS server                                                                     |
| caller | a gRPC client that takes orders                                                       |

A request is the text `ID MILLISECONDS`: the body of a POST, or a message to /mesh.Peer/Who. The server prints `got ID`, waits so
long, and answers `NAME CALLER`. CALLER is `-` if it is unknown. After SIGTERM a server finishes its calls.

A connection to a caller is one channel. Its first line is the target, and each further line is a request. The caller answers
`ok ANSWER` or `failed REASON`. The xDS credentials fall back to plaintext as in gRPC's examples, so only the agent turns TLS on.
This caller also takes the target `HOST:PORT SERVER_NAME`, and then uses the files without xDS.
"""
import http.server
import os
import pathlib
import signal
import socketserver
import ssl
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

METHOD, LIMIT_S, CALLS_AT_ONCE = "/mesh.Peer/Who", 30, 64
places = threading.Semaphore(CALLS_AT_ONCE)


def answer(request, caller):
    call, hold_ms = request.split()
    os.write(1, b"got %s\n" % call)
    time.sleep(int(hold_ms) / 1000)
    return f"{sys.argv[3]} {caller or '-'}".encode()


def mesh_file(name):
    return pathlib.Path(os.environ["SLUICE_MESH_DIR"], name)


class Http(http.server.BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def respond(self, request):
        return 200, answer(request, self.headers["Sluice-Peer"])

    def do_POST(self):
        with places:
            status, body = self.respond(self.rfile.read(int(self.headers["Content-Length"] or 0)) or b"- 0")
            self.wfile.write(b"HTTP/1.1 %d -\r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body))

    do_GET = do_POST


class Https(Http):
    def setup(self):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(mesh_file("cert.pem"), mesh_file("key.pem"))
        context.load_verify_locations(mesh_file("ca.pem"))
        context.verify_mode = ssl.CERT_REQUIRED
        self.request = context.wrap_socket(self.request, server_side=True)
        super().setup()

    def respond(self, request):
        caller = dict(self.request.getpeercert()["subjectAltName"])["URI"]
        return (200, answer(request, caller)) if caller in mesh_file("callers").read_text().split() else (403, b"no right")


class Caller(socketserver.StreamRequestHandler):
    def handle(self):
        import grpc.experimental
        target, _, name = self.rfile.readline().decode().strip().partition(" ")
        if not target:
            return
        credentials, options = grpc.xds_channel_credentials(grpc.experimental.insecure_channel_credentials()), []
        if name:
            credentials = grpc.ssl_channel_credentials(*(mesh_file(one).read_bytes() for one in ("ca.pem", "key.pem", "cert.pem")))
            options = [("grpc.ssl_target_name_override", name)]
        with grpc.secure_channel(target, credentials, options) as channel:
            for request in self.rfile:
                try:
                    self.wfile.write(b"ok %s\n" % channel.unary_unary(METHOD)(request.strip(), timeout=LIMIT_S))
                except grpc.RpcError as error:
                    self.wfile.write(f"failed {error.code().name} {error.details()!r}\n".encode())


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address, daemon_threads, request_queue_size = True, True, 128

    def handle_error(self, *_):
        print(repr(sys.exception()), file=sys.stderr)


def serve_tcp(handler, address):
    host, port = address.rsplit(":", 1)
    threading.Thread(target=Server((host, int(port)), handler).serve_forever, daemon=True).start()
    signal.sigwait([signal.SIGTERM])
    for _ in range(CALLS_AT_ONCE):
        places.acquire()


def serve_grpc(xds, address):
    import grpc

    def who(request, call):
        certified = b"".join(call.auth_context().get("peer_spiffe_id", [])).decode()
        return answer(request, certified if xds else dict(call.invocation_metadata()).get("sluice-peer"))
    handler = grpc.method_handlers_generic_handler("mesh.Peer", {"Who": grpc.unary_unary_rpc_method_handler(who)})
    server, plain = grpc.server(ThreadPoolExecutor(CALLS_AT_ONCE), [handler], xds=xds), grpc.insecure_server_credentials()
    server.add_secure_port(address, grpc.xds_server_credentials(plain) if xds else plain)
    server.start()
    signal.sigwait([signal.SIGTERM])
    server.stop(LIMIT_S).wait()


def main(kind, address):
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    if kind in ("grpc", "xds"):
        serve_grpc(kind == "xds", address)
    else:
        serve_tcp({"http": Http, "https": Https, "caller": Caller}[kind], address)
    os._exit(0)  # the threads of gRPC may linger


if __name__ == "__main__":
    main(*sys.argv[1:3])
