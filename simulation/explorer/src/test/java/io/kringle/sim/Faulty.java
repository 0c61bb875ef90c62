package io.kringle.sim;

import io.kringle.common.Timer;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RingMessage;
import io.kringle.routing.messages.RoutingMessage;
import java.time.Duration;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Filters that plant bugs in membership and routing. */
public final class Faulty {
  private static final Id ONE = Id.ZERO.next();

  private Faulty() {}

  /** A bug: a message is never sent. */
  public static WorldFilter unsent(BiPredicate<Peer, Message> which) {
    return (self, world, node) -> unsent(world, which);
  }

  /** Plants that bug in one world. */
  public static World unsent(World world, BiPredicate<Peer, Message> which) {
    return new ForwardingWorld(world) {
      @Override
      public boolean send(Peer to, Message message) {
        return which.test(to, message) || super.send(to, message);
      }
    };
  }

  /** A bug: what is to happen after such a delay never does. */
  public static WorldFilter withoutTimers(Predicate<Duration> which) {
    return (self, world, node) ->
        new ForwardingWorld(world) {
          @Override
          public Timer after(Duration delay, Runnable task) {
            return which.test(delay) ? () -> {} : super.after(delay, task);
          }
        };
  }

  /**
   * A bug: a node that passes a message on takes the border of two arcs for one beside it, so that
   * of two nodes as near to a key the wrong one gets it. Other keys are as far from a border as not
   * to show it.
   */
  public static WorldFilter borderOffByOne() {
    return (self, world, node) ->
        new ForwardingWorld(world) {
          @Override
          public boolean send(Peer to, Message message) {
            return super.send(
                to, message instanceof RoutingMessage.Hop hop ? withLowerKey(hop) : message);
          }
        };
  }

  private static RoutingMessage.Hop withLowerKey(RoutingMessage.Hop hop) {
    return new RoutingMessage.Hop(
        hop.sequence(),
        hop.kind(),
        hop.key().minus(ONE),
        hop.origin(),
        hop.request(),
        hop.hops(),
        hop.body());
  }

  /**
   * A bug: a newcomer takes all nodes to which it announces itself for told at once, and is active
   * before they are.
   */
  public static WorldFilter activeBeforeItIsAnnounced() {
    return (self, world, node) ->
        new ForwardingWorld(world) {
          @Override
          public boolean send(Peer to, Message message) {
            if (message instanceof RingMessage.Probe probe && !probe.active()) {
              RingMessage answer = new RingMessage.ProbeReply(true, List.of(), "");
              after(Duration.ZERO, () -> node.get().received(to, answer));
            }
            return super.send(to, message);
          }
        };
  }
}
