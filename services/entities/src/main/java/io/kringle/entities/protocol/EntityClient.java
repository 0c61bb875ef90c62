package io.kringle.entities.protocol;

import io.kringle.common.Result;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Command;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Sends this node's commands to entities (keyed actors), with one {@link SendQueue} for each. */
final class EntityClient {
  final World world;
  final Routing routing;
  final OwnerCache owners;
  private final Map<EntityId, SendQueue> queues = new LinkedHashMap<>();

  /** Drawn on first use. */
  private long session;

  private long lastSequence;

  EntityClient(World world, RingView ring, Routing routing) {
    this.world = world;
    this.routing = routing;
    owners = new OwnerCache(ring);
  }

  Runnable send(
      EntityId entity, Command command, Duration timeout, Consumer<Result<Handled>> done) {
    if (lastSequence == 0) {
      session = world.random().nextLong();
    }
    return queues
        .computeIfAbsent(entity, absent -> new SendQueue(this, entity, session))
        .add(++lastSequence, command, timeout, done);
  }

  void emptied(EntityId entity) {
    queues.remove(entity);
  }

  /** Stops waiting for a node that the ring has found dead. */
  void lost(Peer node) {
    owners.remove(node);
    List.copyOf(queues.values()).forEach(queue -> queue.abandon(node));
  }
}
