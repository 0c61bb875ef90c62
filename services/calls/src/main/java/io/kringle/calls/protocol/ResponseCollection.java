package io.kringle.calls.protocol;

import io.kringle.calls.messages.IdempotencyMessage;
import io.kringle.calls.messages.IdempotencyMessage.Begin;
import io.kringle.calls.messages.IdempotencyMessage.Complete;
import io.kringle.calls.messages.IdempotencyMessage.Completed;
import io.kringle.calls.messages.IdempotencyMessage.HandlerLost;
import io.kringle.calls.messages.IdempotencyMessage.InProgress;
import io.kringle.calls.messages.IdempotencyMessage.Rejected;
import io.kringle.calls.messages.IdempotencyMessage.RequestRecord;
import io.kringle.common.Failure;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.service.CollectionContext;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.CollectionView.WriteBatch;
import io.kringle.replication.service.LedCollections;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Remembers the service requests for one key, and their responses, to detect duplicates. An
 * instance lasts for one leader term.
 *
 * <p>Invariants: a request has one token at a time, and only the response with that token counts. A
 * stored response never changes.
 */
public final class ResponseCollection implements LedCollections.Led {
  /** A node that is silent for longer counts as lost, and its requests may be handled again. */
  private static final Duration LEASE = Duration.ofSeconds(4);

  /** The maximum number of stored requests per key. The oldest responses are evicted first. */
  static final int MAX_REQUESTS = 1_000;

  private static final int ENTRY_BYTES = 192;
  private static final String REQUEST = "q";
  private static final String ANSWER = "a";

  private final CollectionContext node;
  private final Id collection;
  private final LeaderTerm term;
  private final CollectionView items;

  /** All requests, in eviction order. */
  private final Map<String, RequestRecord> requests = new LinkedHashMap<>();

  /** The time of the last heartbeat for each request in progress. */
  private final Map<String, Long> lastSeen = new HashMap<>();

  private final Map<String, List<Consumer<Message>>> waiting = new HashMap<>();

  private long requestBytes;

  public ResponseCollection(CollectionContext node, Id collection, LeaderTerm term) {
    this.node = node;
    this.collection = collection;
    this.term = term;
    this.items = new CollectionView(node, collection);
    items
        .all(RequestRecord.class, REQUEST)
        .sorted(
            Comparator.comparingLong(
                (CollectionView.Found<RequestRecord> found) -> found.item().until()))
        .forEach(found -> remember(found.key().substring(1), found.item()));
    requests.forEach(
        (request, known) -> {
          if (!known.isOver()) {
            lastSeen.put(request, node.world().now());
          }
        });
  }

  @Override
  public CollectionView view() {
    return items;
  }

  @Override
  public long heapBytes() {
    return requestBytes + (long) ENTRY_BYTES * (lastSeen.size() + waiting.size());
  }

  @Override
  public Id collection() {
    return collection;
  }

  @Override
  public LeaderTerm term() {
    return term;
  }

  /** Returns whether all state in memory is also in the items. */
  @Override
  public boolean isIdle() {
    return lastSeen.isEmpty() && waiting.isEmpty() && items.isSettled();
  }

  /** An expired reply counts for a while longer, until a checkpoint has passed its deadline. */
  @Override
  public boolean hasDeadline() {
    long persisted = now() - ItemCollections.MAX_CLOCK_LOSS.toMillis();
    return requests.values().stream().anyMatch(known -> known.until() >= persisted);
  }

  /** Responds to a request, now or later. */
  public void onRequest(IdempotencyMessage message, Consumer<Message> answer) {
    if (message instanceof Begin begin) {
      begin(begin, answer);
    } else if (message instanceof Complete end) {
      end(end, answer);
    }
  }

  private void begin(Begin begin, Consumer<Message> answer) {
    RequestRecord known = requests.get(begin.request());
    if (known == null
        || isOld(begin.request(), known)
        || (known.isWithdrawn() && known.token() != begin.token())) {
      take(begin, answer);
    } else if (known.isOver()) {
      replyStored(begin.request(), answer);
    } else if (known.token() == begin.token()) {
      lastSeen.put(begin.request(), node.world().now());
      items.whenCommitted(() -> answer.accept(new IdempotencyMessage.Granted()));
    } else if (isLost(begin.request())) {
      if (begin.isIdempotent()) {
        take(begin, answer);
      } else {
        items.whenCommitted(() -> answer.accept(new HandlerLost()));
      }
    } else {
      hold(begin.request(), answer);
    }
  }

  private boolean isLost(String request) {
    long now = node.world().now();
    return now - lastSeen.getOrDefault(request, now) > LEASE.toNanos();
  }

  private boolean isOld(String request, RequestRecord known) {
    return known.until() < now() && (known.isOver() || isLost(request));
  }

  private long now() {
    return node.collections().time(collection);
  }

