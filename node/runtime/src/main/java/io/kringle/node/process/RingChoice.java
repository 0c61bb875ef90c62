package io.kringle.node.process;

import io.kringle.node.NodeStack;
import io.kringle.node.config.NodeConfig;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.OtherRing;
import io.kringle.ring.RingListener;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this node gives its ring up for that of a seed. Nodes that start at the same
 * moment, and name each other as seeds, may each start a ring. So they still end up in one.
 *
 * <p>A ring is <em>provisional</em> while it was started because no seed answered, and keeps no
 * records. Of two provisional rings, the one with the higher id is given up. A provisional ring is
 * also given up for any other. Two rings that both keep records stay two; the health and the log
 * say so.
 *
 * <p>A node knows that its ring keeps no records if it sees the whole ring, and the ring has no
 * more nodes than a record has replicas: each record would be here too.
 */
final class RingChoice implements RingListener {
  private static final Logger LOG = LoggerFactory.getLogger(RingChoice.class);

  /** How long each node of a ring that is given up has to leave it. */
  private static final Duration TURN = Duration.ofSeconds(3);

  private final NodeStack node;
  private final NodeConfig config;
  private final Runnable gaveWay;
  private Optional<Long> givesWaySince = Optional.empty();
  private boolean givingWay;
  private Optional<OtherRing> warnedOf = Optional.empty();

  /**
   * Makes a listener for seeds in other rings.
   *
   * @param gaveWay runs in the step in which the node has left its ring. The node runs no further
   *     step
   */
  RingChoice(NodeStack node, NodeConfig config, Runnable gaveWay) {
    this.node = node;
    this.config = config;
    this.gaveWay = gaveWay;
  }

  /** Returns whether this ring would be given up for another. */
  boolean isProvisional() {
    return (config.mayStartRing() || config.expect() > 0)
        && node.ring().leafSet().isWholeRing()
        && node.ring().leafSet().peers().size() < config.replicas()
        && node.keepsNothing();
  }

  @Override
  public void anotherRing(Endpoint seed, Optional<OtherRing> ring, String reason) {
    Id own = node.ringId().orElseThrow();
    if (!isProvisional()) {
      warn(seed, ring, reason);
    } else if (!givingWay
        && ring.map(other -> other.prevailsOver(own)).orElse(true)
        && isItsTurn()) {
      LOG.info("the seed {} is up, in another ring: joining that one", seed);
      givingWay = true;
      node.giveWay(gaveWay, () -> givingWay = false);
    }
  }

  /**
   * Nodes leave their ring one after the other, the highest id first. Each has to hand over its
   * votes to nodes that are still there.
   */
  private boolean isItsTurn() {
    long now = System.nanoTime();
    long since = givesWaySince.orElse(now);
    givesWaySince = Optional.of(since);
    Id self = node.ring().self().id();
    long before =
        node.ring().leafSet().peers().stream()
            .filter(leaf -> leaf.id().compareTo(self) > 0)
            .count();
    return now - since >= before * TURN.toNanos();
  }

  /** Logs each other ring once, but not one that is about to be given up. */
  private void warn(Endpoint seed, Optional<OtherRing> ring, String reason) {
    if (ring.filter(OtherRing::provisional).isEmpty() && !warnedOf.equals(ring)) {
      warnedOf = ring;
      LOG.warn(
          "the seed {} is in another ring, and neither gives way: {}; empty the data"
              + " directory of the nodes of one ring, and start them again",
          seed,
          reason);
    }
  }
}
