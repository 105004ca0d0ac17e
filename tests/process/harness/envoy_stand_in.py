"""Takes the place of Envoy in the tests of its supervision. It speaks no xDS, and passes on no call.

It answers at the admin socket, and with the mesh's TLS at $STAND_IN_HOST:$STAND_IN_PORT. Files in its working directory steer it:

| unready  | /ready fails                            |
| broken   | it ends at once, with an error          |
| inbound  | it counts such a call as under way      |
| outbound | the same                                |

It writes its process id to `pid`, and each path that it is asked for to `asked`.
"""
import http.server
import os
import pathlib
import socketserver
import sys
import threading

import mesh_peer


class Admin(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        calls = {"admin": True, "inbound": os.path.exists("inbound"), "outbound_1": os.path.exists("outbound")}
        body = "".join(f"http.{name}.downstream_rq_active: {count:d}\n" for name, count in calls.items()).encode()
        status = 503 if os.path.exists("unready") else 200
        self.wfile.write(b"HTTP/1.1 %d -\r\nTransfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n" % (status, len(body), body))
        with open("asked", "a") as asked:
            print(self.path, file=asked)


def main():
    if os.path.exists("broken"):
        sys.exit("envoy: this release is too old")
    folder = os.environ["SLUICE_MESH_DIR"] = os.path.dirname(sys.argv[sys.argv.index("-c") + 1])
    pathlib.Path("pid").write_text(str(os.getpid()))
    if port := os.environ.get("STAND_IN_PORT"):
        threading.Thread(target=mesh_peer.Server((os.environ.get("STAND_IN_HOST", "127.0.0.1"), int(port)), mesh_peer.Https).serve_forever).start()
    socketserver.UnixStreamServer(f"{folder}/admin.sock", Admin).serve_forever()


if __name__ == "__main__":
    main()
