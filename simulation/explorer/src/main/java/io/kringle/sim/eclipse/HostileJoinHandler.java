package io.kringle.sim.eclipse;

import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RingMessage;
import io.kringle.ring.membership.RingMessage.JoinReply;
import io.kringle.ring.membership.RingMessage.JoinRequest;
import io.kringle.ring.membership.RingMessage.Probe;
import io.kringle.ring.membership.RingMessage.ProbeReply;
import java.util.List;

/**
 * Answers join requests at a simulated attacker, and presents other attackers as the new node's
 * neighbours.
 */
final class HostileJoinHandler {
  /** The size of a leaf set. */
  private static final int LEAVES = 16;

  private final World world;
  private final ColludingNodes colluders;
  private final Id ringId;
  private final boolean isSilent;

  HostileJoinHandler(World world, ColludingNodes colluders, Id ringId, boolean isSilent) {
    this.world = world;
    this.colluders = colluders;
    this.ringId = ringId;
    this.isSilent = isSilent;
  }

  /** Handles a join message, and returns false for any other message. */
  boolean takes(Peer from, Message message) {
    if (message instanceof JoinRequest request && colluders.isNewcomer(request.joiner())) {
      Peer joiner = request.joiner();
      answer(joiner, new JoinReply(ringId, neighbours(joiner), List.of()));
      return true;
    }
    boolean isFooled = message instanceof RingMessage && colluders.isNewcomer(from);
    if (isFooled && message instanceof Probe) {
      answer(from, new ProbeReply(true, neighbours(from), ""));
    }
    return isFooled;
  }

  private void answer(Peer newcomer, Message lie) {
    if (!isSilent) {
      world.send(newcomer, lie);
    }
  }

  private List<Peer> neighbours(Peer newcomer) {
    return colluders.nearest(newcomer.id(), LEAVES);
  }
}
