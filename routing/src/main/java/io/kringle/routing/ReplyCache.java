package io.kringle.routing;

import io.kringle.common.Bytes;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates delivered messages, and caches the latest replies. A request is remembered while its
 * handler runs, however long, and then until newer requests evict it. Only replies expire by time,
 * since a node may be paused indefinitely with a duplicate in its socket.
 *
 * <p>Entries survive many young collections on a busy node, and are copied each time. So each
 * message has one object here, and its key is not copied.
 *
 * <p>Invariants: every cached reply has a remembered id; ids, replies, bytes and running requests
 * are within their limits.
 */
final class ReplyCache {
  private final World world;
  private final RouterConfig.Replies limits;

  /** The requests whose handlers are running, oldest first. */
  private final Map<MessageKey, Running> busy = new LinkedHashMap<>();

  /** The completed messages, in order of completion. */
  private final Map<MessageKey, Entry> entries = new LinkedHashMap<>();

  /**
   * The answered entries, in order. An evicted entry stays here until it reaches the head; all such
   * entries once coexisted, so the limit on ids bounds them.
   */
  private final Deque<Entry> answered = new ArrayDeque<>();

  private int answers;
  private long bytes;

  /** The invariant checks since the last full count. */
  private int checks;

  ReplyCache(World world, RouterConfig.Replies limits) {
    this.world = world;
    this.limits = limits;
  }

  /** Identifies a message by its origin and request id, which starts at random in each run. */
  record MessageKey(Id origin, long request) {}

  /** A request whose handler is running. */
  record Running(Id key, Peer origin, long request) {}

  enum State {
    /** Never seen, or evicted. */
    NEW,
    /** Its handler is running. */
    UNANSWERED,
    /** Its reply is cached. */
    ANSWERED,
    /** Handled, but it had no reply, or the reply was evicted. */
    FORGOTTEN
  }

  State state(MessageKey name) {
    dropExpired();
    if (busy.containsKey(name)) {
      return State.UNANSWERED;
    }
    Entry entry = entries.get(name);
    if (entry == null) {
      return State.NEW;
    }
    return entry.answer == null ? State.FORGOTTEN : State.ANSWERED;
  }

  /**
   * Records a request whose handler starts. At the limit, the oldest running request counts as
   * {@code FORGOTTEN} until its reply arrives, so that none is handled twice.
   */
  void begin(MessageKey name, Running request) {
    if (busy.size() == limits.ids()) {
      Iterator<MessageKey> eldest = busy.keySet().iterator();
      remember(eldest.next());
      eldest.remove();
    }
    busy.put(name, request);
  }

  /** Records a delivered one-way message. */
  void passed(MessageKey name) {
    remember(name);
  }

  private Entry remember(MessageKey name) {
    if (entries.size() == limits.ids()) {
      dropEldest();
    }
    Entry entry = new Entry(world.now());
    entries.put(name, entry);
    return entry;
  }

  List<Running> inFlight() {
    return List.copyOf(busy.values());
  }

  /** Caches a reply, if it is small enough and its request is still remembered. */
  void answered(MessageKey name, Result<Bytes> answer) {
    Entry entry = busy.remove(name) == null ? entries.get(name) : remember(name);
    if (entry == null) {
      return;
    }
    if (entry.answer != null) {
      // The request was evicted and redelivered while its first handler ran, so both reply.
      answered.remove(entry);
      dropAnswer(entry);
    }
    if (bytes(answer) <= limits.maxReplyBytes()) {
      entry.answer = answer;
      answers++;
      bytes += bytes(answer);
      answered.add(entry);
      while (answers > limits.count() || bytes > limits.bytes()) {
        dropAnswer(answered.remove());
      }
    }
  }

  Result<Bytes> answer(MessageKey name) {
    Entry entry = entries.get(name);
    if (entry == null || entry.answer == null) {
      throw new IllegalStateException("no reply is cached for " + name);
    }
    return entry.answer;
  }

  private void dropExpired() {
    long keep = limits.keep().toNanos();
    while (!answered.isEmpty() && world.now() - answered.element().since > keep) {
      dropAnswer(answered.remove());
    }
  }

  private void dropEldest() {
    Iterator<Entry> eldest = entries.values().iterator();
    dropAnswer(eldest.next());
    eldest.remove();
    while (!answered.isEmpty() && answered.element().answer == null) {
      answered.remove();
    }
  }

  private void dropAnswer(Entry entry) {
    if (entry.answer != null) {
      answers--;
      bytes -= bytes(entry.answer);
      entry.answer = null;
    }
  }

  private static int bytes(Result<Bytes> answer) {
    return answer.fold(Bytes::size, failure -> failure.message().length());
  }

  /** Does a full count only once per {@code entries.size()} checks, for constant amortized cost. */
  void checkInvariants() {
    Invariant.holds(
        entries.size() <= limits.ids(),
        "the reply cache holds more request ids than its limit allows");
    Invariant.holds(
        busy.size() <= limits.ids(),
        "the reply cache tracks more running requests than its limit allows");
    Invariant.holds(
        answers <= limits.count(), "the reply cache holds more replies than its limit allows");
    Invariant.holds(
        bytes <= limits.bytes(), "the reply cache holds more bytes than its limit allows");
    Invariant.holds(
        answered.size() <= answers + limits.ids(),
        "the queue of replies to evict from the reply cache has grown beyond its limit");
    if (++checks > entries.size()) {
      checks = 0;
      count();
    }
  }

  private void count() {
    int countedAnswers = 0;
    long countedBytes = 0;
    for (Entry entry : entries.values()) {
      if (entry.answer != null) {
        countedAnswers++;
        countedBytes += bytes(entry.answer);
      }
    }
    Invariant.holds(
        countedAnswers == answers,
        "the reply cache's count of replies differs from the number that it holds");
    Invariant.holds(
        countedBytes == bytes,
        "the reply cache's byte count differs from the size of the replies that it holds");
  }

  private static final class Entry {
    private final long since;
    private @Nullable Result<Bytes> answer;

    Entry(long since) {
      this.since = since;
    }
  }
}
