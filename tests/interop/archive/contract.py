"""The contract of the S3 store, against real servers."""
import http.client

from archive.servers import KEY_ID, LIMIT_S, Garage, Minio, garage, minio, output_of, rclone
from http_service import HttpService
from s3_driver import StoreContract, StoreTest


class ServerContract(StoreContract):
    key_id = KEY_ID

    def start_server(self):
        return self.enterContext(self.server_class(self.scratch / "server"))

    def test_rclone_reads_an_object(self):
        self.store.put("a/x")
        self.assertEqual(output_of(*self.server.rclone_command("cat", ":s3:acme/sluice/a/x")), "content")

    def test_an_upload_that_is_damaged_in_transit_is_refused(self):
        def damage(call):
            server = http.client.HTTPConnection(self.server.address, timeout=LIMIT_S)
            server.request("PUT", call.path, b"".join(call.pieces()).upper(), dict(call.headers))
            answer = server.getresponse()
            call.wfile.write(b"HTTP/1.1 %d \r\n\r\n%s" % (answer.status, answer.read()))
            server.close()
        relay = HttpService()
        self.addCleanup(relay.close)
        relay.scripts["/acme/sluice/x"] = damage
        self.fails("^io_error.*damaged", self.open(endpoint=f"http://127.0.0.1:{relay.port}").put, "x")
        self.fails("^not_found", self.store.get, "x")


class QuickMinio(ServerContract, StoreTest):
    server_class, needs = Minio, (minio, rclone)


class QuickGarage(ServerContract, StoreTest):
    server_class, needs = Garage, (garage, rclone)
