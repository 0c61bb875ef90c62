package io.kringle.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * Reserves local addresses for tests: for a node that is configured before it starts, for a node
 * that restarts at its address, or as an address that refuses connections.
 *
 * <p>A port that was merely free a moment ago may be assigned to a concurrent test. Each port
 * therefore keeps an established connection until this JVM exits. The system does not assign such a
 * port, but a server with {@code SO_REUSEADDR} can still listen on it.
 */
public final class FreeAddresses {
  private static final Queue<Socket> RESERVATIONS = new ConcurrentLinkedQueue<>();

  private FreeAddresses() {}

  /** Returns a local address on which nothing listens. */
  public static String one() {
    return "127.0.0.1:" + reservePort();
  }

  /** Returns distinct local addresses on which nothing listens. */
  public static List<String> of(int count) {
    return Stream.generate(FreeAddresses::one).limit(count).toList();
  }

  private static int reservePort() {
    try (ServerSocket server = new ServerSocket()) {
      InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
      server.setReuseAddress(true);
      server.bind(new InetSocketAddress(loopback, 0));
      RESERVATIONS.add(new Socket(loopback, server.getLocalPort()));
      RESERVATIONS.add(server.accept());
      return server.getLocalPort();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
