package io.kringle.routing;

import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Invariant;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
import io.kringle.ring.World;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The messages that were handed to a handler here, so that none is handed over twice, and the
 * answers to the latest. A request is remembered as long as it is with its handler, however long
 * that takes, and then until newer ones need its place. Only answers go by time: a node may be
 * paused for any time with a copy of a request in its socket.
 *
 * <p>All of it outlives many collections of a busy node's young garbage, which copy it each time:
 * so there is one object for each message here, and no copy of its name.
 *
 * <p>Invariants: there are no answers but those of remembered ids; ids, answers and bytes are
 * within their limits, and so are requests that are with their handlers.
 */
final class ReplyCache {
  private final World world;
  private final RouterConfig.Replies limits;

  /** Requests that are with their handlers, in the order in which they came. */
  private final Map<Name, Busy> busy = new LinkedHashMap<>();

  /** What is over, in the order in which it came to be. */
  private final Map<Name, Entry> entries = new LinkedHashMap<>();

  /**
   * Entries that were answered, in that order. An entry may stay here after its id and answer were
   * forgotten, until it is the first; all such entries have been there together, so they are at
   * most as many as ids.
   */
  private final Deque<Entry> answered = new ArrayDeque<>();

  private int answers;
  private long bytes;

  /** Checks since all was counted. */
  private int checks;

  ReplyCache(World world, RouterConfig.Replies limits) {
    this.world = world;
    this.limits = limits;
  }

  /**
   * A message by its origin and its number there. The number starts at a random place in each life
   * of the origin.
   */
  record Name(Id origin, long request) {}

  /**
   * A request that is with its handler.
   *
   * @param key what it was sent to
   * @param origin is told that it is under way
   * @param request its number there
   */
  record Busy(Id key, Peer origin, long request) {}

  /** What is known about a message. */
  enum State {
    /** It never came, or so long ago that it is forgotten. */
    NEW,
    /** It is with its handler. */
    UNANSWERED,
    /** It was answered, and the answer is at hand. */
    ANSWERED,
    /** It was handled; there was no answer, or the answer is gone. */
    FORGOTTEN
  }

  State state(Name name) {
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
   * Remembers a new request, which is now with its handler. Beyond so many the oldest counts as
   * handled, with an answer that is gone, until its answer comes: so none is handled twice.
   */
  void begin(Name name, Busy request) {
    if (busy.size() == limits.ids()) {
      Iterator<Name> eldest = busy.keySet().iterator();
      remember(eldest.next());
      eldest.remove();
    }
    busy.put(name, request);
  }

  /** Remembers a message that was handed over, and to which no caller waits for an answer. */
  void passed(Name name) {
    remember(name);
  }

  private Entry remember(Name name) {
    if (entries.size() == limits.ids()) {
      dropEldest();
    }
    Entry entry = new Entry(world.now());
    entries.put(name, entry);
    return entry;
  }

  /** The requests that are with their handlers, in the order in which they came. */
  List<Busy> inFlight() {
    return List.copyOf(busy.values());
  }

  /** Remembers a request's answer, if it is small enough, and the request is still remembered. */
  void answered(Name name, Result<Bytes> answer) {
    Entry entry = busy.remove(name) == null ? entries.get(name) : remember(name);
    if (entry == null) {
      return;
    }
    if (entry.answer != null) {
      // Forgotten and come again while its first handler was busy, it is answered by both.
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

  /** The answer of a message that is {@link State#ANSWERED}. */
  Result<Bytes> answer(Name name) {
    Entry entry = entries.get(name);
    if (entry == null || entry.answer == null) {
      throw new IllegalStateException("no answer is kept for " + name);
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

  /** All is counted as seldom as it is much: so a check after each step costs the same always. */
  void checkInvariants() {
    Invariant.holds(entries.size() <= limits.ids(), "remembered ids are bounded");
    Invariant.holds(busy.size() <= limits.ids(), "requests with their handlers are bounded");
    Invariant.holds(answers <= limits.count(), "remembered answers are bounded");
    Invariant.holds(bytes <= limits.bytes(), "bytes of remembered answers are bounded");
    Invariant.holds(
        answered.size() <= answers + limits.ids(), "what waits to be taken out is bounded");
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
    Invariant.holds(countedAnswers == answers, "answers have remembered ids");
    Invariant.holds(countedBytes == bytes, "the bytes are counted right");
  }

  private static final class Entry {
    private final long since;
    private @Nullable Result<Bytes> answer;

    Entry(long since) {
      this.since = since;
    }
  }
}
