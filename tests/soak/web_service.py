"""The soak's service in the mesh. It answers each call by mTLS with the call's path."""
import http.server
import os
import pathlib
import ssl

PORT = 8443


class Call(http.server.BaseHTTPRequestHandler):
    def setup(self):
        files = pathlib.Path(os.environ["SLUICE_MESH_DIR"])
        tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=files / "ca.pem")
        tls.load_cert_chain(files / "cert.pem", files / "key.pem")
        tls.verify_mode = ssl.CERT_REQUIRED
        self.request = tls.wrap_socket(self.request, server_side=True)
        super().setup()

    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Length", str(len(self.path)))
        self.end_headers()
        self.wfile.write(self.path.encode())


if __name__ == "__main__":
    http.server.ThreadingHTTPServer(("0.0.0.0", PORT), Call).serve_forever()
