package io.kringle.store.runtime;

import io.kringle.IndexField;
import io.kringle.IndexQuery;
import io.kringle.IndexStatus;
import io.kringle.KeyPage;
import io.kringle.KeyResult;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleMap;
import io.kringle.MapChange;
import io.kringle.MapEntry;
import io.kringle.MapPage;
import io.kringle.MismatchPage;
import io.kringle.Names;
import io.kringle.NearCacheOptions;
import io.kringle.ScanOptions;
import io.kringle.StoreChange;
import io.kringle.StoreEntry;
import io.kringle.StorePage;
import io.kringle.StoreWatch;
import io.kringle.StoreWrite;
import io.kringle.Update;
import io.kringle.UpdateResult;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import io.kringle.common.Bytes;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.replication.IndexDefinition;
import io.kringle.store.BatchFailure;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Implements {@link KringleMap} on the byte store: adds a prefix to keys, and converts values.
 *
 * <p>A name contains no slash and the prefix ends with one, so no key belongs to two maps.
 */
final class LiveMap<V> implements KringleMap.Cached<V> {

  private final LiveStore store;
  private final String name;
  private final String prefix;
  private final PayloadType<V> type;

  LiveMap(LiveStore store, String name, PayloadType<V> type) {
    IndexDefinition.checkMap(name);
    this.store = store;
    this.name = name;
    this.prefix = name + "/";
    this.type = type;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public KringleMap<V> guardedBy(long token) {
    return new LiveMap<>(store.guardedBy(token), name, type);
  }

  @Override
  public KringleFuture<Void> raiseFence(String key, long token) {
    return store.raiseFence(storeKey(key), token);
  }

  @Override
  public KringleFuture<Void> removeFence(String key) {
    return store.removeFence(storeKey(key));
  }

  @Override
  public KringleFuture<MapEntry<V>> getEntry(String key) {
    return decoded(store.get(storeKey(key)), this::entry);
  }

  @Override
  public KringleFuture<MapEntry<V>> getStale(String key) {
    return decoded(store.getStale(storeKey(key)), this::entry);
  }

  @Override
  public KringleFuture<List<KeyResult<MapEntry<V>>>> getAll(Collection<String> keys) {
    return getEach(keys).onLoop().thenApply(BatchFailure::requireNone);
  }

  @Override
  public KringleFuture<List<KeyResult<MapEntry<V>>>> getEach(Collection<String> keys) {
    return decoded(
        store.getEach(keys.stream().map(this::storeKey).toList()),
        results -> results(results, this::entry));
  }

  @Override
  public KringleFuture<MapPage<V>> scan(ScanOptions options) {
    return decoded(store.scan(storeOptions(options)));
  }

  private LiveIndexes indexCalls() {
    return new LiveIndexes(store.calls(), name);
  }

  @Override
  public KringleFuture<Boolean> index(String index, IndexField... fields) {
    return indexCalls().declare(index, List.of(fields));
  }

  @Override
  public KringleFuture<Boolean> dropIndex(String index) {
    return indexCalls().drop(index);
  }

  @Override
  public KringleFuture<List<IndexStatus>> indexes() {
    return indexCalls().list();
  }

  @Override
  public KringleFuture<MapPage<V>> query(IndexQuery query) {
    return decoded(indexCalls().query(query));
  }

  @Override
  public KringleFuture<Long> count(IndexQuery query) {
    return indexCalls().count(query);
  }

  @Override
  public KringleFuture<MismatchPage> mismatches(String index, Optional<String> after) {
    return indexCalls().mismatches(index, after);
  }

  private KringleFuture<MapPage<V>> decoded(KringleFuture<StorePage> stored) {
    return decoded(
        stored,
        page ->
            new MapPage<>(
                page.entries().stream().map(this::entry).toList(), page.next(), page.missing()));
  }

  @Override
  public KringleFuture<KeyPage> scanKeys(ScanOptions options) {
    return store
        .scanKeys(storeOptions(options))
        .onLoop()
        .thenApply(page ->
            new KeyPage(
                page.keys().stream().map(this::mapKey).toList(), page.next(), page.missing()));
  }

  private <S, R> KringleFuture<R> decoded(KringleFuture<S> stored, Function<S, R> read) {
    return store.calls().decode(stored, type, read);
  }

  private ScanOptions storeOptions(ScanOptions options) {
    return new ScanOptions(
        storeKey(options.prefix()),
        storeKey(options.from()),
        options.after(),
        options.limit(),
        options.partial());
  }

  @Override
  public KringleFuture<Long> count(String keyPrefix) {
    return store.count(storeKey(keyPrefix));
  }

  @Override
  public KringleFuture<Long> forEach(Consumer<MapEntry<V>> action) {
    Objects.requireNonNull(action, "the action is null");
    return store.forEach(prefix, stored -> action.accept(entry(stored)));
  }

  @Override
  public KringleFuture<WriteResult> put(
      String key, V value, WriteCondition condition, Optional<Duration> timeToLive) {
    return store
        .calls()
        .validating(() ->
            store.put(
                storeKey(key),
                Bytes.of(type.write(value)),
                condition,
                timeToLive,
                type.contentType()));
  }

  @Override
  public KringleFuture<List<KeyResult<WriteResult>>> putAll(Map<String, ? extends V> values) {
    return putEach(values).onLoop().thenApply(BatchFailure::requireNone);
  }

  @Override
  public KringleFuture<List<KeyResult<WriteResult>>> putEach(Map<String, ? extends V> values) {
    return store
        .calls()
        .validating(
            () -> store.writeEach(values.entrySet().stream().map(this::write).toList(), Bytes::of))
        .onLoop()
        .thenApply(results -> results(results, Function.identity()));
  }

  private StoreWrite write(Map.Entry<String, ? extends V> entry) {
    return new StoreWrite(
        storeKey(entry.getKey()),
        Optional.of(type.write(entry.getValue())),
        WriteCondition.NONE,
        Optional.empty(),
        type.contentType());
  }

  @Override
  public KringleFuture<WriteResult> delete(String key) {
    return store.delete(storeKey(key));
  }

  @Override
  public KringleFuture<WriteResult> deleteIfVersion(String key, long version) {
    return store.deleteIfVersion(storeKey(key), version);
  }

  @Override
  public KringleFuture<Long> deleteByPrefix(String keyPrefix) {
    return store.deleteByPrefix(storeKey(keyPrefix));
  }

  @Override
  public KringleFuture<UpdateResult<MapEntry<V>>> update(
      String key, Function<Optional<V>, Update<V>> change) {
    Objects.requireNonNull(change, "the change is null");
    return decoded(
        store.updateEntry(
            storeKey(key), stored -> encode(stored.value(), change.apply(previous(stored)))),
        result -> new UpdateResult<>(result.written(), entry(result.entry())));
  }

  private Optional<V> previous(StoreEntry stored) {
    try {
      return stored.value().map(type::read);
    } catch (MalformedEntityException malformed) {
      throw new UpdateFunction.InvalidValueException(malformed);
    }
  }

  /** Serializes a decision, whose value keeps the unknown fields of a stored one. */
  Update<byte[]> encode(Optional<byte[]> stored, Update<V> update) {
    try {
      return stored.isPresent() && update.keepsUnknownFields()
          ? update.map(value -> type.rewrite(stored.get(), value))
          : update.map(type::write).withContentType(update.contentType(type.contentType()));
    } catch (IllegalArgumentException unwritable) {
      throw new UpdateFunction.InvalidValueException(unwritable);
    }
  }

  Optional<String> contentType() {
    return type.contentType();
  }

  @Override
  public KringleFuture<Long> increment(String key, long delta) {
    return store.increment(storeKey(key), delta);
  }

  @Override
  public KringleFuture<Long> increment(String key, long delta, Duration timeToLive) {
    return store.increment(storeKey(key), delta, timeToLive);
  }

  @Override
  public KringleFuture<WriteResult> setExpiry(
      String key, WriteCondition condition, Optional<Duration> timeToLive) {
    return store.setExpiry(storeKey(key), condition, timeToLive);
  }

  @Override
  public KringleFuture<StoreWatch> watch(String key, Consumer<MapChange<V>> listener) {
    return store.watch(storeKey(key), decoding(listener));
  }

  @Override
  public KringleFuture<StoreWatch> watchPrefix(String keyPrefix, Consumer<MapChange<V>> listener) {
    return store.watchPrefix(storeKey(keyPrefix), decoding(listener));
  }

  private Consumer<StoreChange> decoding(Consumer<MapChange<V>> listener) {
    Objects.requireNonNull(listener, "the listener is null");
    return change -> listener.accept(change(change));
  }

  private MapChange<V> change(StoreChange change) {
    if (change instanceof StoreChange.Entry entry) {
      String key = mapKey(entry.key());
      try {
        return new MapChange.Entry<>(key, entry.version(), decode(entry.key(), entry.value()));
      } catch (KringleException undecodable) {
        return new MapChange.Undecodable<>(key, entry.version(), undecodable);
      }
    }
    if (change instanceof StoreChange.Reset reset) {
      return (MapChange.Reset<V>) key -> reset.affects(storeKey(key));
    }
    return new MapChange.Current<>();
  }

  @Override
  public Cached<V> nearCache(NearCacheOptions options) {
    return new LiveMap<>(
        store.nearCache(options.withPrefix(storeKey(options.prefix()))), name, type);
  }

  @Override
  public void close() {
    store.close();
  }

  long token() {
    return store.token();
  }

  String storeKey(String key) {
    return prefix + Arguments.key(key);
  }

  private String mapKey(String storeKey) {
    return storeKey.substring(prefix.length());
  }

  private <T, R> List<KeyResult<R>> results(List<KeyResult<T>> results, Function<T, R> conversion) {
    return results.stream()
        .map(each ->
            new KeyResult<>(mapKey(each.key()), each.value().map(conversion), each.failure()))
        .toList();
  }

  Optional<V> decode(String storeKey, Optional<byte[]> value) {
    try {
      return value.map(type::read);
    } catch (MalformedEntityException malformed) {
      throw new KringleException(
          KringleException.Kind.INVALID,
          "cannot read the value of " + Names.abbreviate(storeKey) + ": " + malformed.getMessage(),
          malformed);
    }
  }

  private MapEntry<V> entry(StoreEntry stored) {
    return new LazyEntry<>(this, stored);
  }

  private record LazyEntry<V>(LiveMap<V> map, StoreEntry stored) implements MapEntry<V> {
    @Override
    public String key() {
      return map.mapKey(stored.key());
    }

    @Override
    public long version() {
      return stored.version();
    }

    @Override
    public boolean isPresent() {
      return stored.isPresent();
    }

    @Override
    public Optional<V> value() {
      return map.decode(stored.key(), stored.value());
    }

    @Override
    public Optional<Duration> timeToLive() {
      return stored.timeToLive();
    }

    @Override
    public OptionalLong fence() {
      return stored.fence();
    }

    @Override
    public String toString() {
      return stored.key() + " at version " + version();
    }
  }
}
