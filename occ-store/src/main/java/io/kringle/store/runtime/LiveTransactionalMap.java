package io.kringle.store.runtime;

import io.kringle.TransactionalMap;
import io.kringle.Update;
import io.kringle.node.spi.json.Original;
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
    write(key, Optional.empty(), Update.set(value).withoutExpiry());
  }

  @Override
  public void put(String key, V value, Duration timeToLive) {
    write(key, Optional.empty(), Update.set(value).withTimeToLive(timeToLive));
  }

  @Override
  public void delete(String key) {
    write(key, Optional.empty(), Update.delete());
  }

  @Override
  public void update(String key, Function<Optional<V>, Update<V>> change) {
    Optional<Original<V>> previous = map.decodeOriginal(transaction.get(map.storeKey(key)));
    write(key, previous, change.apply(previous.map(Original::value)));
  }

  private void write(String key, Optional<Original<V>> previous, Update<V> update) {
    transaction.checkOpen();
    String storeKey = map.storeKey(key);
    try {
      transaction.write(storeKey, map.encode(previous, update), token);
    } catch (UpdateFunction.InvalidValueException unwritable) {
      throw transaction.reject(String.valueOf(unwritable.getMessage()));
    }
  }
}
