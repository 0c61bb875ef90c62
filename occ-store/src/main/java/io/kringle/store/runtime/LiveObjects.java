package io.kringle.store.runtime;

import io.kringle.KringleObjects;
import io.kringle.WriteResult;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.FailureDetails;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.json.JsonCodec;
import io.kringle.ring.Bytes;
import io.kringle.store.Entities;
import io.kringle.store.KeyValues;
import io.kringle.store.UpdateOptions;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Implements {@link KringleObjects}: stores application objects as JSON. */
final class LiveObjects<T> implements KringleObjects<T> {
  private final LiveStore store;
  private final CallQueue calls;
  private final Function<ProtocolStack, KeyValues> values;
  private final JsonCodec<T> codec;

  LiveObjects(
      LiveStore store, CallQueue calls, Function<ProtocolStack, KeyValues> values, Class<T> type) {
    this.store = store;
    this.calls = calls;
    this.values = values;
    this.codec = new JsonCodec<>(type);
  }

  @Override
  public CompletionStage<Optional<T>> get(String key) {
    Arguments.key(key);
    return calls
        .<Entities.Entity<T>>ask(
            (stack, done) -> new Entities<>(values.apply(stack), codec).get(key, done))
        .thenApply(Entities.Entity::value);
  }

  @Override
  public CompletionStage<WriteResult> put(String key, T value) {
    return store.put(key, write(value));
  }

  @Override
  public CompletionStage<WriteResult> put(String key, T value, Duration timeToLive) {
    return store.put(key, write(value), timeToLive);
  }

  @Override
  public CompletionStage<WriteResult> putIfAbsent(String key, T value) {
    return store.putIfAbsent(key, write(value));
  }

  @Override
  public CompletionStage<WriteResult> putIfVersion(String key, T value, long version) {
    return store.putIfVersion(key, write(value), version);
  }

  @Override
  public CompletionStage<WriteResult> delete(String key) {
    return store.delete(key);
  }

  @Override
  public CompletionStage<Optional<T>> update(
      String key, Function<Optional<T>, Optional<T>> change) {
    Arguments.key(key);
    Objects.requireNonNull(change, "the change is null");
    FailureDetails details = new FailureDetails();
    return calls
        .<Entities.Entity<T>>ask(
            "update",
            details::exception,
            (stack, done) ->
                new Entities<>(values.apply(stack), codec)
                    .update(
                        key,
                        change::apply,
                        resolver -> store.elsewhere(stack, resolver, details),
                        UpdateOptions.DEFAULT,
                        done))
        .thenApply(Entities.Entity::value);
  }

  private byte[] write(T value) {
    Bytes json = codec.write(value);
    return json.array();
  }
}
