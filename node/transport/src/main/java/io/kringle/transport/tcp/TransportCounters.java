package io.kringle.transport.tcp;

import java.util.Optional;

/** The mutable counters for the TCP transport's statistics. Confined to the event loop. */
final class TransportCounters {
  long framesIn;
  long framesOut;
  long bytesIn;
  long bytesOut;
  long droppedFull;
  long droppedTooLarge;
  long malformed;
  long dialBacks;
  private long refusedHandshakes;
  private Optional<String> lastRefusal = Optional.empty();

  void refused(String reason) {
    refusedHandshakes++;
    lastRefusal = Optional.of(reason);
  }

  TcpStats snapshot(int connections, long queuedBytes, int tunnels, long refusedTunnels) {
    return new TcpStats(
        connections,
        queuedBytes,
        framesIn,
        framesOut,
        bytesIn,
        bytesOut,
        droppedFull,
        droppedTooLarge,
        malformed,
        dialBacks,
        tunnels,
        refusedTunnels,
        refusedHandshakes,
        lastRefusal);
  }
}
