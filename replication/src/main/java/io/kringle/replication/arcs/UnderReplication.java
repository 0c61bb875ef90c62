package io.kringle.replication.arcs;

import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.MemberProgress;
import io.kringle.ring.Event;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;

/**
 * Logs when all key ranges (arcs) that this node leads are fully replicated again. It logs one
 * event for all arcs, as each arc has its own events.
 *
 * <p>It only observes: nothing in the protocol depends on it.
 */
public final class UnderReplication {
  /** Members are added one by one, so an arc may briefly look complete between two of them. */
  private static final Duration STABLE_TIME = Duration.ofSeconds(3);

  private final ReplicationContext node;

  /** The start of the under-replication, which lasted until {@code whole}. */
  private Optional<Long> since = Optional.empty();

  private Optional<Long> whole = Optional.empty();

  public UnderReplication(ReplicationContext node) {
    this.node = node;
  }

  public void check(Collection<RaftGroup> groups) {
    long now = node.world.now();
    long led = groups.stream().filter(group -> group.replica.isLeader()).count();
    if (led == 0) {
      since = Optional.empty();
      whole = Optional.empty();
    } else if (groups.stream().anyMatch(this::lacksSomething)) {
      since = Optional.of(since.orElse(now));
      whole = Optional.empty();
    } else if (since.isPresent()) {
      whole = Optional.of(whole.orElse(now));
      if (now - whole.get() >= STABLE_TIME.toNanos()) {
        Duration lasted = Duration.ofNanos(whole.get() - since.get());
        node.world.report(
            Event.of("arcs-replicated").with("led", led).with("after", lasted.toSeconds() + "s"));
        since = Optional.empty();
        whole = Optional.empty();
      }
    }
  }

  private boolean lacksSomething(RaftGroup group) {
    Optional<Leadership> lead = group.leadership();
    if (lead.isEmpty()) {
      return false;
    }
    Configuration now = group.replica.configuration();
    int wanted = Math.min(node.config.replicas(), node.ring.leafSet().peers().size() + 1);
    return !lead.get().isSettled()
        || now.voters().size() < wanted
        || !now.learners().isEmpty()
        || now.voters().stream()
            .anyMatch(voter -> !node.isPresent(voter) || isInstalling(lead.get(), voter));
  }

  private static boolean isInstalling(Leadership lead, Peer voter) {
    return lead.progress(voter).filter(MemberProgress::isInstallingSnapshot).isPresent();
  }
}
