package io.kringle.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.JsonValues;
import io.kringle.ring.Bytes;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Values on their way to a node. Those that the node does not take now, or does not answer for, are
 * put again: that does no harm, for the values are the same.
 */
public final class LoadBatch {
  /** With the pauses between them, and up to five seconds of each try, about a minute. */
  private static final int TRIES = 9;

  private static final Duration MAX_PAUSE = Duration.ofSeconds(5);

  private final NodeClient node;
  private final Target target;
  private final Duration firstPause;
  private final Settled settled;
  private final Runnable retried;

  /**
   * A batch for a node.
   *
   * @param settled told of each row that is stored or refused
   * @param retried called for each row that is put a second time
   */
  LoadBatch(
      NodeClient node, Target target, Duration firstPause, Settled settled, Runnable retried) {
    this.node = node;
    this.target = target;
    this.firstPause = firstPause;
    this.settled = settled;
    this.retried = retried;
  }

  /** Not taken now, or perhaps taken. */
  private static boolean isToBePutAgain(int status) {
    return status == 503 || status == 504;
  }

  /** Told what has become of rows. */
  interface Settled {
    /**
     * A row is stored.
     *
     * @param isNew whether there was nothing in its place, as the node says that took it last:
     *     after a try without an answer it may have been this row
     */
    void stored(Row row, boolean isNew);

    /** A row will not be stored, for a reason. */
    void refused(Row row, String reason);
  }

  /** Where the rows go. */
  public interface Target {
    /** The records of these keys. */
    Target RECORDS =
        (node, rows) -> {
          ArrayNode operations = CommandJson.MAPPER.createArrayNode();
          for (Row row : rows) {
            JsonValues.putBytes(operations.addObject().put("put", row.key()), row.value().array());
          }
          return node.batch(operations);
        };

    /**
     * The request that puts rows there; doing so again does no harm. It is answered by {@code
     * results}, one for each row, with a {@code status} and perhaps a {@code detail}.
     */
    HttpRequest request(NodeClient node, List<Row> rows);

    /**
     * Whether all rows must take effect in their order, rather than only those of one key. Such a
     * target stores no row of a request after one that has to be put again.
     */
    default boolean isOrdered() {
      return false;
    }
  }

  /** A value, and the line that it came from. */
  public record Row(long line, String key, Bytes value) {}

  /** Puts the rows; fails if the node takes some of them at no try. */
  CompletableFuture<Void> send(List<Row> rows, int attempt) {
    return node.sendAsync(target.request(node, rows))
        .handle((response, failure) -> untaken(rows, response, failure))
        .thenCompose(left -> again(left, attempt));
  }

  /** Rows to put again, and why. */
  private record Left(List<Row> rows, String reason) {}

  private Left untaken(
      List<Row> rows, @Nullable HttpResponse<byte[]> response, @Nullable Throwable failure) {
    if (response == null) {
      String why = failure == null ? "no answer" : String.valueOf(failure.getMessage());
      return new Left(rows, "the node at " + node.base() + " cannot be reached: " + why);
    } else if (isToBePutAgain(response.statusCode())) {
      return new Left(rows, NodeClient.problem(response));
    } else if (response.statusCode() != 200) {
      rows.forEach(row -> settled.refused(row, NodeClient.problem(response)));
      return new Left(List.of(), "");
    }
    JsonNode results = NodeClient.json(response).path("results");
    List<Row> untaken = new ArrayList<>();
    String reason = "";
    for (int i = 0; i < rows.size(); i++) {
      JsonNode result = results.path(i);
      int status = result.path("status").asInt();
      if (isToBePutAgain(status)) {
        untaken.add(rows.get(i));
        reason = reason.isEmpty() ? result.path("detail").asText() : reason;
      } else if (status == 200 || status == 201) {
        settled.stored(rows.get(i), status == 201);
      } else {
        settled.refused(rows.get(i), result.path("detail").asText("status " + status));
      }
    }
    return new Left(untaken, reason);
  }

  private CompletableFuture<Void> again(Left left, int attempt) {
    if (left.rows().isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    if (attempt == TRIES) {
      long line = left.rows().get(0).line();
      return CompletableFuture.failedFuture(
          new CommandFailure(
              Exit.UNAVAILABLE, "line " + line + ": " + left.reason() + ", " + TRIES + " times"));
    }
    if (attempt == 1) {
      left.rows().forEach(row -> retried.run());
    }
    return CompletableFuture.runAsync(() -> {}, pause(attempt))
        .thenCompose(now -> send(left.rows(), attempt + 1));
  }

  /**
   * Twice as long after each try, and by chance up to half as long again, lest all come at once.
   */
  private Executor pause(int attempt) {
    long max = Math.min(MAX_PAUSE.toMillis(), firstPause.toMillis() << (attempt - 1));
    long millis = max + ThreadLocalRandom.current().nextLong(max / 2 + 1);
    return CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run);
  }
}
