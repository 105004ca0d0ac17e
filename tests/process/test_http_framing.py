"""How `http.listen` frames requests, and the fields that every reply has (RFC 9110 and 9112)."""
import email.utils
import http.client
import socket
import time

from consul import ConfigTest, Response

PUT = "PUT /v1/kv/k HTTP/1.1\r\nTransfer-Encoding: {}\r\n\r\n{}"
CHUNKS = "1;a=b\r\n\r\r\n2\r\nb\n\r\n0\r\nTrailer: x\r\n\r\n"


class Framing(ConfigTest):
    def ask(self, text):
        with socket.create_connection(self.node.http_address.split(":"), timeout=30) as connection:
            connection.sendall(text.encode())
            response = http.client.HTTPResponse(connection)
            response.begin()
            return Response(response)

    def test_only_sound_chunks_without_another_coding_are_stored(self):
        self.assertEqual(self.ask(PUT.format("chunked", "3\r\nabcde0\r\n\r\n")).status, 400)
        for coding, status in (("gzip, chunked", 501), ("identity", 501), ("gzip\r\nTransfer-Encoding: chunked", 501), ("chunked, chunked", 400)):
            self.assertEqual(self.ask(PUT.format(coding, CHUNKS)).status, status, coding)
        self.assertEqual(self.consul().get("/v1/kv/k").status, 404)
        self.assertEqual(self.ask(PUT.format("Chunked", CHUNKS)).status, 200)
        self.assertEqual(self.ask(f"GET http://{self.node.http_address}/v1/kv/k?raw HTTP/1.1\r\n\r\n").body, b"\rb\n")

    def test_replies_have_the_date(self):
        for text in ("GET /v1/status/leader HTTP/1.1\r\n\r\n", "rubbish\r\n"):
            before, date = int(time.time()) - 1, self.ask(text).headers["Date"]
            self.assertIn(date, [email.utils.formatdate(second, usegmt=True) for second in range(before, int(time.time()) + 1)])
