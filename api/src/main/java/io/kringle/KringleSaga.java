package io.kringle;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Starts, inspects and repairs the sagas (multi-step transactions) that share one definition.
 * Thread-safe. See {@link KringleSagas}.
 *
 * <pre>{@code
 * KringleSaga<String> trips = node.sagas().saga("trip", String.class);
 * for (SagaStatus stuck : trips.list(Set.of(SagaState.STUCK), "", 100).await()) {
 *   System.out.println(stuck.id() + ": " + stuck.reason());
 *   trips.retry(stuck.id()).await();
 * }
 * }</pre>
 *
 * @param <T> the type of the input
 */
public interface KringleSaga<T> {
  /** The maximum number of sagas that {@link #list} returns. */
  int MAX_PAGE_SIZE = 100;

  /**
   * Starts a saga, unless one with this id is unfinished or retained ({@code
   * kringle.sagas.retention}). The call is therefore safe to repeat, also after {@code
   * OUTCOME_UNKNOWN}. If no node defines the saga, it waits for one.
   *
   * @param id 1 to {@value KringleSagas#MAX_NAME_BYTES} bytes of UTF-8
   * @param input at most {@link KringleSagas#MAX_INPUT_BYTES} when serialized
   * @return true if this call started the saga, once a majority of the replicas has stored it;
   *     false if it existed. Fails with {@code INVALID} if the existing saga's input is neither the
   *     same bytes nor an equal object, or if this node's definition cannot read the input; and
   *     with {@code OVERLOADED} at {@code kringle.sagas.max-unfinished}
   */
  default KringleFuture<Boolean> start(String id, T input) {
    return start(id, input, Headers.NONE);
  }

  /**
   * Like {@link #start(String, Object)}, with headers that each step and compensation reads from
   * its {@link SagaContext}. A saga that exists keeps its headers.
   */
  KringleFuture<Boolean> start(String id, T input, Headers headers);

  /** Returns the status of a saga; empty if it is unknown or no longer retained. */
  KringleFuture<Optional<SagaStatus>> find(String id);

  /**
   * Waits until a saga is completed, compensated or stuck. The saga's leader notifies this node,
   * and the wait continues when the leader changes. Cancelling the future ends the wait.
   *
   * @param timeout 1 ms to {@link TaskOptions#MAX_DURATION}
   * @return the status. Fails with {@code TIMEOUT} if the saga has no outcome in time, which does
   *     not affect the saga, with {@code REFUSED} if it is unknown or no longer retained, and with
   *     {@code OVERLOADED} if too many calls wait
   */
  KringleFuture<SagaStatus> outcome(String id, Duration timeout);

  /**
   * Lists one page of sagas by id, without their inputs and results.
   *
   * @param after the id of the last saga of the previous page; empty for the first page
   * @param limit the page size, 1 to {@value #MAX_PAGE_SIZE}
   * @return the sagas in the given states; fewer than {@code limit} only on the last page
   */
  KringleFuture<List<SagaStatus>> list(Set<SagaState> states, String after, int limit);

  /**
   * Counts the sagas in each state. Finished sagas count while they are retained, up to {@code
   * kringle.sagas.max-retained}. The cost does not depend on the number of sagas.
   *
   * @return an unmodifiable map with an entry for every state
   */
  KringleFuture<Map<SagaState, Integer>> counts();

  /**
   * Runs the failed compensation of a stuck saga again, with all its attempts.
   *
   * @return false if the saga is unknown. Fails with {@code REFUSED} if it is not stuck
   */
  KringleFuture<Boolean> retry(String id);

  /**
   * Gives up the failed compensation of a stuck saga, and continues with those of the earlier
   * steps. Undo the step's effect by hand. After {@code OUTCOME_UNKNOWN}, inspect the saga before
   * repeating the call, because it may be stuck at another step by then.
   *
   * @return false if the saga is unknown. Fails with {@code REFUSED} if it is not stuck
   */
  KringleFuture<Boolean> skip(String id);
}
