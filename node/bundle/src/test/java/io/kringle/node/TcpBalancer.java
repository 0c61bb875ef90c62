package io.kringle.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;

/** A TCP proxy that chooses the backend of each connection by its first byte. */
final class TcpBalancer implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final IntUnaryOperator backend;

  private interface Job {
    void run() throws IOException;
  }

  /** {@code backend} maps the first byte to a local port. */
  TcpBalancer(IntUnaryOperator backend) throws IOException {
    this.backend = backend;
    start(this::accept);
  }

  /** Starts a load balancer without health checks. */
  static TcpBalancer roundRobin(List<Integer> ports) throws IOException {
    AtomicInteger turn = new AtomicInteger();
    return new TcpBalancer(first -> ports.get(turn.getAndIncrement() % ports.size()));
  }

  String address() {
    return "127.0.0.1:" + server.getLocalPort();
  }

  private void accept() throws IOException {
    while (!server.isClosed()) {
      Socket client = server.accept();
      sockets.add(client);
      start(() -> serve(client));
    }
  }

  private void serve(Socket client) throws IOException {
    try (client) {
      int first = client.getInputStream().read();
      try (Socket next = new Socket(InetAddress.getLoopbackAddress(), backend.applyAsInt(first))) {
        client.setTcpNoDelay(true);
        next.setTcpNoDelay(true);
        next.getOutputStream().write(first);
        start(() -> copy(next, client));
        copy(client, next);
      }
    }
  }

  private static void copy(Socket from, Socket to) throws IOException {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    }
  }

  private static void start(Job job) {
    Thread thread =
        new Thread(
            () -> {
              try {
                job.run();
              } catch (IOException closed) {
                // The connection, or the balancer, has ended.
              }
            },
            "balancer");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
