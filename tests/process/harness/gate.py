"""A proxy that holds native frames of one kind back, so that a test can act before the client's next step.

It forwards whole frames. Each connection has two threads, which end with it.
"""
import socket
import struct
import threading

from native_client import KINDS


class Gate:
    """Clients connect to `port`. `reached` is set when a frame of
    `kind` arrives at the gate, which forwards it once `open` is set."""

    def __init__(self, kind, becomes=None):
        """`becomes` is a number that replaces the kind of those frames, so that the broker does not know them."""
        self.kind, self.becomes, self.reached, self.open = KINDS[kind], becomes, threading.Event(), threading.Event()
        self.broker_port = None
        self.answered_bytes = 0
        self.sockets = []
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def close(self):
        self.open.set()
        for one in (self.listener, *self.sockets):
            self._end(one)
            one.close()

    def move_to(self, kind):
        """Lets the held frame pass, and holds those of another kind from now on."""
        held, self.kind, self.open = self.open, KINDS[kind], threading.Event()
        self.reached.clear()
        held.set()

    def cut(self):
        """Ends all connections, and closes the gate for the connections that replace them."""
        self.open.clear()
        self.reached.clear()
        for one in self.sockets:
            self._end(one)

    @staticmethod
    def _end(one):
        try:
            one.shutdown(socket.SHUT_RDWR)
        except OSError:
            pass  # the other side has closed it already

    def _accept(self):
        while True:
            try:
                client, _ = self.listener.accept()
            except OSError:
                return
            broker = socket.create_connection(("127.0.0.1", self.broker_port))
            self.sockets += [client, broker]
            threading.Thread(target=self._forward, args=(client, broker, True), daemon=True).start()
            threading.Thread(target=self._forward, args=(broker, client, False), daemon=True).start()

    def _forward(self, source, target, held):
        stream = source.makefile("rb")
        try:
            while len(prefix := stream.read(16)) == 16:
                size, _, kind = struct.unpack_from("<IIH", prefix)
                if not held:
                    self.answered_bytes += size
                if held and kind == self.kind:
                    opened = self.open
                    self.reached.set()
                    opened.wait()
                    if self.becomes:
                        prefix = prefix[:8] + struct.pack("<H", self.becomes) + prefix[10:]
                target.sendall(prefix + stream.read(size - 12))
        except OSError:
            pass  # the thread of the other direction ends that side
        self._end(target)