  /** Assigns the request to the sender. */
  private void take(Begin begin, Consumer<Message> answer) {
    WriteBatch draft = items.batch();
    int more = requests.containsKey(begin.request()) ? 0 : 1;
    Set<String> forgotten = forget(draft, MAX_REQUESTS - more);
    if (requests.size() - forgotten.size() + more > MAX_REQUESTS) {
      answer.accept(
          new Rejected(
              Failure.Kind.OVERLOADED,
              MAX_REQUESTS + " requests with this key are already being handled"));
      return;
    }
    UnknownFields unknown =
        Optional.ofNullable(requests.get(begin.request()))
            .map(RequestRecord::unknown)
            .orElse(UnknownFields.NONE);
    RequestRecord taken =
        new RequestRecord(begin.token(), false, now() + begin.keepMillis(), false, unknown);
    draft.put(REQUEST + begin.request(), taken);
    draft.markAddsData();
    Optional<Failure> refusal = items.change(draft);
    if (refusal.isPresent()) {
      answer.accept(new Rejected(refusal.get().kind(), refusal.get().message()));
    } else {
      forget(forgotten);
      remember(begin.request(), taken);
      lastSeen.put(begin.request(), node.world().now());
      items.whenCommitted(() -> answer.accept(new IdempotencyMessage.Granted()));
    }
  }

  /**
   * Evicts expired requests; then, down to {@code max}, withdrawn ones and the oldest responses.
   */
  private Set<String> forget(WriteBatch draft, int max) {
    Set<String> forgotten = new LinkedHashSet<>();
    pick(forgotten, 0, this::isOld);
    pick(forgotten, max, (request, known) -> known.isWithdrawn());
    pick(forgotten, max, (request, known) -> known.isOver());
    for (String request : forgotten) {
      draft.remove(REQUEST + request);
      draft.remove(ANSWER + request);
    }
    return forgotten;
  }

  private void pick(Set<String> picked, int staying, BiPredicate<String, RequestRecord> mayGo) {
    for (Map.Entry<String, RequestRecord> each : requests.entrySet()) {
      if (requests.size() - picked.size() <= staying) {
        return;
      }
      if (mayGo.test(each.getKey(), each.getValue())) {
        picked.add(each.getKey());
      }
    }
  }

  public void removeExpired() {
    WriteBatch draft = items.batch();
    Set<String> forgotten = forget(draft, MAX_REQUESTS);
    if (!forgotten.isEmpty() && items.change(draft).isEmpty()) {
      forget(forgotten);
    }
  }

  private void remember(String request, RequestRecord known) {
    if (requests.put(request, known) == null) {
      requestBytes += ENTRY_BYTES + LeaderMemory.bytesOf(request);
    }
  }

  private void forget(Set<String> forgotten) {
    for (String request : forgotten) {
      requests.remove(request);
      lastSeen.remove(request);
      requestBytes -= ENTRY_BYTES + LeaderMemory.bytesOf(request);
    }
  }

  private void replyStored(String request, Consumer<Message> answer) {
    Message known =
        items
            .find(IdempotencyMessage.ResponseRecord.class, ANSWER + request)
            .<Message>map(found -> new Completed(found.response()))
            .orElseGet(HandlerLost::new);
    items.whenCommitted(() -> answer.accept(known));
  }

  private void hold(String request, Consumer<Message> answer) {
    waiting.computeIfAbsent(request, none -> new ArrayList<>()).add(answer);
    node.world()
        .after(
            CollectionContext.HOLD,
            () -> {
              List<Consumer<Message>> still = waiting.get(request);
              if (still != null && still.remove(answer)) {
                if (still.isEmpty()) {
                  waiting.remove(request);
                }
                answer.accept(new InProgress());
              }
            });
  }

  private void end(Complete end, Consumer<Message> answer) {
    RequestRecord known = requests.get(end.request());
    if (end.isWithdrawn() && (known == null || known.isOver() || known.token() != end.token())) {
      items.whenCommitted(() -> answer.accept(new Completed(end.response())));
    } else if (known == null) {
      answer.accept(new HandlerLost());
    } else if (known.isOver()) {
      replyStored(end.request(), answer);
    } else if (known.token() != end.token()) {
      hold(end.request(), answer);
    } else {
      keep(end, known, answer);
    }
  }

  private void keep(Complete end, RequestRecord known, Consumer<Message> answer) {
    long until = now() + end.keepMillis();
    RequestRecord over =
        new RequestRecord(known.token(), true, until, end.isWithdrawn(), known.unknown());
    WriteBatch draft = items.batch();
    draft.put(REQUEST + end.request(), over);
    if (!end.isWithdrawn()) {
      draft.put(ANSWER + end.request(), new IdempotencyMessage.ResponseRecord(end.response()));
    }
    Optional<Failure> refusal = items.change(draft);
    if (refusal.isPresent()) {
      answer.accept(new Rejected(refusal.get().kind(), refusal.get().message()));
      return;
    }
    requests.remove(end.request());
    requests.put(end.request(), over);
    lastSeen.remove(end.request());
    Message noted = new Completed(end.response());
    Message toOthers = end.isWithdrawn() ? new InProgress() : noted;
    List<Consumer<Message>> others =
        Optional.ofNullable(waiting.remove(end.request())).orElse(List.of());
    items.whenCommitted(
        () -> {
          answer.accept(noted);
          others.forEach(each -> each.accept(toOthers));
        });
  }

  /** Releases the waiting nodes, which then retry at the current leader. */
  @Override
  public void end() {
    waiting.values().forEach(all -> all.forEach(each -> each.accept(new InProgress())));
    waiting.clear();
  }
}
