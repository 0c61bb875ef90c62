package io.kringle.sagas.runtime;

import io.kringle.Headers;
import io.kringle.KringleSagas;
import io.kringle.NonRetryableException;
import io.kringle.SagaContext;
import io.kringle.TaskContext;
import io.kringle.common.Bytes;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.sagas.protocol.ActionInput;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link SagaContext} for one attempt to run a saga's step or compensation.
 *
 * @param step the name of the step that runs or is compensated
 */
record LiveAction(
    ActionInput saga, String step, boolean compensates, TaskContext task, PayloadTypes types)
    implements SagaContext {

  /** Deserializes a payload; {@code what} names it in the {@link IllegalArgumentException}. */
  static <R> R read(String what, PayloadType<R> type, Bytes bytes) {
    try {
      return type.read(bytes.array());
    } catch (MalformedEntityException mismatch) {
      throw new IllegalArgumentException(
          what + " does not match the saga's definition: " + mismatch.getMessage());
    }
  }

  /** Serializes a step's result. A bad result is final, because a retry would return it again. */
  byte[] write(@Nullable Object result) {
    if (result == null) {
      throw new NonRetryableException(
          "its result is null; declare a saga step that returns nothing with step instead of"
              + " stepWithResult");
    }
    byte[] bytes;
    try {
      bytes = types.write(result);
    } catch (IllegalArgumentException invalid) {
      throw new NonRetryableException(
          "its result cannot be serialized: " + invalid.getMessage(), invalid);
    }
    if (bytes.length > KringleSagas.MAX_RESULT_BYTES) {
      throw new NonRetryableException(
          "its result is too large: it has "
              + bytes.length
              + " bytes, and the maximum is "
              + KringleSagas.MAX_RESULT_BYTES
              + "; store it elsewhere and return a reference");
    }
    return bytes;
  }

  @Override
  public String id() {
    return saga.id();
  }

  @Override
  public String idempotencyKey() {
    return compensates ? stepKey() + ":compensation" : stepKey();
  }

  @Override
  public String stepKey() {
    return saga.key() + ":" + step;
  }

  @Override
  public int attempt() {
    return task.attempt();
  }

  @Override
  public Headers headers() {
    return task.headers();
  }

  @Override
  public <R> R result(String name, Class<R> type) {
    return findResult(name, type)
        .orElseThrow(() ->
            new NonRetryableException(
                "step '"
                    + name
                    + "' has no result: it has not succeeded, returns no value, or was not in"
                    + " the definition when the saga started; use findResult"));
  }

  @Override
  public <R> Optional<R> findResult(String name, Class<R> type) {
    return Optional.ofNullable(saga.results().get(name))
        .map(bytes -> read("the result of step '" + name + "'", types.of(type), bytes));
  }

  @Override
  public boolean heartbeat() {
    return task.heartbeat();
  }
}
