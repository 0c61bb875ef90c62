package io.kringle.store.runtime;

import io.kringle.StoreEntry;
import io.kringle.TransactionalMap;
import io.kringle.Update;
import io.kringle.node.spi.json.Original;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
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
    put(key, value, Update.set(value).withoutExpiry());
  }

  @Override
  public void put(String key, V value, Duration timeToLive) {
    put(key, value, Update.set(value).withTimeToLive(timeToLive));
  }

  private void put(String key, V value, Update<V> update) {
    String storeKey = map.storeKey(key);
    Consumer<byte[]> stage =
        bytes -> transaction.write(storeKey, map.encodeWhole(update, same -> bytes), token);
    checked(() -> transaction.readValues().put(storeKey, value, map.type(), stage));
  }

  @Override
  public void delete(String key) {
    transaction.write(map.storeKey(key), Update.delete(), token);
  }

  @Override
  public void update(String key, Function<Optional<V>, Update<V>> change) {
    String storeKey = map.storeKey(key);
    Optional<Original<V>> previous = read(transaction.get(storeKey));
    Update<V> update = change.apply(previous.map(Original::value));
    Runnable stage = () -> transaction.write(storeKey, map.encode(previous, update), token);
    checked(
        previous.isEmpty() || update.value().isEmpty()
            ? stage
            : () ->
                transaction
                    .readValues()
                    .update(storeKey, previous.get(), update.value().get(), stage));
  }

  /** Dooms the transaction if a value cannot be written. */
  private void checked(Runnable write) {
    transaction.checkOpen();
    try {
      write.run();
    } catch (IllegalArgumentException | UpdateFunction.InvalidValueException unwritable) {
      throw transaction.reject(String.valueOf(unwritable.getMessage()));
    }
  }
}
