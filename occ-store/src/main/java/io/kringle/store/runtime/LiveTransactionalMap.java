package io.kringle.store.runtime;

import io.kringle.StoreEntry;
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
        .map(entry -> read(entry).map(Original::value))
        .toList();
  }

  private Optional<Original<V>> read(StoreEntry entry) {
    Optional<Original<V>> read = map.decodeOriginal(entry);
    read.ifPresent(value -> transaction.readValues().add(entry.key(), value));
    return read;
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
    write(key, storeKey -> map.encodeCopy(storeKey, update, transaction.readValues()));
  }

  @Override
  public void delete(String key) {
    write(key, storeKey -> Update.delete());
  }

  @Override
  public void update(String key, Function<Optional<V>, Update<V>> change) {
    Optional<Original<V>> previous = read(transaction.get(map.storeKey(key)));
    Update<V> update = change.apply(previous.map(Original::value));
    write(key, storeKey -> map.encode(previous, update));
  }

  private void write(String key, Function<String, Update<byte[]>> encoder) {
    transaction.checkOpen();
    String storeKey = map.storeKey(key);
    try {
      transaction.write(storeKey, encoder.apply(storeKey), token);
    } catch (UpdateFunction.InvalidValueException unwritable) {
      throw transaction.reject(String.valueOf(unwritable.getMessage()));
    }
  }
}
