package io.kringle.transport.tcp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kringle.ring.Endpoint;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A TCP proxy that records all bytes, and can forget its connections as a NAT does. */
final class Tap implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ByteArrayOutputStream seen = new ByteArrayOutputStream();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Set<Socket> silenced = ConcurrentHashMap.newKeySet();

  private interface Job {
    void run() throws IOException;
  }

  Tap() throws IOException {}

  Endpoint endpoint() {
    return new Endpoint("127.0.0.1", server.getLocalPort());
  }

  void forwardTo(Endpoint target) {
    start(() -> {
      while (!server.isClosed()) {
        Socket in = server.accept();
        Socket out = new Socket(target.host(), target.port());
        sockets.addAll(List.of(in, out));
        start(() -> copy(in, out));
        start(() -> copy(out, in));
      }
    });
  }

  private void copy(Socket from, Socket to) throws IOException {
    byte[] bytes = new byte[16_384];
    try {
      to.setTcpNoDelay(true);
      for (int n = from.getInputStream().read(bytes);
          n > 0;
          n = from.getInputStream().read(bytes)) {
        if (!silenced.contains(from)) {
          seen.write(bytes, 0, n);
          to.getOutputStream().write(bytes, 0, n);
        }
      }
    } finally {
      if (!silenced.contains(from)) {
        to.close();
      }
    }
  }

  private static void start(Job job) {
    Thread thread =
        new Thread(() -> {
          try {
            job.run();
          } catch (IOException closed) {
            // The connection, or the test, has ended.
          }
        });
    thread.setDaemon(true);
    thread.start();
  }

  String seen() {
    return seen.toString(ISO_8859_1);
  }

  /** Drops everything on the existing connections from now on, without closing them. */
  void silence() {
    silenced.addAll(sockets);
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
