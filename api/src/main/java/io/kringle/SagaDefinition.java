package io.kringle;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * Declares the steps of a saga in order, each with an optional compensation. Not thread-safe. An
 * option applies to the step or compensation that was declared last.
 *
 * <pre>{@code
 * Registration trips = node.sagas().define("trip", String.class)
 *     .stepWithResult("flight", (traveller, saga) -> "LH 400")
 *     .maxAttempts(3).timeout(Duration.ofSeconds(10))
 *     .compensate((traveller, saga) -> System.out.println("cancel " + saga.stepKey()))
 *     .step("mail", (traveller, saga) -> System.out.println(saga.result("flight", String.class)))
 *     .register();
 * }</pre>
 *
 * <p>Handlers run on handler threads and may block. An exception or a timeout fails the attempt,
 * which is retried like that of a task; {@link NonRetryableException} and {@link
 * RetryAfterException} apply. A saga keeps the steps and options with which it started, so a
 * changed definition affects only later sagas.
 *
 * <p>A malformed argument throws {@link IllegalArgumentException}, and a call in the wrong place
 * throws {@link IllegalStateException}.
 *
 * @param <T> the type of the input
 */
public interface SagaDefinition<T> {
  /**
   * Adds a step without a result.
   *
   * @param name unique in the saga; 1 to 64 ASCII letters, digits, dots, dashes and underscores
   */
  SagaDefinition<T> step(String name, BiConsumer<T, SagaContext> handler);

  /**
   * Adds a step whose result later steps and compensations can read. A result that is null, cannot
   * be serialized or exceeds {@link KringleSagas#MAX_RESULT_BYTES} fails the step without a retry.
   */
  SagaDefinition<T> stepWithResult(String name, BiFunction<T, SagaContext, ?> handler);

  /**
   * Sets the handler that undoes the last step. It also runs if that step itself has failed, so the
   * step may have had its effect, may have had none, or may still be running after a timeout. See
   * {@link SagaContext#stepKey}.
   */
  SagaDefinition<T> compensate(BiConsumer<T, SagaContext> handler);

  /** Sets the maximum number of attempts, 1 to {@value TaskOptions#MAX_ATTEMPTS}. Default: 10. */
  SagaDefinition<T> maxAttempts(int attempts);

  /** Sets the timeout of each attempt, as {@link TaskOptions#timeout} does. Default: 5 minutes. */
  SagaDefinition<T> timeout(Duration timeout);

  /** Sets the delays between attempts. Default: {@code kringle.tasks.backoff}. */
  SagaDefinition<T> retryPolicy(RetryPolicy policy);

  /** Sets how many sagas may run this handler concurrently on this node; positive. Default: 16. */
  SagaDefinition<T> concurrency(int concurrency);

  /**
   * Starts to run the declared steps on this node.
   *
   * @return a handle that takes no further steps when closed; running steps continue. It reports
   *     any other end, after which the name can be defined again
   * @throws IllegalStateException if there is no step, or this node already defines the name
   */
  TaskWorker register();
}
