package io.kringle.store.runtime;

import io.kringle.KringleFuture;
import io.kringle.KringleObjects;
import io.kringle.WriteResult;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.FailureDetails;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.json.JsonCodec;
import io.kringle.store.Entities;
import io.kringle.store.UpdateOptions;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Implements {@link KringleObjects}: stores application objects as JSON. */
record LiveObjects<T>(LiveStore store, JsonCodec<T> codec) implements KringleObjects<T> {

  @Override
  public KringleFuture<Optional<T>> get(String key) {
    Arguments.key(key);
    return store
        .calls()
        .<Entities.Entity<T>>ask((stack, done) -> entities(stack).get(key, done))
        .thenApply(Entities.Entity::value);
  }

  @Override
  public KringleFuture<WriteResult> put(String key, T value) {
    return store.put(key, write(value));
  }

  @Override
  public KringleFuture<WriteResult> put(String key, T value, Duration timeToLive) {
    return store.put(key, write(value), timeToLive);
  }

  @Override
  public KringleFuture<WriteResult> putIfAbsent(String key, T value) {
    return store.putIfAbsent(key, write(value));
  }

  @Override
  public KringleFuture<WriteResult> putIfVersion(String key, T value, long version) {
    return store.putIfVersion(key, write(value), version);
  }

  @Override
  public KringleFuture<WriteResult> delete(String key) {
    return store.delete(key);
  }

  @Override
  public KringleFuture<Optional<T>> update(String key, Function<Optional<T>, Optional<T>> change) {
    Arguments.key(key);
    Objects.requireNonNull(change, "the change is null");
    FailureDetails details = new FailureDetails();
    return store
        .calls()
        .<Entities.Entity<T>>ask(
            "update",
            details::exception,
            (stack, done) ->
                entities(stack)
                    .update(
                        key,
                        change::apply,
                        resolver -> store.elsewhere(stack, resolver, details),
                        UpdateOptions.DEFAULT,
                        done))
        .thenApply(Entities.Entity::value);
  }

  private byte[] write(T value) {
    return codec.write(value).array();
  }

  private Entities<T> entities(ProtocolStack stack) {
    return new Entities<>(store.values().apply(stack), codec);
  }
}
