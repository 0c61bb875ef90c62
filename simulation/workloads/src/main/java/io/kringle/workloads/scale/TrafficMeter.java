package io.kringle.workloads.scale;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.node.Schemas;
import io.kringle.replication.service.collections.CollectionMessage;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.testkit.Simulation;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts each simulated network message for its sender and its receiver, under the type of the
 * innermost message that it carries.
 */
final class TrafficMeter implements Simulation.Watcher {
  private final KryoCodec codec = new KryoCodec(Schemas.all());
  private final Map<Class<?>, String> names = new HashMap<>();
  private final CostBreakdown messages = new CostBreakdown();
  private final CostBreakdown bytes = new CostBreakdown();

  CostBreakdown messages() {
    return messages;
  }

  CostBreakdown bytes() {
    return bytes;
  }

  @Override
  public void delivered(long now, Peer from, Peer to, Message message) {
    int size = codec.encodeToBuffer(message);
    String type = names.computeIfAbsent(innermost(message).getClass(), StateCensus::nameOf);
    messages.add(from.id(), type, 1);
    messages.add(to.id(), type, 1);
    bytes.add(from.id(), type, size);
    bytes.add(to.id(), type, size);
  }

  private Message innermost(Message message) {
    return switch (message) {
      case RoutingMessage.Hop hop -> inside(hop.body());
      case RoutingMessage.Relayed relayed -> inside(relayed.body());
      case RoutingMessage.Reply reply -> inside(reply.body());
      case CollectionMessage.CollectionRequest request -> inside(request.request());
      case CollectionMessage.CollectionReply reply -> inside(reply.answer());
      default -> message;
    };
  }

  private Message inside(Bytes body) {
    return innermost(codec.decode(body.array()));
  }
}
