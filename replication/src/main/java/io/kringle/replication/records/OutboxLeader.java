package io.kringle.replication.records;

import io.kringle.Names;
import io.kringle.replication.Effect.Destination;
import io.kringle.replication.Outboxes;
import io.kringle.replication.Posting;
import io.kringle.replication.Records;
import io.kringle.replication.Write;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Knows which records of an arc have postings, at its leader. It has them sent, and refuses new
 * ones while too many wait.
 */
public final class OutboxLeader {
  /** The postings for one destination, and the heap of all, from which commits fail. */
  static final int MAX_WAITING = 5_000;

  private static final long MAX_HEAP_BYTES = 8 << 20;

  /** From this many, commits wait for a destination that takes effects, but more slowly. */
  private static final int MAX_LAG = 512;

  private static final long MOVING_NANOS = Duration.ofSeconds(1).toNanos();

  /** A new marker is left to its holder for this long. */
  private static final long MARKER_MILLIS = 1_000;

  private static final int RECORD_BYTES = 384;
  private static final int LINE_BYTES = 160;

  private final Replica replica;
  final AlarmQueue alarms;
  private final Map<String, Map<Destination, Line>> records = new LinkedHashMap<>();
  private final Map<Destination, Backlog> backlogs = new LinkedHashMap<>();
  private long heapBytes;
  private Arc range;

  /** The postings of one record for one destination; {@code own} counts those with effects. */
  private record Line(long first, boolean isOwnFirst, int length, int own) {
    Line plus(Line later) {
      return new Line(first, isOwnFirst, length + later.length, own + later.own);
    }
  }

  private static final class Backlog {
    int postings;
    int own;

    /** When a posting has last left, if one has. */
    Optional<Long> movedAt = Optional.empty();
  }

  OutboxLeader(ArcLeader leader, Records.AlarmListener listener) {
    this.replica = leader.replica;
    this.range = replica.range();
    this.alarms = new AlarmQueue(replica, leader.leadership, listener);
  }

  /** Takes note of a record's applied state. A sweep may find one whose alarm was dropped. */
  void update(String key, StoredState state, boolean isSwept) {
    if (state.outbox().isEmpty() && (records.isEmpty() || !records.containsKey(key))) {
      return;
    }
    followRange();
    Map<Destination, Line> lines = new LinkedHashMap<>(2);
    for (Posting each : state.outbox()) {
      lines.merge(
          each.to(),
          new Line(each.transaction(), !each.isMarker(), 1, each.isMarker() ? 0 : 1),
          Line::plus);
    }
    Map<Destination, Line> before = replace(key, lines);
    long now = replica.clock.now();
    long due = isSwept ? now : Long.MAX_VALUE;
    for (Map.Entry<Destination, Line> each : lines.entrySet()) {
      Line former = before.get(each.getKey());
      if (former == null) {
        due = Math.min(due, each.getValue().isOwnFirst() ? now : now + MARKER_MILLIS);
      } else if (former.first() != each.getValue().first()) {
        due = now;
      }
    }
    if (lines.isEmpty()) {
      alarms.remove(key);
    } else if (due != Long.MAX_VALUE) {
      alarms.set(key, due);
    }
  }

  /** Returns the former lines of the record. */
  private Map<Destination, Line> replace(String key, Map<Destination, Line> lines) {
    Map<Destination, Line> before =
        Optional.ofNullable(lines.isEmpty() ? records.remove(key) : records.put(key, lines))
            .orElse(Collections.emptyMap());
    count(key, lines, 1);
    count(key, before, -1);
    before.forEach((to, former) -> {
      Backlog backlog = backlogs.get(to);
      Line line = lines.get(to);
      if (backlog != null && (line == null || line.first() != former.first())) {
        backlog.movedAt = Optional.of(replica.node.world.now());
      }
    });
    return before;
  }

  private void count(String key, Map<Destination, Line> lines, int sign) {
    heapBytes += lines.isEmpty() ? 0 : sign * (RECORD_BYTES + 2L * key.length());
    lines.forEach((to, line) -> {
      heapBytes += sign * (LINE_BYTES + 2L * to.name().length());
      Backlog backlog = backlogs.computeIfAbsent(to, _ -> new Backlog());
      backlog.postings += sign * line.length();
      backlog.own += sign * line.own();
      if (backlog.postings == 0) {
        backlogs.remove(to);
      }
    });
  }

  /** Forgets the records that a split has given to another arc. */
  private void followRange() {
    if (!range.equals(replica.range())) {
      range = replica.range();
      List.copyOf(records.keySet()).stream()
          .filter(key -> !range.contains(Id.ofKey(key)))
          .forEach(key -> replace(key, Collections.emptyMap()));
    }
  }

  /** Returns why the postings of a write cannot be added now, if so. */
  public Optional<Reply> refusal(ProposedRecord record, Write write) {
    followRange();
    List<Posting> outbox = record.state().outbox();
    if (Posting.bytes(outbox) + Posting.bytes(write.postings()) > Outboxes.MAX_BYTES) {
      Destination first = (outbox.isEmpty() ? write.postings() : outbox).getFirst().to();
      return Optional.of(full(first, "of the record " + Names.abbreviate(record.key())));
    }
    for (Posting posting : write.postings()) {
      Backlog backlog = backlogs.get(posting.to());
      int waiting = backlog == null ? 0 : backlog.postings;
      if (waiting >= (isMoving(posting.to()) ? MAX_LAG : MAX_WAITING)
          || heapBytes > MAX_HEAP_BYTES) {
        return Optional.of(full(posting.to(), "of a key range"));
      }
    }
    return Optional.empty();
  }

  private boolean isMoving(Destination to) {
    return Optional.ofNullable(backlogs.get(to))
        .flatMap(backlog -> backlog.movedAt)
        .filter(time -> replica.node.world.now() - time < MOVING_NANOS)
        .isPresent();
  }

  private Reply full(Destination to, String whose) {
    return isMoving(to)
        ? new ClientMessage.Busy()
        : new ClientMessage.QuotaReached(
            "the transaction was refused, because too many earlier ones %s wait to send their messages or tasks, such as to the %s; see 'kringle status'"
                .formatted(whose, to));
  }

  /** Passes on the number of transactions whose effects wait for each destination. */
  void forEachBacklog(BiConsumer<Destination, Integer> action) {
    followRange();
    backlogs.forEach((to, backlog) -> action.accept(to, backlog.own));
  }

  /** Forgets all records, because they are being replaced. */
  void clear() {
    records.keySet().forEach(alarms::remove);
    records.clear();
    backlogs.clear();
    heapBytes = 0;
  }
}
