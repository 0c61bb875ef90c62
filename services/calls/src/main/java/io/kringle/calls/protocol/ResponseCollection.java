package io.kringle.calls.protocol;

import io.kringle.calls.messages.IdempotencyMessage;
import io.kringle.calls.messages.IdempotencyMessage.Begin;
import io.kringle.calls.messages.IdempotencyMessage.Complete;
import io.kringle.calls.messages.IdempotencyMessage.Completed;
import io.kringle.calls.messages.IdempotencyMessage.HandlerLost;
import io.kringle.calls.messages.IdempotencyMessage.RequestRecord;
import io.kringle.calls.messages.IdempotencyMessage.Verdict;
import io.kringle.common.Bytes;
import io.kringle.common.Deduplication;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.CollectionView.WriteBatch;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.OpenRequest;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceContext;
import io.kringle.replication.service.ServiceState;
import io.kringle.ring.UnknownFields;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Remembers the service requests for one key, and their responses, to detect duplicates. An
 * instance lasts for one leader term.
 *
 * <p>Invariants: a request has one token at a time, and only the response with that token counts. A
 * stored response never changes.
 */
final class ResponseCollection implements ServiceState {
  /** A node that is silent for longer counts as lost, and its requests may be handled again. */
  private static final Duration LEASE = Duration.ofSeconds(4);

  /**
   * The maximum number of stored requests per key. The oldest responses are evicted first, but none
   * within {@link Deduplication#MIN_WINDOW}.
   */
  static final int MAX_REQUESTS = 10_000;

  private static final int ENTRY_BYTES = 192;
  private static final String REQUEST = "q";
  private static final String ANSWER = "a";
  private static final Verdict REUSED =
      new Completed(
          new IdempotencyMessage.Response(
              false, Bytes.EMPTY, Failure.Kind.INVALID, RequestKey.REUSED, ""));

  private final ServiceContext context;
  private final CollectionView items;

  /** All requests, in eviction order. */
  private final Map<String, RequestRecord> requests = new LinkedHashMap<>();

  /** The time of the last heartbeat for each request in progress. */
  private final Map<String, Long> lastSeen = new HashMap<>();

  private long requestBytes;

  ResponseCollection(ServiceContext context) {
    this.context = context;
    this.items = context.items();
    items
        .all(RequestRecord.class, REQUEST)
        .sorted(
            Comparator.comparingLong(
                (CollectionView.Found<RequestRecord> found) -> found.item().until()))
        .forEach(found -> remember(found.key().substring(1), found.item()));
    requests.forEach((request, known) -> {
      if (!known.isOver()) {
        lastSeen.put(request, context.now());
      }
    });
  }

  @Override
  public long heapBytes() {
    return requestBytes + (long) ENTRY_BYTES * lastSeen.size();
  }

  /** Returns whether all state in memory is also in the items. */
  @Override
  public boolean isIdle() {
    return lastSeen.isEmpty();
  }

  /** An expired reply counts for a while longer, until a checkpoint has passed its deadline. */
  @Override
  public boolean hasDeadline() {
    long persisted = now() - ReplicatedService.MAX_CLOCK_LOSS.toMillis();
    return requests.values().stream().anyMatch(known -> known.until() >= persisted);
  }

  @Override
  public void prefetch(LeaderRequest<?> request, ItemPrefetcher prefetcher) {
    if (request instanceof Begin begin && requests.containsKey(begin.request())) {
      prefetchAnswer(request, prefetcher);
    }
  }

  static void prefetchAnswer(LeaderRequest<?> request, ItemPrefetcher prefetcher) {
    if (request instanceof Begin begin) {
      prefetcher.item(ANSWER + begin.request());
    }
  }

  static void prefetchState(ServiceContext context) {
    context.items().prefetchAll(REQUEST);
  }

  void begin(Begin begin, OpenRequest<Verdict> open) {
    RequestRecord known = requests.get(begin.request());
    if (known == null
        || isOld(begin.request(), known)
        || (known.isWithdrawn() && known.token() != begin.token())) {
      take(begin, open);
    } else if (RequestKey.differ(known.fingerprint(), begin.fingerprint())) {
      open.respond(REUSED);
    } else if (known.isOver()) {
      open.respond(stored(begin.request()));
    } else if (known.token() == begin.token()) {
      lastSeen.put(begin.request(), context.now());
      open.respond(new IdempotencyMessage.Granted());
    } else if (isLost(begin.request())) {
      if (begin.isIdempotent()) {
        take(begin, open);
      } else {
        open.respond(new HandlerLost());
      }
    } else {
      open.hold(begin.request(), () -> begin(begin, open));
    }
  }

