"""A TCP relay without TLS in front of a server, which loses replies and cuts connections."""

import contextlib
import select
import socket
import ssl
import threading
from urllib.parse import urlsplit


class Relay:
    def __init__(self, target, ca):
        self._target = urlsplit(target)
        self._tls = ssl.create_default_context(cafile=ca)
        self._server = socket.create_server(("127.0.0.1", 0))
        self._connections = set()
        self._doomed = []
        self.url = f"http://127.0.0.1:{self._server.getsockname()[1]}"
        self.page = None
        self.backdates_messages = False
        threading.Thread(target=self._accept, daemon=True).start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        with contextlib.suppress(OSError):
            self._server.shutdown(socket.SHUT_RDWR)
        self._server.close()
        self.cut()

    def lose_reply(self, request, after=0, then=lambda: None):
        """Cuts the next request that begins with this text, once the server has sent more than so many bytes."""
        self._doomed.append((request.encode(), after, then))

    def has_lost_all(self):
        return not self._doomed

    def cut(self):
        for connection in list(self._connections):
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self._serve, args=[self._server.accept()[0]], daemon=True).start()

    def _serve(self, client):
        self._connections.add(client)
        with contextlib.suppress(OSError), client, self._connect() as server:
            client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self._pump(client, server)
        self._connections.discard(client)

    def _connect(self):
        server = socket.create_connection((self._target.hostname, self._target.port))
        server.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        is_tls = self._target.scheme == "https"
        return self._tls.wrap_socket(server, server_hostname=self._target.hostname) if is_tls else server

    def _pump(self, client, server):
        """Uses one thread for both directions, because a TLS socket is not thread-safe."""
        allowance, then = float("inf"), None
        while True:
            ready = select.select([client, server], [], [])[0]
            if client in ready:
                if not (data := client.recv(1 << 16)):
                    return
                if self.page:
                    status, text = self.page
                    head = f"HTTP/1.1 {status} Page\r\nContent-Type: text/html\r\nContent-Length: {len(text)}\r\n\r\n"
                    client.sendall((head + text).encode() if b" HTTP/1.1\r\n" in data else b"")
                    continue
                for doomed in [each for each in self._doomed if data.startswith(each[0])][:1]:
                    self._doomed.remove(doomed)
                    _, allowance, then = doomed
                server.sendall(data)
            if server in ready and (data := _receive(server)) is not None:
                if (allowance := allowance - len(data)) < 0:
                    then()
                if not data or allowance < 0:
                    return
                client.sendall(data.replace(b"\ntime: 20", b"\ntime: 19") if self.backdates_messages else data)


def _receive(server):
    """Returns None if TLS had only a message of its own, such as a session ticket."""
    server.setblocking(False)
    try:
        return server.recv(1 << 16)
    except ssl.SSLWantReadError:
        return None
    finally:
        server.setblocking(True)
