package io.kringle.replication.arcs.leader;

import io.kringle.common.Timer;
import io.kringle.common.io.Logs;
import io.kringle.replication.arcs.transfer.Audit;
import io.kringle.replication.arcs.transfer.Digests;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.RepairMessage;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * Periodically compares hashes of the records of all replicas, at the leader (anti-entropy). A
 * replica that differs from the majority repairs its records. Without differences, an audit costs
 * one log entry and one message per member.
 */
final class Auditor {
  private static final Logger LOG = Logs.get(Auditor.class);

  /** The minimum time that members get to reply, however frequent the audits. */
  private static final Duration MIN_TIMEOUT = Duration.ofSeconds(30);

  /**
   * The mean pause after an audit, for each voter, in multiples of the time that its reading
   * worked. A node has about as many replicas as an arc has voters, so audits average at most 1.25
   * % of a processor at any size.
   */
  private static final int PAUSE_FACTOR = 80;

  private final Replica replica;
  private final ReplicationContext node;
  private final Leadership leadership;
  private final Audit local;
  private final Map<Id, List<Long>> reports = new TreeMap<>();
  private Timer timer = Timer.NONE;
  private long round;
  private boolean isOpen;

  Auditor(Replica replica, Leadership leadership, Audit local) {
    this.local = local;
    this.replica = replica;
    this.leadership = leadership;
    this.node = replica.node;
  }

  void end() {
    timer.cancel();
    isOpen = false;
  }

  /** Adds jitter, so that a node's arcs are not audited simultaneously. */
  void scheduleNext() {
    isOpen = false;
    int voters = replica.configuration().voters().size();
    long pause = local.readingCost().toMillis() * PAUSE_FACTOR * voters;
    long mean = Math.max(node.config.auditEvery().toMillis(), pause);
    long wait = mean / 2 + node.world.random().nextLong(mean);
    timer = node.world.after(Duration.ofMillis(wait), this::audit);
  }

  private void audit() {
    boolean isDue = leadership.isSettled() && replica.configuration().voters().size() > 1;
    if (isDue) {
      reports.clear();
      round = node.world.random().nextLong();
      isOpen = true;
      timer = node.world.after(timeout(), this::timedOut);
      replica.append(new Entry.Audit(replica.term(), round));
    } else {
      scheduleNext();
    }
  }

  /** Returns the time that members get to reply. The next audit covers those that do not. */
  private Duration timeout() {
    Duration half = node.config.auditEvery().dividedBy(2);
    return half.compareTo(MIN_TIMEOUT) < 0 ? MIN_TIMEOUT : half;
  }

  /** The time to read grows with the arc, so no fixed timeout may cut the reading short. */
  private void timedOut() {
    if (local.isReading()) {
      timer = node.world.after(timeout(), this::timedOut);
    } else {
      judge();
    }
  }

  /** Gives the other members twice the time that this one has needed, if that is more. */
  private void awaitOthers() {
    Duration readingTime = local.readingTime();
    if (readingTime.multipliedBy(2).compareTo(timeout()) > 0) {
      timer.cancel();
      timer = node.world.after(readingTime, this::judge);
    }
  }

  void onDigests(Peer from, RepairMessage.AuditReport report) {
    if (isOpen && report.round() == round && replica.configurations.applied().votes(from)) {
      reports.put(from.id(), report.digests());
      boolean all =
          replica.configurations.applied().voters().stream()
              .allMatch(voter -> reports.containsKey(voter.id()) || node.isGone(voter));
      if (all) {
        timer.cancel();
        judge();
      } else if (from.equals(node.self())) {
        awaitOthers();
      }
    }
  }

  private void judge() {
    List<Long> own = reports.getOrDefault(node.self().id(), List.of());
    Digests parts = new Digests(replica.range());
    Optional<Integer> violation = Optional.empty();
    if (own.size() == parts.sums().size()) {
      reports.values().removeIf(digests -> digests.size() != own.size());
      for (int part = 0; part < own.size(); part++) {
        if (differsLocally(part, own.get(part))) {
          violation = Optional.of(part);
        } else {
          compare(parts, part, own.get(part));
        }
      }
    }
    scheduleNext();
    violation.ifPresent(part -> replica.damaged(parts.part(part)));
  }

  /** Whether the local part is corrupt, or more members agree on another digest. */
  private boolean differsLocally(int part, long own) {
    Map<Long, Integer> count = new TreeMap<>();
    reports.values().forEach(digests -> count.merge(digests.get(part), 1, Integer::sum));
    count.remove(Digests.DAMAGED);
    int here = count.getOrDefault(own, 0);
    return own == Digests.DAMAGED || count.values().stream().anyMatch(there -> there > here);
  }

  private void compare(Digests parts, int part, long own) {
    Arc range = parts.part(part);
    RepairMessage mismatch =
        new RepairMessage.DigestMismatch(
            replica.arc, replica.generation(), replica.term(), range.from(), range.to());
    reports.forEach((id, digests) -> {
      if (digests.get(part) != own) {
        LOG.warn(
            "The records of {} in {} differ from those of {}; requesting a repair",
            id,
            range,
            replica);
        replica.configuration().find(id).ifPresent(member -> node.send(member, mismatch));
      }
    });
  }
}
