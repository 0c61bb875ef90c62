package io.kringle.replication.arcs;

import io.kringle.common.Timer;
import io.kringle.replication.context.MemberDisks.Disk;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.DiskMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Asks Raft peers how many writes this node's disk once held, and counts their replies for {@link
 * DiskCheck}. The witnesses are the voters of this node's groups. Counting the voters of a group
 * queries all new ones concurrently.
 */
final class DiskWitnesses {
  private static final long MIN_RETRY_MILLIS = 300;
  private static final long MAX_RETRY_MILLIS = 2_000;

  private final ReplicationContext node;
  private final Supplier<DiskMessage> notice;
  private final Runnable retry;

  /** Each incarnation counts separately, as groups may have different ones. */
  private final Map<Disk, Witness> witnesses = new LinkedHashMap<>();

  private Timer timer = Timer.NONE;
  private long timeout = MIN_RETRY_MILLIS;

  private record Witness(Peer peer, long sentAt, boolean hasReplied) {}

  /** {@code retry} runs some time after a query, and must call {@link #beginRound}. */
  DiskWitnesses(ReplicationContext node, Supplier<DiskMessage> notice, Runnable retry) {
    this.node = node;
    this.notice = notice;
    this.retry = retry;
  }

  /** Starts a round of queries, with only the witnesses that still matter. */
  void beginRound(Predicate<Peer> matters) {
    timer.cancel();
    timer = Timer.NONE;
    witnesses.values().removeIf(each -> !matters.test(each.peer()));
  }

  /** Queries a peer, unless it is a witness already. */
  private void add(Peer peer) {
    Witness witness = new Witness(peer, node.world.now(), false);
    if (witnesses.putIfAbsent(Disk.of(peer), witness) == null) {
      query(witness);
    }
  }

  void queryAll() {
    witnesses.values().stream().filter(each -> !each.hasReplied()).forEach(this::query);
  }

  /** Sends a changed notice to all witnesses, without awaiting replies. */
  void tellAll() {
    witnesses.values().forEach(each -> node.transmit(each.peer(), notice.get()));
  }

  /** Asks a peer that has just restarted again, unless it has replied. */
  void queryAgain(Peer peer) {
    Witness witness = witnesses.get(Disk.of(peer));
    if (witness != null && !witness.hasReplied()) {
      query(witness);
    }
  }

  private void query(Witness witness) {
    node.transmit(witness.peer(), notice.get());
    if (timer.equals(Timer.NONE)) {
      timer = node.world.after(Duration.ofMillis(timeout), retry);
      timeout = Math.min(MAX_RETRY_MILLIS, 2 * timeout);
    }
  }

  /** Records a reply; returns whether its sender is a witness. */
  boolean replied(Peer from) {
    witnesses.computeIfPresent(
        Disk.of(from), (name, old) -> new Witness(old.peer(), old.sentAt(), true));
    return witnesses.containsKey(Disk.of(from));
  }

  private Stream<Witness> others(Configuration group) {
    List<Peer> others = group.voters().stream().filter(voter -> !node.isSelf(voter)).toList();
    others.forEach(this::add);
    return others.stream().map(Disk::of).map(witnesses::get);
  }

  /** Whether a majority has replied, and the rest have had this long. */
  boolean isHeard(Configuration group, Duration patience) {
    long askedBy = node.world.now() - patience.toNanos();
    return hasMajority(group)
        && others(group).allMatch(each -> each.hasReplied() || each.sentAt() <= askedBy);
  }

  boolean haveAllReplied(Configuration group) {
    return others(group).allMatch(Witness::hasReplied);
  }

  boolean hasMajority(Configuration group) {
    int own = group.votes(node.self()) ? 1 : 0;
    return others(group).filter(Witness::hasReplied).count() + own >= group.majority();
  }
}
