package io.kringle.transport.tcp;

import static java.util.Objects.requireNonNull;

import io.kringle.codec.LivenessProbe;
import io.kringle.codec.LivenessReply;
import io.kringle.codec.UnknownType;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps a member away from members of stored format 1, whose messages it would misread. They greet
 * as those of format 2 do, so each connection of that protocol version begins with a message that
 * only format 2 knows. The peer's messages wait for the verdict. Confined to the event loop.
 */
final class FormatProbes {
  private static final int AMBIGUOUS_VERSION = 1;
  private static final int PROBE_TYPE = 466;

  /** "The topic 'format.probe' is crowded", which a member ignores. */
  private static final String PROBE = "d2030c666f726d61742e70726f626500";

  /** For all peers together; twice what one of them queues for sending. */
  private static final int MAX_WAITING_BYTES = 16 << 20;

  private static final int MESSAGE_OVERHEAD = 256;

  private final TransportContext context;
  private final Set<Connection> connections;

  /** The deliveries that wait, by peer: the reply may arrive on any of its connections. */
  private final Map<Id, List<Delivery>> waiting = new HashMap<>();

  private long waitingBytes;

  private record Delivery(Runnable action, int bytes) {}

  FormatProbes(TransportContext context, Set<Connection> connections) {
    this.context = context;
    this.connections = connections;
  }

  /** Probes the peer if its format is in doubt. */
  void opened(Connection connection) {
    if (connection.hello().maxVersion() == AMBIGUOUS_VERSION
        && !connection.peer().isClient()
        && !context.self().isClient()) {
      waiting.computeIfAbsent(connection.peer().id(), _ -> new ArrayList<>());
      connection.sendNow(HexFormat.of().parseHex(PROBE));
      // Peers reply in order, so this reply shows that the probe has drawn no complaint.
      connection.sendNow(new LivenessProbe());
    }
  }

  boolean isPending(Peer peer) {
    return !waiting.isEmpty() && waiting.containsKey(peer.id());
  }

  /** Takes a message of a {@linkplain #isPending pending} peer; {@code delivery} may never run. */
  void received(Peer from, Message message, int bytes, Runnable delivery) {
    if (message instanceof UnknownType(int type) && type == PROBE_TYPE) {
      refuse(from);
    } else if (message instanceof LivenessReply) {
      remove(from).forEach(earlier -> earlier.action().run());
      delivery.run();
    } else if (waitingBytes + bytes + MESSAGE_OVERHEAD > MAX_WAITING_BYTES) {
      fail(from, "it has not answered the question for its format");
    } else {
      waitingBytes += bytes + MESSAGE_OVERHEAD;
      requireNonNull(waiting.get(from.id())).add(new Delivery(delivery, bytes + MESSAGE_OVERHEAD));
    }
  }

  private List<Delivery> remove(Peer peer) {
    List<Delivery> deliveries = requireNonNull(waiting.remove(peer.id()));
    waitingBytes -= deliveries.stream().mapToLong(Delivery::bytes).sum();
    return deliveries;
  }

  /** Asks again on another connection of the peer, since the question may be lost. */
  void closed(Connection connection) {
    if (connection.isHandshakeComplete() && isPending(connection.peer())) {
      connectionsTo(connection.peer()).stream()
          .filter(Connection::isOpen)
          .findAny()
          .ifPresentOrElse(this::opened, () -> remove(connection.peer()));
    }
  }

  private void refuse(Peer peer) {
    String reason =
        ("%s runs Kringle 0.6.0 with format 1, and cannot work with this version: stop all nodes of"
                + " that format, and upgrade them together")
            .formatted(peer.endpoint());
    context.warnings().log(System.nanoTime(), reason);
    context.counters().refused(reason);
    fail(peer, reason);
  }

  private void fail(Peer peer, String reason) {
    connectionsTo(peer).forEach(connection -> connection.fail(reason));
  }

  private List<Connection> connectionsTo(Peer peer) {
    return connections.stream()
        .filter(it -> it.isHandshakeComplete() && it.peer().id().equals(peer.id()))
        .toList();
  }
}