  private boolean isLost(String request) {
    long now = context.now();
    return now - lastSeen.getOrDefault(request, now) > LEASE.toNanos();
  }

  private boolean isOld(String request, RequestRecord known) {
    return known.until() < now() && (known.isOver() || isLost(request));
  }

  private long now() {
    return context.time();
  }

  /** Assigns the request to the sender. */
  private void take(Begin begin, OpenRequest<Verdict> open) {
    WriteBatch batch = items.batch();
    int more = requests.containsKey(begin.request()) ? 0 : 1;
    Set<String> forgotten = forget(batch, MAX_REQUESTS - more);
    if (requests.size() - forgotten.size() + more > MAX_REQUESTS) {
      open.complete(
          Result.failed(
              Failure.Kind.OVERLOADED,
              MAX_REQUESTS
                  + " requests with this routing key are running or less than two minutes old;"
                  + " retry later, or spread them over more keys"));
      return;
    }
    UnknownFields unknown =
        Optional.ofNullable(requests.get(begin.request()))
            .map(RequestRecord::unknown)
            .orElse(UnknownFields.NONE);
    RequestRecord taken =
        new RequestRecord(
            begin.token(),
            false,
            now() + begin.keepMillis(),
            false,
            now(),
            begin.fingerprint(),
            unknown);
    batch.put(REQUEST + begin.request(), taken);
    batch.markAddsData();
    Optional<Failure> refusal = items.change(batch);
    if (refusal.isPresent()) {
      open.complete(Result.failed(refusal.get()));
    } else {
      forget(forgotten);
      remember(begin.request(), taken);
      lastSeen.put(begin.request(), context.now());
      open.respond(new IdempotencyMessage.Granted());
    }
  }

  /**
   * Evicts expired requests; then, down to {@code max}, withdrawn ones and the oldest responses.
   */
  private Set<String> forget(WriteBatch batch, int max) {
    Set<String> forgotten = new LinkedHashSet<>();
    pick(forgotten, 0, this::isOld);
    pick(forgotten, max, (request, known) -> known.isWithdrawn());
    long recent = now() - Deduplication.MIN_WINDOW.toMillis();
    pick(forgotten, max, (request, known) -> known.isOver() && known.time() < recent);
    for (String request : forgotten) {
      batch.remove(REQUEST + request);
      batch.remove(ANSWER + request);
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

  @Override
  public void sweep() {
    WriteBatch batch = items.batch();
    Set<String> forgotten = forget(batch, MAX_REQUESTS);
    if (!forgotten.isEmpty() && items.change(batch).isEmpty()) {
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

  private Verdict stored(String request) {
    return items
        .find(IdempotencyMessage.ResponseRecord.class, ANSWER + request)
        .<Verdict>map(found -> new Completed(found.response()))
        .orElseGet(HandlerLost::new);
  }

  void complete(Complete end, OpenRequest<Verdict> open) {
    RequestRecord known = requests.get(end.request());
    if (end.isWithdrawn() && (known == null || known.isOver() || known.token() != end.token())) {
      open.respond(new Completed(end.response()));
    } else if (known == null) {
      open.respond(new HandlerLost());
    } else if (known.isOver()) {
      open.respond(stored(end.request()));
    } else if (known.token() != end.token()) {
      open.hold(end.request(), () -> complete(end, open));
    } else {
      keep(end, known, open);
    }
  }

  private void keep(Complete end, RequestRecord known, OpenRequest<Verdict> open) {
    long until = now() + end.keepMillis();
    RequestRecord over =
        new RequestRecord(
            known.token(),
            true,
            until,
            end.isWithdrawn(),
            now(),
            known.fingerprint(),
            known.unknown());
    WriteBatch batch = items.batch();
    batch.put(REQUEST + end.request(), over);
    if (!end.isWithdrawn()) {
      batch.put(ANSWER + end.request(), new IdempotencyMessage.ResponseRecord(end.response()));
    }
    Optional<Failure> refusal = items.change(batch);
    if (refusal.isPresent()) {
      open.complete(Result.failed(refusal.get()));
      return;
    }
    requests.remove(end.request());
    requests.put(end.request(), over);
    lastSeen.remove(end.request());
    open.respond(new Completed(end.response()));
    context.wake(end.request());
  }
}
