package io.kringle.store.runtime;

import io.kringle.TransactionalMap;
import io.kringle.Update;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Implements {@link TransactionalMap}: adds the map's prefix to keys, and converts values. */
record LiveTransactionalMap<V>(LiveTransaction transaction, LiveMap<V> map, long token)
    implements TransactionalMap<V> {

  @Override
  public List<Optional<V>> getAll(List<String> keys) {
    return transaction.getAll(keys.stream().map(map::storeKey).toList()).stream()
        .map(entry -> map.decode(entry.key(), entry.value()))
        .toList();
  }

  @Override
  public void put(String key, V value) {
    put(key, Update.set(value).withoutExpiry());
  }

  @Override
  public void put(String key, V value, Duration timeToLive) {
    put(key, Update.set(value).withTimeToLive(timeToLive));
  }

  private void put(String key, Update<V> update) {
    write(map.storeKey(key), update.withContentType(map.contentType()));
  }

  @Override
  public void delete(String key) {
    transaction.write(map.storeKey(key), Update.delete(), token);
  }

  @Override
  public void update(String key, Function<Optional<V>, Update<V>> change) {
    write(map.storeKey(key), change.apply(get(key)));
  }

  /** Dooms the transaction if the value cannot be written. */
  private void write(String storeKey, Update<V> update) {
    transaction.checkOpen();
    try {
      transaction.write(storeKey, map.encode(transaction.valueIfSeen(storeKey), update), token);
    } catch (IllegalArgumentException | UpdateFunction.InvalidValueException unwritable) {
      throw transaction.reject(String.valueOf(unwritable.getMessage()));
    }
  }
}
