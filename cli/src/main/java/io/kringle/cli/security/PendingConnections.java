package io.kringle.cli.security;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.kringle.common.io.ClientNetwork;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Protects the server that issues certificates from clients that connect and send nothing.
 * Thread-safe.
 *
 * <p>Bounds: {@value #MAX_PER_ADDRESS} per address (a /64 of IPv6), {@value #MAX_CONNECTIONS} in
 * total, each for {@link #TIMEOUT}. At a limit the oldest connection of the address with the most
 * is closed. Rejecting the newest would let idle connections lock out all clients behind one NAT.
 */
final class PendingConnections {
  static final int MAX_PER_ADDRESS = 32;
  static final int MAX_CONNECTIONS = 128;
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Oldest first. */
  private final Map<Socket, Instant> deadlines = new LinkedHashMap<>();

  synchronized void add(Socket socket, Instant now) {
    deadlines.put(socket, now.plus(TIMEOUT));
    List<Socket> largest =
        deadlines.keySet().stream()
            .collect(
                groupingBy(
                    each -> ClientNetwork.of(each.getInetAddress()), LinkedHashMap::new, toList()))
            .values()
            .stream()
            .max(Comparator.comparingInt(List::size))
            .orElseThrow();
    if (largest.size() > MAX_PER_ADDRESS || deadlines.size() > MAX_CONNECTIONS) {
      close(largest.get(0));
    }
  }

  /** Exempts a connection from the limits; returns false if it was closed already. */
  synchronized boolean remove(Socket socket) {
    return deadlines.remove(socket) != null;
  }

  synchronized void closeExpired(Instant now) {
    deadlines.entrySet().stream()
        .filter(entry -> !entry.getValue().isAfter(now))
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::close);
  }

  synchronized void close(Socket socket) {
    deadlines.remove(socket);
    closeQuietly(socket);
  }

  static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException ignored) {
      // The socket is unusable either way.
    }
  }
}
