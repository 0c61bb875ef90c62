package io.kringle.pubsub.protocol.group;

import io.kringle.GroupOptions;
import io.kringle.common.HandlerProgress;
import io.kringle.pubsub.messages.GroupMessage.MemberReport;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Tracks a consumer group's members and their unacknowledged messages, for dispatching. */
final class GroupMembers {
  private final TopicsContext context;

  /** Ordered from least to most recently served. */
  private final Map<Key, Member> members = new LinkedHashMap<>();

  private record Key(Id node, long number) {}

  GroupMembers(TopicsContext context) {
    this.context = context;
  }

  boolean isEmpty() {
    return members.isEmpty();
  }

  int size() {
    return members.size();
  }

  boolean isFullFor(MemberReport report) {
    return members.size() >= context.config().maxSubscribers() && !members.containsKey(key(report));
  }

  private static Key key(MemberReport report) {
    return new Key(report.node().id(), report.member());
  }

  /** Returns the sender of a report; empty if this report or a later one has arrived before. */
  Optional<Member> heard(MemberReport report) {
    Key key = key(report);
    Member member = members.computeIfAbsent(key, _ -> new Member(key));
    if (member.node != null && report.serial() <= member.serial) {
      return Optional.empty();
    }
    if (member.node == null) {
      member.name = context.services().identities().describe(report.node().id(), report.profile());
    }
    member.serial = report.serial();
    member.takesBatches = report.dispatcher() != 0;
    member.node = report.node();
    member.concurrency = report.concurrency();
    member.ackTimeoutNanos = report.ackTimeoutMillis() * 1_000_000;
    member.attempts = report.attempts();
    member.pauseMillis = Math.min(report.pauseMillis(), GroupOptions.MAX_RETRY_DELAY.toMillis());
    member.busyKeys = new HashSet<>(report.busyKeys());
    member.lastSeen = context.world().now();
    member.wasPresumedDead = context.ring().isFailed(report.node().id());
    return Optional.of(member);
  }

  Optional<Member> find(Id node, long number) {
    return Optional.ofNullable(members.get(new Key(node, number)));
  }

  void remove(Member member) {
    members.remove(member.key, member);
  }

  /** Returns the least recently served member with capacity; {@code avoided} only as a fallback. */
  Optional<Member> next(@Nullable Member avoided) {
    Member found = null;
    Iterator<Member> each = members.values().iterator();
    while (each.hasNext() && (found == null || found.equals(avoided))) {
      Member member = each.next();
      if (member.inFlight.size() < member.concurrency
          && (!isAvoided(member) || members.values().stream().allMatch(this::isAvoided))) {
        found = found == null || !member.equals(avoided) ? member : found;
      }
    }
    if (found != null) {
      members.remove(found.key);
      members.put(found.key, found);
    }
    return Optional.ofNullable(found);
  }

  boolean hasCapacity() {
    return members.values().stream()
        .anyMatch(member -> member.inFlight.size() < member.concurrency);
  }

  /** Returns whether a member still handles a message of this key for an earlier dispatcher. */
  boolean isBusyWith(long key) {
    if (key != OrderingKeys.NONE) {
      for (Member member : members.values()) {
        if (member.busyKeys.contains(key)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean isAvoided(Member member) {
    return member.concurrency == 0 || member.progress.isAvoided(context.world().now());
  }

  /** Names the members that finish nothing. */
  List<String> stalled() {
    return members.values().stream().filter(this::isAvoided).map(member -> member.name).toList();
  }

  @Nullable Member holderOf(long sequence) {
    for (Member member : members.values()) {
      if (member.inFlight.containsKey(sequence)) {
        return member;
      }
    }
    return null;
  }

  /** Returns the members that are dead or have been silent for longer than the lease. */
  List<Member> silent(Duration lease) {
    long limit = context.world().now() - lease.toNanos();
    return members.values().stream()
        .filter(member -> member.lastSeen - limit < 0 || hasDiedSinceItsReport(member))
        .toList();
  }

  /** The ring remembers the failure of a distant node for a while, even if that node is back. */
  private boolean hasDiedSinceItsReport(Member member) {
    return !member.wasPresumedDead && context.ring().isFailed(member.node().id());
  }

  static final class Member {
    private final Key key;

    /** The delivery times of the messages in flight. */
    final Map<Long, Long> inFlight = new TreeMap<>();

    /** The messages whose deliveries the member has not answered yet. */
    final Set<Long> unconfirmed = new TreeSet<>();

    /** The messages that its handler had begun at its last report. */
    final Set<Long> begun = new HashSet<>();

    final HandlerProgress progress = new HandlerProgress();

    private @Nullable Peer node;
    private Set<Long> busyKeys = new HashSet<>();
    private int concurrency;
    private long ackTimeoutNanos;

    /** Whether it has named its dispatcher, which every version with batches does. */
    boolean takesBatches;

    int attempts;
    String name = "";
    private long pauseMillis;
    private long lastSeen;
    private long serial;
    private boolean wasPresumedDead;

    private Member(Key key) {
      this.key = key;
    }

    Peer node() {
      return Objects.requireNonNull(node);
    }

    void begun(long now) {
      progress.begun(now, Duration.ofNanos(ackTimeoutNanos));
    }

    long number() {
      return key.number();
    }

    /** Returns the messages that have exceeded the acknowledgement timeout. */
    List<Long> overdue(long now) {
      return inFlight.entrySet().stream()
          .filter(each -> now - each.getValue() > ackTimeoutNanos)
          .map(Map.Entry::getKey)
          .toList();
    }

    /** Returns the mean retry delay after this many failures, in milliseconds. */
    long pauseMillis(int failures) {
      int doublings =
          Math.min(failures - 1, Integer.numberOfTrailingZeros(GroupOptions.MAX_BACKOFF));
      return pauseMillis << Math.max(0, doublings);
    }
  }
}
