package io.kringle.entities.protocol;

import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.EntityMessage.Invoke;
import io.kringle.entities.messages.EntityMessage.Outcome;
import io.kringle.entities.messages.EntityMetadata;
import io.kringle.entities.messages.EntityMetadata.KeyedReply;
import io.kringle.entities.messages.EntityMetadata.Receipt;
import io.kringle.entities.messages.EntityMetadata.Segment;
import io.kringle.entities.messages.EntityMetadata.Session;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers the results of a durable entity's commands during one {@link EntityBatch}, so that a
 * retry does not run again.
 *
 * <p>Invariant: until {@link #RETENTION_MILLIS} after the deadline of a handled command, its
 * session has at least its sequence number. Its receipt stays while the caller waits for it, unless
 * the command had no effect and a large reply.
 */
final class ReceiptTable {
  /** The time after which no copy of a command can still be in transit. */
  static final long RETENTION_MILLIS = Duration.ofMinutes(10).toMillis();

  /** Covers the drift between the clocks of the caller and the entity. */
  private static final long MARGIN_MILLIS = 5_000;

  private static final int MAX_READ_REPLY_BYTES = 4_096;

  private static final Failed REPLY_LOST =
      new Failed(
          Failure.Kind.UNAVAILABLE, "the command had no effect, and its reply was lost; retry");
  private static final Failed KEY_REUSED = new Failed(Failure.Kind.INVALID, RequestKey.REUSED);

  private final Map<Long, Caller> callers = new LinkedHashMap<>();
  private final Map<String, KeyedReply> keyed = new LinkedHashMap<>();
  private final List<Segment> archive = new ArrayList<>(0);

  /** The archived replies for the idempotency keys of this batch. */
  private Map<String, Outcome> recalled = Collections.emptyMap();

  private long receiptBytes;
  private long keyedBytes;

  private static final class Caller {
    final Deque<Receipt> receipts = new ArrayDeque<>(2);
    long last;
    long expires;
  }

  /** Takes the receipts that have not expired. */
  ReceiptTable(EntityMetadata stored, long now) {
    for (Session session : stored.sessions()) {
      if (session.expires() > now) {
        Caller caller = caller(session.id());
        caller.last = session.last();
        caller.expires = session.expires();
        for (Receipt receipt : session.receipts()) {
          if (receipt.expires() > now) {
            add(caller, receipt);
          }
        }
      }
    }
    for (KeyedReply reply : stored.keyedReplies()) {
      if (reply.expires() > now) {
        add(reply);
      }
    }
    for (Segment segment : stored.archive()) {
      if (segment.expires() > now) {
        add(segment);
      }
    }
  }

  void recall(Map<String, Outcome> outcomes) {
    recalled = outcomes;
  }

  /** Replaces replies with their segment. It must come last, since they are not recalled. */
  void archived(ReplyArchive.Written written) {
    for (KeyedReply reply : written.replies()) {
      if (keyed.remove(reply.key(), reply)) {
        keyedBytes -= reply.bytes();
      }
    }
    add(written.segment());
  }

  private void add(Segment segment) {
    archive.add(segment);
    keyedBytes += segment.bytes();
  }

  /** Returns the most that {@link #keyedBytes} is once the archive has caught up. */
  long settledKeyedBytes() {
    return ReplyArchive.THRESHOLD_BYTES + archive.stream().mapToLong(Segment::bytes).sum();
  }

  List<Segment> archive() {
    return archive;
  }

  /** Returns an upper bound of the encoded size. */
  long bytes() {
    return (long) EntityMetadata.ELEMENT_BYTES * callers.size() + receiptBytes + keyedBytes;
  }

  /** Returns the part of the size that is freed as the callers receive their replies. */
  long receiptBytes() {
    return receiptBytes;
  }

  long keyedBytes() {
    return keyedBytes;
  }

  /** Returns the most that {@link #record} adds to the size. */
  static int cost(Invoke request, Outcome outcome, boolean hasEffect) {
    return 2 * EntityMetadata.ELEMENT_BYTES
        + 3 * request.command().idempotencyKey().length()
        + (isKept(request, outcome, hasEffect) ? outcome.bytes() : 0);
  }

  private static boolean isKept(Invoke request, Outcome outcome, boolean hasEffect) {
    return hasEffect || isKeyed(request) || outcome.bytes() <= MAX_READ_REPLY_BYTES;
  }

  static boolean isKeyed(Invoke request) {
    return !request.command().idempotencyKey().isEmpty();
  }

  /** Drops the receipts that the sender of a request no longer waits for. */
  void acknowledge(Invoke request) {
    Caller caller = callers.get(request.session());
    while (caller != null
        && !caller.receipts.isEmpty()
        && caller.receipts.getFirst().sequence() < request.oldest()) {
      receiptBytes -= caller.receipts.removeFirst().bytes();
    }
  }

  /** Returns the sequence number of the last command of a request's session; 0 if unknown. */
  long last(Invoke request) {
    Caller caller = callers.get(request.session());
    return caller == null ? 0 : caller.last;
  }

  /** Returns the outcome of a command whose sequence number is at most {@link #last}. */
  Outcome replay(Invoke request) {
    return caller(request.session()).receipts.stream()
        .filter(receipt -> receipt.sequence() == request.sequence())
        .map(Receipt::outcome)
        .findFirst()
        .or(() -> keyedReply(request))
        .orElse(REPLY_LOST);
  }

  /** Returns the reply to an earlier command with the same idempotency key. */
  Optional<Outcome> keyedReply(Invoke request) {
    String key = request.command().idempotencyKey();
    KeyedReply recent = keyed.get(key);
    Outcome earlier = recent == null ? recalled.get(key) : recent.outcome();
    return earlier instanceof Handled handled
            && RequestKey.differ(handled.fingerprint(), request.command().fingerprint())
        ? Optional.of(KEY_REUSED)
        : Optional.ofNullable(earlier);
  }

  void record(Invoke request, long deadline, Outcome outcome, boolean hasEffect) {
    Caller caller = caller(request.session());
    caller.last = request.sequence();
    caller.expires = Math.max(caller.expires, deadline + RETENTION_MILLIS);
    String key = request.command().idempotencyKey();
    if (outcome.equals(KEY_REUSED)
        || (recalled.get(key) instanceof Handled && !keyed.containsKey(key))) {
      return;
    }
    if (isKeyed(request) && outcome instanceof Handled handled) {
      add(new KeyedReply(key, deadline + RETENTION_MILLIS, handled));
    } else if (isKept(request, outcome, hasEffect)) {
      add(caller, new Receipt(request.sequence(), deadline + MARGIN_MILLIS, outcome));
    }
  }

  private Caller caller(long session) {
    return callers.computeIfAbsent(session, absent -> new Caller());
  }

  private void add(Caller caller, Receipt receipt) {
    caller.receipts.add(receipt);
    receiptBytes += receipt.bytes();
  }

  private void add(KeyedReply reply) {
    KeyedReply earlier = keyed.get(reply.key());
    if (earlier == null) {
      keyedBytes += reply.bytes();
    }
    if (earlier == null || earlier.expires() < reply.expires()) {
      keyed.put(reply.key(), reply);
    }
  }

  List<Session> sessions() {
    List<Session> sessions = new ArrayList<>(callers.size());
    callers.forEach((id, caller) ->
        sessions.add(new Session(id, caller.last, caller.expires, List.copyOf(caller.receipts))));
    return sessions;
  }

  List<KeyedReply> keyedReplies() {
    return List.copyOf(keyed.values());
  }
}
