package io.kringle.node.process;

import io.kringle.common.io.Logs;
import io.kringle.node.NodeStack;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.entry.RingMemory;
import io.kringle.replication.ArcStatus;
import io.kringle.ring.Arc;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.OtherRing;
import io.kringle.ring.RingListener;
import io.kringle.ring.membership.Membership;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Decides whether a node that has just started its own empty ring should join the ring of a seed
 * node instead. Nodes that start simultaneously with each other as seeds may each start a ring;
 * this class merges those rings.
 *
 * <p>A ring is <em>provisional</em> if it was started because no seed responded, and holds no
 * records. Of two provisional rings, the one with the higher id is abandoned. A provisional ring is
 * also abandoned for any other ring. Two rings with records stay separate, and health and log
 * report that.
 *
 * <p>A node knows that its ring holds no records if it sees the whole ring and the ring has no more
 * nodes than a record has replicas, because it would then hold every record itself. A node without
 * leaves may merely be cut off, so it must also be the only member of every arc.
 *
 * <p>A node that is alone in an empty ring also gives that up if another ring claims its address.
 */
final class ProvisionalRing implements RingListener {
  private static final Logger LOG = Logs.get(ProvisionalRing.class);

  /** The time that each node has for leaving an abandoned ring. */
  private static final Duration TURN = Duration.ofSeconds(3);

  private final NodeStack node;
  private final NodeConfig config;
  private final RingMemory memory;
  private final Runnable abandoned;
  private Optional<Long> abandoningSince = Optional.empty();
  private boolean isAbandoning;
  private Optional<OtherRing> warnedOf = Optional.empty();

  /**
   * Creates the listener; {@code abandoned} runs in the node's last step, once it has left its
   * ring.
   */
  ProvisionalRing(NodeStack node, NodeConfig config, RingMemory memory, Runnable abandoned) {
    this.memory = memory;
    this.node = node;
    this.config = config;
    this.abandoned = abandoned;
  }

  /** Returns whether this ring would be given up for another. */
  boolean isProvisional() {
    return !config.client()
        && (config.mayStartRing() || config.expect() > 0)
        && node.ring().leafSet().isWholeRing()
        && node.ring().leafSet().peers().size() < config.replicas()
        && (!node.ring().leafSet().peers().isEmpty() || isOnlyMember())
        && node.replication().isEmpty();
  }

  private boolean isOnlyMember() {
    List<ArcStatus> arcs = node.records().arcs();
    return node.ring().leafSet().peers().isEmpty()
        && arcs.stream().allMatch(arc -> arc.members().equals(List.of(node.ring().self())))
        && Arc.CIRCLE.firstOutside(arcs.stream().map(ArcStatus::arc).toList()).isEmpty();
  }

  @Override
  public void claimed(Endpoint member, String reason) {
    if (!isAbandoning && isOnlyMember() && node.replication().isEmpty()) {
      LOG.info("the ring of {} expects a member at this address, so this node joins it", member);
      abandon(() -> {
        memory.claimedBy(member);
        abandoned.run();
      });
    }
  }

  /** Hands over the leaderships and leaves the ring, unless the node turns out to hold data. */
  private void abandon(Runnable done) {
    isAbandoning = true;
    node.replication()
        .handover()
        .handOver(() -> {
          if (node.replication().isEmpty()) {
            ((Membership) node.ring()).leave(() -> {});
            done.run();
          } else {
            isAbandoning = false;
          }
        });
  }

  @Override
  public void anotherRing(Endpoint seed, Optional<OtherRing> ring, String reason) {
    Id own = node.ringId().orElseThrow();
    if (!isProvisional()) {
      warn(seed, ring, reason);
    } else if (!isAbandoning
        && ring.map(other -> other.prevailsOver(own)).orElse(true)
        && isItsTurn()) {
      LOG.info(
          "the seed node {} belongs to a different ring than this node, so this node now joins that"
              + " ring",
          seed);
      abandon(abandoned);
    }
  }

  /**
   * Nodes leave their ring one after the other, the highest id first. Each has to hand over its
   * votes to nodes that are still there.
   */
  private boolean isItsTurn() {
    long now = System.nanoTime();
    long since = abandoningSince.orElse(now);
    abandoningSince = Optional.of(since);
    Id self = node.ring().self().id();
    long before =
        node.ring().leafSet().peers().stream()
            .filter(leaf -> leaf.id().compareTo(self) > 0)
            .count();
    return now - since >= before * TURN.toNanos();
  }

  /** Logs each other ring once, unless that ring is about to be abandoned. */
  private void warn(Endpoint seed, Optional<OtherRing> ring, String reason) {
    if (ring.filter(OtherRing::provisional).isEmpty() && !warnedOf.equals(ring)) {
      warnedOf = ring;
      LOG.warn(
          "the seed {} is in another ring, and the two rings cannot merge: {}; choose one "
              + "of the rings, empty the data directories of its nodes, and restart them",
          seed,
          reason);
    }
  }
}
