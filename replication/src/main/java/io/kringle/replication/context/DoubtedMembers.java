package io.kringle.replication.context;

import io.kringle.replication.messages.stored.Configuration;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Tracks the Raft peers that report that their disk has lost writes, and so do not vote. Health and
 * recovery use this; elections and commits do not depend on it.
 *
 * <p>Holds only members of this node's groups, each for ten seconds after its last report.
 */
public final class DoubtedMembers {
  /** With so few voters, each has every committed entry, so a doubted member still votes. */
  public static final int PAIR = 2;

  private static final long VALID_NANOS = Duration.ofSeconds(10).toNanos();

  private final ReplicationContext node;
  private final Map<Peer, Long> reportedAt = new LinkedHashMap<>();

  DoubtedMembers(ReplicationContext node) {
    this.node = node;
  }

  /** Records a member's report on its own disk. */
  public void onReport(Peer member, boolean isDoubted) {
    reportedAt.values().removeIf(time -> !isRecent(time));
    reportedAt.keySet().removeIf(each -> Configuration.same(each, member));
    if (isDoubted && node.isGroupMember(member)) {
      reportedAt.put(member, node.world.now());
    }
  }

  /** Whether a voter of this configuration, possibly this node, may not vote. */
  public boolean isBarred(Peer voter, Configuration configuration) {
    return configuration.voters().size() > PAIR && isDoubted(voter);
  }

  private boolean isDoubted(Peer member) {
    return node.isSelf(member)
        ? node.memberDisks.ownDoubt().isPresent()
        : reportedAt.entrySet().stream()
            .anyMatch(
                each -> Configuration.same(each.getKey(), member) && isRecent(each.getValue()));
  }

  private boolean isRecent(long time) {
    return node.world.now() - time < VALID_NANOS;
  }
}
