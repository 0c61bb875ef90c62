package io.kringle.replication.service;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.replication.CommandId;
import io.kringle.replication.messages.stored.Receipt;
import io.kringle.replication.service.collections.CollectionMessage.CollectionRejected;
import io.kringle.ring.Codec;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs each command to a replicated service at most once, by storing its result for retries. A
 * session has one command in flight, so the collection stores one {@link Receipt} per session: that
 * of its latest command.
 *
 * <p>Invariants: a receipt is part of the change that holds the effects of its command. It stays
 * for {@link #RETENTION}, unless a later command of its session replaces it; at the limits, new
 * commands are rejected. Each token gets a {@link FairShare} of the limits.
 */
final class Receipts {
  /** The time after which no copy of a command can still be in transit. */
  static final Duration RETENTION = Duration.ofMinutes(10);

  static final int MAX_COUNT = 65_536;
  static final int MAX_BYTES = 16 << 20;

  private static final int MAX_REMOVALS = 256;
  private static final int ENTRY_BYTES = 192;

  private static final Message SUPERSEDED =
      Rejections.of(
          Failure.of(Failure.Kind.OUTCOME_UNKNOWN, "the request is a late copy, and is ignored"));

  private static final Message FULL =
      Rejections.of(
          Failure.of(
              Failure.Kind.OVERLOADED,
              "the collection remembers too many recent commands; retry in a few minutes"));

  private final Codec codec;
  private final CollectionView items;
  private final LongSupplier clock;
  private final TokenCharges tokens;

  /** Empty unless the collection belongs to one name. */
  Optional<CollectionOwner> owner = Optional.empty();

  /** A cache of the receipts without their responses, by key, oldest first. */
  private Map<String, Summary> index = new LinkedHashMap<>();

  private boolean isLoaded;
  private FairShare shares = FairShare.ofStored(MAX_COUNT, MAX_BYTES);

  private record Summary(long sequence, long time, int bytes, String token) {
    static Summary of(Receipt receipt, long now) {
      // A merge of arcs may set the clock back.
      return new Summary(
          receipt.sequence(),
          Math.min(now, receipt.time()),
          receipt.response().size(),
          receipt.token());
    }
  }

  Receipts(Codec codec, CollectionView items, LongSupplier clock, TokenCharges tokens) {
    this.tokens = tokens;
    this.codec = codec;
    this.items = items;
    this.clock = clock;
  }

  /** Returns the response or rejection of a command, and runs its handler unless it is a copy. */
  Message execute(CommandId id, Supplier<Message> handler) {
    load();
    String key = key(id);
    Summary known = index.get(key);
    if (known != null && known.sequence() >= id.sequence()) {
      return known.sequence() > id.sequence() ? SUPERSEDED : storedResponse(key);
    }
    if (isFull(key)) {
      sweep();
    }
    return isFull(key) ? FULL : new Execution(key, id.sequence()).run(handler);
  }

  private static String key(CommandId id) {
    return Receipt.KEY_PREFIX + Long.toHexString(id.session());
  }

  /** Reads the stored response within a dry run, if the command is a copy. */
  void prefetchResponse(CommandId id) {
    String key = key(id);
    Summary known = index.get(key);
    if (known != null && known.sequence() == id.sequence()) {
      items.find(Receipt.class, key);
    }
  }

  private Message storedResponse(String key) {
    return items
        .find(Receipt.class, key)
        .map(receipt -> codec.decode(receipt.response().array()))
        .orElse(SUPERSEDED);
  }

  private boolean isFull(String key) {
    Summary replaced = index.get(key);
    return replaced == null
        ? !shares.admits(tokens.caller())
        : shares.bytes() - replaced.bytes() >= MAX_BYTES;
  }

  private final class Execution {
    private final String key;
    private final long sequence;
    private Optional<Message> stored = Optional.empty();

    Execution(String key, long sequence) {
      this.key = key;
      this.sequence = sequence;
    }

    Message run(Supplier<Message> handler) {
      long changes = items.changes();
      Message answer = items.recording(this::store, handler);
      if (stored.isPresent()) {
        Invariant.holds(
            stored.get().equals(answer), "a command must return the response that it has stored");
        return answer;
      }
      if (answer instanceof CollectionRejected rejection) {
        // A verdict is stored too, or a late copy could take effect after a definite failure.
        return Rejections.isPerAttempt(rejection.kind()) ? answer : storeAlone(answer);
      }
      Invariant.holds(
          items.changes() == changes, "a command must store its response with its change");
      return storeAlone(answer);
    }

    private Message storeAlone(Message answer) {
      return store(items.batch(), answer)
          .map(failure -> Rejections.toMessage(Result.failed(failure), items))
          .orElse(answer);
    }

    private Optional<Failure> store(CollectionView.WriteBatch batch, Message answer) {
      String token = tokens.caller();
      Receipt receipt =
          new Receipt(sequence, clock.getAsLong(), Bytes.of(codec.encode(answer)), token);
      Optional<CollectionOwner> claimed = owner.filter(any -> batch.needsMemory());
      claimed.ifPresent(each -> each.stage(batch, token));
      List<String> expired = expired();
      expired.forEach(batch::remove);
      batch.put(key, receipt);
      Optional<Failure> rejection = items.propose(batch);
      if (rejection.isEmpty()) {
        stored = Optional.of(answer);
        claimed.ifPresent(each -> each.accepted(token));
        expired.forEach(Receipts.this::forget);
        remember(key, Summary.of(receipt, receipt.time()));
      }
      return rejection;
    }
  }

  /** Removes the expired receipts. */
  void sweep() {
    load();
    for (List<String> expired = expired(); !expired.isEmpty(); expired = expired()) {
      CollectionView.WriteBatch batch = items.batch();
      expired.forEach(batch::remove);
      if (items.propose(batch).isPresent()) {
        return;
      }
      expired.forEach(this::forget);
    }
  }

  private List<String> expired() {
    long limit = clock.getAsLong() - RETENTION.toMillis();
    return index.entrySet().stream()
        .takeWhile(each -> each.getValue().time() < limit)
        .limit(MAX_REMOVALS)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Reads the receipts within a dry run, unless they are cached. */
  void prefetch() {
    if (!isLoaded) {
      items.prefetchAll(Receipt.KEY_PREFIX);
    }
  }

  private void load() {
    if (!isLoaded) {
      long now = clock.getAsLong();
      items
          .all(Receipt.class, Receipt.KEY_PREFIX)
          .filter(found -> !found.key().equals(CollectionOwner.KEY))
          .map(found -> Map.entry(found.key(), Summary.of(found.item(), now)))
          .sorted(Comparator.comparingLong(each -> each.getValue().time()))
          .forEach(each -> remember(each.getKey(), each.getValue()));
      isLoaded = true;
    }
  }

  private void remember(String key, Summary summary) {
    forget(key);
    index.put(key, summary);
    shares.add(summary.token(), 1, summary.bytes());
  }

  private void forget(String key) {
    Summary removed = index.remove(key);
    if (removed != null) {
      shares.add(removed.token(), -1, -removed.bytes());
    }
  }

  long cachedBytes() {
    return (long) ENTRY_BYTES * index.size();
  }

  void dropCache() {
    index = new LinkedHashMap<>();
    shares = FairShare.ofStored(MAX_COUNT, MAX_BYTES);
    isLoaded = false;
  }
}
