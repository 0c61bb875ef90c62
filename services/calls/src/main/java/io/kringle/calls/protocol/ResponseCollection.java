package io.kringle.calls.protocol;

import io.kringle.calls.messages.IdempotencyMessage;
import io.kringle.calls.messages.IdempotencyMessage.Begin;
import io.kringle.calls.messages.IdempotencyMessage.Complete;
import io.kringle.calls.messages.IdempotencyMessage.Completed;
import io.kringle.calls.messages.IdempotencyMessage.HandlerLost;
import io.kringle.calls.messages.IdempotencyMessage.RequestRecord;
import io.kringle.calls.messages.IdempotencyMessage.Verdict;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.CollectionView.WriteBatch;
import io.kringle.replication.service.ExpiringKeys;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.OpenRequest;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceContext;
import io.kringle.replication.service.ServiceState;
import io.kringle.ring.UnknownFields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the service requests for one key, and their responses, to detect duplicates. An
 * instance lasts for one leader term.
 *
 * <p>Invariants: a request has one token at a time, and only the response with that token counts. A
 * stored response never changes. A request stays until its time, among the latest or the {@link
 * #earlier} ones; if it is in both, the latest counts.
 */
final class ResponseCollection implements ServiceState {
  /** A node that is silent for longer counts as lost, and its requests may be handled again. */
  private static final Duration LEASE = Duration.ofSeconds(4);

  /**
   * The maximum number of requests per key that a leader loads. Finished ones make room by moving
   * to {@link #earlier}. A leader of version 0.6 knows only these, and cannot cope with more.
   */
  static final int MAX_REQUESTS = 10_000;

  private static final int ENTRY_BYTES = 192;
  private static final String REQUEST = "q";
  private static final String ANSWER = "a";
  private static final String EARLIER = "x";
  private static final Verdict REUSED =
      new Completed(
          new IdempotencyMessage.Response(
              false, Bytes.EMPTY, Failure.Kind.INVALID, RequestKey.REUSED, ""));

  private final ServiceContext context;
  private final CollectionView items;

  /** The finished requests that are only on disk. */
  private final ExpiringKeys<RequestRecord> earlier;

  /** The latest requests, in eviction order. */
  private final Map<String, RequestRecord> requests = new LinkedHashMap<>();

  /** The time of the last heartbeat for each request in progress. */
  private final Map<String, Long> lastSeen = new HashMap<>();

  private long requestBytes;

  ResponseCollection(ServiceContext context) {
    this.context = context;
    this.items = context.items();
    earlier =
        new ExpiringKeys<>(
            context,
            EARLIER,
            RequestRecord.class,
            RequestRecord::until,
            (request, known) ->
                requests.containsKey(request) ? List.of() : List.of(ANSWER + request));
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
    return lastSeen.isEmpty() && !earlier.isSweeping();
  }

  /** An expired reply counts for a while longer, until a checkpoint has passed its deadline. */
  @Override
  public boolean hasDeadline() {
    long persisted = now() - ReplicatedService.MAX_CLOCK_LOSS.toMillis();
    return requests.values().stream().anyMatch(known -> known.until() >= persisted);
  }

  @Override
  public void prefetch(LeaderRequest<?> request, ItemPrefetcher prefetcher) {
    if (request instanceof Begin begin && find(begin.request()) != null) {
      prefetcher.item(ANSWER + begin.request());
    }
  }

  static void prefetchRequest(LeaderRequest<?> request, ItemPrefetcher prefetcher) {
    if (request instanceof Begin begin) {
      prefetcher.item(EARLIER + begin.request());
      prefetcher.item(ANSWER + begin.request());
    }
  }

  static void prefetchState(ServiceContext context) {
    context.items().prefetchAll(REQUEST);
  }

  private @Nullable RequestRecord find(String request) {
    RequestRecord latest = requests.get(request);
    return latest != null ? latest : earlier.find(request).orElse(null);
  }

  void begin(Begin begin, OpenRequest<Verdict> open) {
    RequestRecord known = find(begin.request());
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
    if (more == 0) {
      batch.remove(ANSWER + begin.request());
    } else {
      earlier.remove(batch, begin.request());
    }
    List<String> evicted = evict(batch, MAX_REQUESTS - more);
    if (requests.size() - evicted.size() + more > MAX_REQUESTS) {
      open.complete(
          Result.failed(
              Failure.Kind.OVERLOADED,
              MAX_REQUESTS
                  + " requests with this routing key are running, or were lost with their node;"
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
      forget(evicted);
      remember(begin.request(), taken);
      lastSeen.put(begin.request(), context.now());
      open.respond(new IdempotencyMessage.Granted());
    }
  }

  /**
   * Adds to a batch the removal of the oldest requests that have expired, and the move of finished
   * ones to {@link #earlier} until {@code max} are left. Returns both kinds.
   */
  private List<String> evict(WriteBatch batch, int max) {
    List<String> evicted = new ArrayList<>();
    for (Map.Entry<String, RequestRecord> each : requests.entrySet()) {
      String request = each.getKey();
      if (batch.hasCapacity() && isOld(request, each.getValue())) {
        remove(batch, request);
        evicted.add(request);
      } else if (requests.size() - evicted.size() <= max) {
        break;
      } else if (each.getValue().isOver()) {
        batch.remove(REQUEST + request);
        earlier.put(batch, request, each.getValue());
        evicted.add(request);
      }
    }
    return evicted;
  }

  private static void remove(WriteBatch batch, String request) {
    batch.remove(REQUEST + request);
    batch.remove(ANSWER + request);
  }

  @Override
  public void sweep() {
    Iterator<String> expired =
        requests.entrySet().stream()
            .filter(each -> isOld(each.getKey(), each.getValue()))
            .map(Map.Entry::getKey)
            .toList()
            .iterator();
    while (expired.hasNext()) {
      WriteBatch batch = items.batch();
      List<String> removed = new ArrayList<>();
      while (expired.hasNext() && batch.hasCapacity()) {
        removed.add(expired.next());
        remove(batch, removed.getLast());
      }
      if (items.change(batch).isPresent()) {
        break;
      }
      forget(removed);
    }
    earlier.sweep();
  }

  private void remember(String request, RequestRecord known) {
    if (requests.put(request, known) == null) {
      requestBytes += ENTRY_BYTES + LeaderMemory.bytesOf(request);
    }
  }

  private void forget(List<String> evicted) {
    for (String request : evicted) {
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
    RequestRecord known = find(end.request());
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
