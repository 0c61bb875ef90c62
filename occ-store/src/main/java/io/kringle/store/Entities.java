package io.kringle.store;

import io.kringle.Names;
import io.kringle.node.spi.json.JsonCodec;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Result;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A typed view of the store, which keeps values as JSON. An {@link #update} preserves unknown
 * fields; see {@link JsonCodec}. Threading and callbacks are as for {@link KeyValues}.
 *
 * @param <T> a record, or a class that Jackson can serialize and deserialize
 */
public final class Entities<T> {
  private final KeyValues store;
  private final JsonCodec<T> codec;

  public Entities(KeyValues store, JsonCodec<T> codec) {
    this.store = store;
    this.codec = codec;
  }

  /** Reads a value; fails with {@code INVALID} if it cannot be deserialized. */
  public void get(String key, Consumer<Result<Entity<T>>> done) {
    store.get(key, read -> done.accept(read.then(this::decode)));
  }

  /**
   * Reads, changes and writes a value, retrying after each conflict.
   *
   * @param change computes the new value from the current one, or returns empty to write nothing;
   *     may run several times
   * @param where runs {@code change} and the JSON conversion, either in the step, where they must
   *     not block, or elsewhere
   * @param done receives the current entity, or a failure as for {@link KeyValues#update}; also
   *     {@code REFUSED} if the stored value cannot be deserialized
   */
  public void update(
      String key,
      UnaryOperator<Optional<T>> change,
      Function<KeyValues.Resolver, KeyValues.AsyncResolver> where,
      UpdateOptions options,
      Consumer<Result<Entity<T>>> done) {
    store.update(
        key,
        where.apply(current -> resolve(current.value(), change)),
        options,
        updated -> done.accept(updated.map(KeyValues.Updated::entry).then(this::decode)));
  }

  private Optional<Bytes> resolve(Optional<Bytes> stored, UnaryOperator<Optional<T>> change) {
    Optional<T> next = change.apply(stored.map(codec::read));
    return next.map(
        value ->
            stored
                .map(original -> codec.merge(original, value))
                .orElseGet(() -> codec.write(value)));
  }

  private Result<Entity<T>> decode(KeyValues.Entry entry) {
    try {
      return Result.ok(new Entity<>(entry.key(), entry.version(), entry.value().map(codec::read)));
    } catch (MalformedEntityException e) {
      return Result.failed(
          Failure.Kind.INVALID,
          "cannot read the value of " + Names.abbreviate(entry.key()) + ": " + e.getMessage());
    }
  }

  /**
   * A typed value with its key and version.
   *
   * @param version 0 if the key was never written
   * @param value empty if the key was deleted or never written
   */
  public record Entity<T>(String key, long version, Optional<T> value) {}
}
