package io.kringle.replication.arcs;

import io.kringle.common.BoundedMap;
import io.kringle.common.io.Logs;
import io.kringle.replication.Integrity;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ElectionMessage;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.RecoveryMessage;
import io.kringle.replication.messages.RepairMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.PastSplit;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Verifies that the sender of a message belongs to the Raft group that it addresses. Members of any
 * configuration in the replica's log are accepted. A non-member's message changes nothing; at most
 * it triggers a {@link ConfigurationLookup}, and this node acts on the confirmed result.
 *
 * <p>Invariants: nothing is erased, led or persisted because of a node that is in neither a known
 * nor a confirmed configuration. No message raises the term by more than {@value #MAX_TERM_JUMP},
 * or the generation by more than {@value #MAX_GENERATION_JUMP}, beyond what is known or confirmed.
 * Each arc has one lookup at a time, and there are at most {@value #MAX_LOOKUPS} in total.
 */
public final class SenderVerification {
  private static final Logger LOG = Logs.get(SenderVerification.class);

  /** A live, reachable replica is not expected to miss this many elections. */
  static final long MAX_TERM_JUMP = 1L << 20;

  /** Nor this many membership changes. */
  private static final long MAX_GENERATION_JUMP = 1L << 10;

  private static final int MAX_LOOKUPS = 256;

  /** An unconfirmed sender triggers no further lookup for this long. */
  private static final long BACK_OFF = Duration.ofMillis(500).toNanos();

  /** When a confirmation expires, the replica has entries that say the same. */
  private static final long CONFIRMATION_TTL = Duration.ofMinutes(1).toNanos();

  private final ReplicationContext node;
  private final StaleReplicaCheck staleReplicas;

  private final Map<Long, ConfigurationLookup> inFlight = new TreeMap<>();

  /** Per sender, so that one unconfirmed sender does not block another. */
  private final Map<Sender, Long> backOffUntil = new BoundedMap<>(MAX_LOOKUPS);

  private final Map<Long, Confirmed> confirmed = new TreeMap<>();

  private record Sender(long arc, Id by) {}

  private record Confirmed(
      RaftGroup group, List<Peer> members, long term, long generation, long until) {}

  public SenderVerification(ReplicationContext node, StaleReplicaCheck staleReplicas) {
    this.node = node;
    this.staleReplicas = staleReplicas;
  }

  public void expire() {
    long now = node.world.now();
    backOffUntil.values().removeIf(until -> until - now <= 0);
    confirmed.values().removeIf(each -> each.until() - now <= 0 || !each.group().replica.isAlive());
  }

  /** Whether a node is a member according to the replica's log or a confirmation. */
  public boolean isKnown(RaftGroup group, Peer peer) {
    return group.replica.configurations.contains(peer)
        || confirmation(group)
            .filter(each -> Configuration.contains(each.members(), peer))
            .isPresent();
  }

  private Optional<Confirmed> confirmation(RaftGroup group) {
    return Optional.ofNullable(confirmed.get(group.replica.arc))
        .filter(each -> each.group().equals(group) && each.until() - node.world.now() > 0);
  }

  /** Dispatches a message if its sender is a member, possibly after a lookup. */
  public void received(RaftGroup group, Peer from, ReplicationMessage message) {
    if (!group.replica.isAlive()) {
      if (group.replica.isBroken() && message instanceof ElectionMessage.Ping) {
        group.inbox.received(from, message);
      }
      return;
    }
    if (!(message instanceof MemberMessage.Away)) {
      group.absenceNotices.heardFrom(from);
    }
    if (accepts(group, from, message)) {
      group.inbox.received(from, message);
    }
  }

  private boolean accepts(RaftGroup group, Peer from, ReplicationMessage message) {
    if (isHarmless(group, message) || (isKnown(group, from) && isInReach(group, message))) {
      return true;
    }
    if (message instanceof ElectionMessage.RequestVote request
        && !group.replica.configuration().includes(from)) {
      group.replica.notifyRemoved(from, request.generation());
    }
    if (isHint(group, message)) {
      verify(group, from, message, () -> received(group, from, message));
    }
    return false;
  }

  /** Whether a message causes only a reply, as does that of a deposed leader. */
  private static boolean isHarmless(RaftGroup group, ReplicationMessage message) {
    return message instanceof ElectionMessage.Ping
        || message instanceof MemberMessage.StaleCheck
        || message instanceof RepairMessage.RepairRequest
        || message instanceof MemberMessage.Leave
        || (isOfLeader(message) && message.term() < group.replica.term());
  }

  static boolean isOfLeader(ReplicationMessage message) {
    return message instanceof LogMessage.Append
        || message instanceof SnapshotMessage.InstallSnapshot
        || message instanceof SnapshotMessage.Chunk;
  }

  private static boolean isHint(RaftGroup group, ReplicationMessage message) {
    boolean isOfAny =
        isOfLeader(message)
            || message instanceof ElectionMessage.RequestVote
            || message instanceof MemberMessage.Removed;
    return isOfAny && message.generation() >= group.replica.generation();
  }

  private boolean isInReach(RaftGroup group, ReplicationMessage message) {
    return isInReach(group, message, 0, 0)
        || confirmation(group)
            .filter(each -> isInReach(group, message, each.term(), each.generation()))
            .isPresent();
  }

  /** Whether a message's term and generation are near the known or confirmed ones. */
  static boolean isInReach(
      RaftGroup group, ReplicationMessage message, long term, long generation) {
    return message.term() - Math.max(group.replica.term(), term) <= MAX_TERM_JUMP
        && message.generation() - Math.max(group.replica.generation(), generation)
            <= MAX_GENERATION_JUMP;
  }

  /** Verifies a recovery from any sender, as no replica knows its lineage. */
  void recovered(RaftGroup group, Peer from, RecoveryMessage.Recovered message) {
    verify(group, from, message, () -> {});
  }

  private void verify(RaftGroup group, Peer from, ReplicationMessage message, Runnable again) {
    List<Peer> members = new ArrayList<>(group.replica.configurations.members());
    members.add(from);
    MessageChecks about =
        new MessageChecks(group, from, message, staleReplicas.isUnconfirmed(group));
    lookUp(
        new Sender(about.arc(), from.id()),
        about,
        members,
        report -> confirm(about, report, again));
  }

  /** Runs {@code accept} if the members of an offered arc confirm this node's membership. */
  void invited(Peer from, SnapshotMessage.InstallSnapshot offer, Runnable accept) {
    lookUp(
        new Sender(offer.arc(), from.id()),
        new OfferChecks(node.self(), from, offer),
        offer.configuration().voters(),
        report -> accept.run());
  }

  private void lookUp(
      Sender sender,
      ConfigurationLookup.Checks terms,
      List<Peer> members,
      Consumer<ConfigurationReport> useful) {
    long arc = sender.arc();
    Long until = backOffUntil.get(sender);
    boolean rests = until != null && until - node.world.now() > 0;
    if (rests || inFlight.containsKey(arc) || inFlight.size() >= MAX_LOOKUPS) {
      return;
    }
    ConfigurationLookup lookup =
        new ConfigurationLookup(
            node,
            terms,
            report -> {
              inFlight.remove(arc);
              report.ifPresentOrElse(
                  useful, () -> backOffUntil.put(sender, node.world.now() + BACK_OFF));
            });
    inFlight.put(arc, lookup);
    lookup.begin(members);
  }

  private void confirm(MessageChecks about, ConfigurationReport report, Runnable again) {
    RaftGroup group = about.group();
    if (!group.replica.isAlive()) {
      return;
    }
    Optional<RecoveryFence> fence = report.fenceOver(group.replica);
    Optional<PastMerge> successor = about.successor(report);
    List<PastSplit> splits =
        report.arc() == group.replica.arc ? report.reply().splits() : List.of();
    if (fence.isPresent() && fence.get().hasEmptied(group.replica.generation())) {
      LOG.warn(
          "Setting aside the local replica of {}: its key range was declared empty in this node's"
              + " absence, as reported by {}. 'kringle status' says how to get its data",
          group,
          report.by());
      group.setAside(OptionalLong.of(fence.get().generation()));
    } else if (fence.isPresent()
        && fence.get().isOutdatedBy(group.replica.configurations.applied())) {
      group
          .leadership()
          .ifPresentOrElse(
              lead -> lead.resumeAbove(fence.get().generation()), group.availability::rivalled);
    } else if (fence.isPresent() && report.reply().leaderless()) {
      // Only a leader shows that the new lineage still has the data.
      group.superseded();
    } else if (fence.isPresent() && mayHaveLostWrites(group.replica, fence.get())) {
      group.setAsideLostWrites(OptionalLong.of(fence.get().generation()));
    } else if (fence.isPresent()) {
      LOG.warn(
          "Discarding the local replica of {}: its key range was recovered from another replica"
              + " after losing its majority, as reported by {}",
          group,
          report.by());
      if (group.replica.integrity() == Integrity.DIVERGED) {
        // Its log cannot tell which arcs were split off meanwhile, and those may need its vote.
        node.doubts.cast(group.replica.range());
      }
      group.discard(splits, fence.get().generation());
    } else if (successor.isPresent()) {
      node.replicas.merged(successor.get(), group.replica.arc, splits, about.histories());
    } else if (report.excludes(group.replica) && about.message() instanceof MemberMessage.Removed) {
      group.leave(splits, report.generation(), about.histories());
    } else if (report.excludes(group.replica)) {
      // The reply has the group's history, without which nothing is deleted.
      staleReplicas.checkAt(report.by(), group.replica);
    } else {
      confirmed.put(
          group.replica.arc,
          new Confirmed(
              group,
              report.members(),
              report.term(),
              report.generation(),
              node.world.now() + CONFIRMATION_TTL));
      again.run();
    }
  }

  /**
   * Whether a replica may have acknowledged writes that a lineage lacks. An arc that has resumed by
   * itself has compared the logs of all its voters. An operator's recovery has not, so even the
   * uncommitted end of this log counts.
   */
  private static boolean mayHaveLostWrites(Replica replica, RecoveryFence fence) {
    return fence.origin() != 0
        ? replica.hasOwnHistory() && !fence.includes(replica.lastApplied())
        : replica.isInstalling() || !replica.writesOnlyWithin(fence);
  }
}
