package io.kringle.cli.load;

import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.common.Bytes;
import io.kringle.common.io.ConnectionFailures;
import io.kringle.http.model.JsonBytes;
import io.kringle.store.http.StoreJson;
import io.kringle.store.http.StorePaths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Sends one batch of rows to a node. Rows that fail temporarily or get no response are retried,
 * which is safe because the writes are idempotent.
 */
public final class LoadBatch {
  /** Gives about a minute, including the back-off and up to five seconds per attempt. */
  private static final int MAX_ATTEMPTS = 9;

  private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

  private final NodeClient node;
  private final Target target;
  private final Duration initialBackoff;
  private final LoadCounts counts;
  private final LongConsumer progress;

  LoadBatch(
      NodeClient node,
      Target target,
      Duration initialBackoff,
      LoadCounts counts,
      LongConsumer progress) {
    this.node = node;
    this.target = target;
    this.initialBackoff = initialBackoff;
    this.counts = counts;
    this.progress = progress;
  }

  /** The destination of a load. */
  public interface Target {
    /** Stores each row as a record under its key. */
    Target RECORDS =
        (node, rows) ->
            node.post(StorePaths.BATCH)
                .header(StoreJson.RESULTS_HEADER, Optional.of(StoreJson.EACH))
                .json(new StoreJson.Batch(rows.stream().map(Row::put).toList()));

    /** Builds the idempotent request for some rows. Its response must bind to {@code Results}. */
    NodeRequest request(NodeClient node, List<Row> rows);

    /**
     * Returns whether all rows must take effect in order, rather than only the rows of each key. An
     * ordered target stores no row of a request after a row that must be retried.
     */
    default boolean isOrdered() {
      return false;
    }
  }

  /** A key and value, with their line number in the input. */
  public record Row(
      long line, String key, Bytes value, Optional<String> contentType, Optional<Long> ttlMillis) {
    private StoreJson.Operation put() {
      JsonBytes json = json();
      return new StoreJson.Operation(
          Optional.empty(),
          Optional.of(key),
          Optional.empty(),
          json.value(),
          json.base64(),
          ttlMillis.map(millis -> millis + "ms"),
          contentType,
          Optional.empty(),
          false,
          false);
    }

    public JsonBytes json() {
      return JsonBytes.of(value.array());
    }
  }

  /** The fields that the responses of all batch routes have in common. */
  record Results(List<Result> results) {}

  record Result(int status, Optional<String> detail) {}

  private record Retry(List<Row> rows, String reason) {}

  /** Creates a read for a batch of the store. */
  public static StoreJson.Operation get(String key) {
    Optional<String> none = Optional.empty();
    return new StoreJson.Operation(
        Optional.of(key), none, none, none, none, none, none, Optional.empty(), false, false);
  }

  /** Sends the rows; fails if a row is still not stored after the last attempt. */
  CompletableFuture<Void> send(List<Row> rows, int attempt) {
    return target
        .request(node, rows)
        .exchangeAsync()
        .handle((response, failure) ->
            failure == null ? report(rows, response) : unreachable(rows, failure))
        .thenCompose(retry -> retry(retry, attempt));
  }

  private Retry unreachable(List<Row> rows, Throwable failure) {
    String reason = ConnectionFailures.explain(failure);
    return new Retry(rows, "the node at " + node.base() + " cannot be reached: " + reason);
  }

  private Retry report(List<Row> rows, NodeResponse response) {
    List<Result> results =
        response.status() == 200
            ? response.as(Results.class).results()
            : Collections.nCopies(
                rows.size(), new Result(response.status(), Optional.of(response.problem())));
    List<Row> failed = new ArrayList<>();
    String reason = "";
    for (int i = 0; i < rows.size(); i++) {
      int status = results.get(i).status();
      String detail = results.get(i).detail().orElse("status " + status);
      if (status == 503 || status == 504) {
        failed.add(rows.get(i));
        reason = reason.isEmpty() ? detail : reason;
      } else if (status == 200 || status == 201) {
        // After a retry, a row that the first attempt has created does not count as new.
        counts.created.addAndGet(status == 201 ? 1 : 0);
        if (!target.isOrdered()) {
          counts.wrote(rows.get(i).key());
        }
        progress.accept(counts.stored.incrementAndGet());
      } else {
        // The keys of an ordered target are generated, and mean nothing to the user.
        String key = "key '" + rows.get(i).key() + "': ";
        counts.refuse(rows.get(i).line(), target.isOrdered() ? detail : key + detail, 1);
      }
    }
    return new Retry(failed, reason);
  }

  private CompletableFuture<Void> retry(Retry retry, int attempt) {
    if (retry.rows().isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    if (attempt == MAX_ATTEMPTS) {
      throw new CommandFailure(
          Exit.UNAVAILABLE,
          "line %s: %s; tried %s times"
              .formatted(retry.rows().get(0).line(), retry.reason(), MAX_ATTEMPTS));
    }
    if (attempt == 1) {
      counts.retried.addAndGet(retry.rows().size());
    }
    // Exponential back-off with up to 50 % jitter.
    long base = Math.min(MAX_BACKOFF.toMillis(), initialBackoff.toMillis() << (attempt - 1));
    long millis = base + ThreadLocalRandom.current().nextLong(base / 2 + 1);
    Executor delayed =
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run);
    return CompletableFuture.runAsync(() -> {}, delayed)
        .thenCompose(now -> send(retry.rows(), attempt + 1));
  }
}
