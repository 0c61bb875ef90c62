package io.kringle.store;

import io.kringle.CommitResult;
import io.kringle.IndexQuery;
import io.kringle.IndexStatus;
import io.kringle.KringleStore;
import io.kringle.StoreChange;
import io.kringle.StorePage;
import io.kringle.StoreWatch;
import io.kringle.StoreWrite;
import io.kringle.TaskOptions;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import io.kringle.common.Bytes;
import io.kringle.common.RequestKey;
import io.kringle.replication.Effect;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * What the HTTP gateway needs of the store beyond the Java API, whose calls retry by themselves.
 */
public interface GatewayStore {
  /** The position of a watch that cannot be resumed, and starts over. */
  String START = "0";

  /** Takes the changes of a watch. */
  @FunctionalInterface
  interface Listener {
    /**
     * Runs on the event loop.
     *
     * @param position from which any node can resume after these changes, or {@link #START}
     * @return completes when the listener is ready for the next changes
     */
    CompletionStage<?> changed(List<StoreChange> changes, String position);
  }

  /**
   * Returns a view of the store for one request. If its puts, deletes, increments or commit have
   * been executed under the key before, they have no effect and return the same results, except
   * that a commit returns no reads. They fail with {@code INVALID} if that was another request.
   */
  KringleStore once(RequestKey key);

  /**
   * Replaces the value of a record at a version, and keeps its expiry, as {@code update} does.
   *
   * @param once see {@link #once}
   * @param fence a fencing token
   */
  CompletionStage<WriteResult> replace(
      String key,
      long version,
      byte[] value,
      Optional<String> contentType,
      Optional<RequestKey> once,
      Optional<Long> fence);

  /** A message or a task of a transaction. Of the options of a message, only the headers count. */
  record Output(Effect.Destination to, Bytes payload, TaskOptions options, String payer) {}

  /** The arguments of {@link KringleStore#commit}, and what the transaction sends. */
  record Commit(
      Map<String, WriteCondition> conditions,
      List<StoreWrite> writes,
      List<String> reads,
      List<Output> outputs) {}

  /** Commits a transaction; the other parameters are those of {@link #replace}. */
  CompletionStage<CommitResult> commit(
      Commit request, Optional<RequestKey> once, Optional<Long> fence);

  /** Lists the indexes of all maps. */
  CompletionStage<List<IndexStatus>> indexes();

  /** Queries an index of a map. The entries have the keys of the store, and their content types. */
  CompletionStage<StorePage> query(String map, IndexQuery query);

  /**
   * Watches a key or prefix. From a position, the listener gets the changes since then, some
   * perhaps again, or else a reset.
   *
   * @throws IllegalArgumentException if the position is damaged, or belongs to other keys
   */
  CompletionStage<StoreWatch> watch(
      String what, boolean isPrefix, String position, Listener listener);
}
