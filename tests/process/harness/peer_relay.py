"""Stands between the nodes of a cluster, and cuts one of them off without closing its connections, or delays what it hears."""
import contextlib
import functools
import pathlib
import select
import socket
import threading
import time

from broker import open_files

LATENCY_S = 0.3


def is_of_process(port, pid):
    """Whether the TCP socket with this local port belongs to the process."""
    rows = (line.split() for line in pathlib.Path("/proc/net/tcp").read_text().splitlines()[1:])
    sockets = {f"socket:[{row[9]}]" for row in rows if int(row[1].split(":")[1], 16) == port}
    return not sockets.isdisjoint(open_files(pid))


class PeerRelay:
    def __init__(self, test):
        self.test = test
        self.isolated = None  # a Broker
        self.distant = None  # a Broker that gets everything LATENCY_S late

    def address_for(self, target):
        """Returns an address that leads to the peer address `target`."""
        listener = socket.create_server(("127.0.0.1", 0))
        self.test.addCleanup(listener.close)
        self.test.addCleanup(listener.shutdown, socket.SHUT_RDWR)
        threading.Thread(target=self._accept, args=(listener, target), daemon=True).start()
        return f"127.0.0.1:{listener.getsockname()[1]}"

    def _accept(self, listener, target):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self._relay, args=(*listener.accept(), target), daemon=True).start()

    def _relay(self, near, source, target):
        host, port = target.split(":")
        with contextlib.suppress(OSError), near, socket.create_connection((host, int(port))) as far:
            # Reading /proc is slow on a busy machine, and a node dials again after a second. So it is read only during a fault.
            @functools.cache
            def is_an_end(node):
                return node.settings["peer.listen"] == target or node.running and is_of_process(source[1], node.process.pid)

            for side in (near, far):
                side.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while True:
                side = select.select([near, far], [], [])[0][0]
                data = side.recv(65536)
                if not data:
                    return
                isolated, distant = self.isolated, self.distant
                if distant is not None and is_an_end(distant) and (side is near) == (distant.settings["peer.listen"] == target):
                    time.sleep(LATENCY_S)
                if isolated is None or not is_an_end(isolated):
                    (far if side is near else near).sendall(data)
