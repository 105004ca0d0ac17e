"""Makes a broker look like one of the first release."""
import socket
import struct
import threading

from native_client import Messages


def old_broker(test, port):
    """A port at which the broker answers like one without any features."""
    listener = socket.create_server(("127.0.0.1", 0))
    test.addCleanup(listener.close)

    def frame(stream):
        prefix = stream.read(16)
        if len(prefix) < 16:
            return None
        size, header_bytes, kind = struct.unpack("<IIH", prefix[:10])
        body = stream.read(size - 12)
        return prefix, header_bytes, kind, body

    def back(broker, client):
        stream = broker.makefile("rb")
        while (read := frame(stream)) is not None:
            prefix, header_bytes, kind, body = read
            if kind == 2:
                welcome = Messages.Welcome.FromString(body[:header_bytes])
                welcome.features = 0
                header = welcome.SerializeToString()
                prefix = struct.pack("<II", 12 + len(header), len(header)) + prefix[8:]
                body = header
            try:
                client.sendall(prefix + body)
            except OSError:
                break
        client.close()

    def serve():
        while True:
            try:
                client, _ = listener.accept()
            except OSError:
                return
            broker = socket.create_connection(("127.0.0.1", port))
            threading.Thread(target=forward, args=(client, broker), daemon=True).start()
            threading.Thread(target=back, args=(broker, client), daemon=True).start()

    def forward(client, broker):
        try:
            while more := client.recv(65536):
                broker.sendall(more)
        except OSError:
            pass
        broker.close()

    threading.Thread(target=serve, daemon=True).start()
    return listener.getsockname()[1]
