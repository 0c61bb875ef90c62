package io.kringle.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.KeyResult;
import io.kringle.KringleException;
import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.StoreWrite;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import io.kringle.auth.Grant;
import io.kringle.auth.Role;
import io.kringle.http.BatchOperation.Change;
import io.kringle.http.BatchOperation.Read;
import io.kringle.http.server.Response;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * {@code /v1/kv:batch}: reads, writes and deletes many records. Each operation has its own result,
 * with the status that it would have had as a request of its own.
 */
final class BatchResource {
  /** The largest body, and how many bytes the values of an answer have together. */
  static final int MAX_BYTES = 16 << 20;

  private final KringleStore store;
  private final BodyReader bodies;
  private final Executor workers;

  /**
   * Batches on a store.
   *
   * @param workers build the answers, which may be long
   */
  BatchResource(KringleStore store, BodyReader bodies, Executor workers) {
    this.store = store;
    this.bodies = bodies;
    this.workers = workers;
  }

  CompletionStage<Response> carryOut(Request request) {
    return bodies.read(
        request,
        body -> {
          List<BatchOperation> operations = BatchOperation.parse(Json.parse(body));
          operations.forEach(operation -> requireAllowed(request.caller(), operation));
          return carryOut(operations);
        });
  }

  /** One operation that the caller may not do ends the batch before it has begun. */
  private static void requireAllowed(Grant caller, BatchOperation operation) {
    Role role = operation instanceof Read ? Role.READ : Role.WRITE;
    Optional<String> whyNot = caller.keyDenial(role, operation.key());
    if (whyNot.isPresent()) {
      throw new Problem.Refusal(403, whyNot.get());
    }
  }

  private CompletionStage<Response> carryOut(List<BatchOperation> operations) {
    List<String> reads =
        operations.stream().filter(Read.class::isInstance).map(BatchOperation::key).toList();
    List<StoreWrite> writes =
        operations.stream()
            .filter(Change.class::isInstance)
            .map(change -> ((Change) change).write())
            .toList();
    var written = each(store.writeAll(writes), writes.stream().map(StoreWrite::key).toList());
    return each(store.getAll(reads), reads)
        .thenCombineAsync(
            written,
            (found, done) -> answer(operations, found.iterator(), done.iterator()),
            workers);
  }

  /** Where all have failed together, each has failed: the others of the batch may have not. */
  private static <T> CompletionStage<List<KeyResult<T>>> each(
      CompletionStage<List<KeyResult<T>>> together, List<String> keys) {
    return together.exceptionallyCompose(
        thrown -> {
          Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
          return cause instanceof KringleException failure
              ? CompletableFuture.completedFuture(
                  keys.stream()
                      .map(key -> new KeyResult<T>(key, Optional.empty(), Optional.of(failure)))
                      .toList())
              : CompletableFuture.failedFuture(thrown);
        });
  }

  private static Response answer(
      List<BatchOperation> operations,
      Iterator<KeyResult<StoreEntry>> found,
      Iterator<KeyResult<WriteResult>> written) {
    ObjectNode json = Json.object();
    ArrayNode results = json.putArray("results");
    long bytes = 0;
    for (BatchOperation operation : operations) {
      ObjectNode result = results.addObject().put("key", operation.key());
      if (operation instanceof Change change) {
        KeyResult<WriteResult> outcome = written.next();
        outcome.value().ifPresent(value -> addWritten(result, change.write(), value));
        outcome.failure().ifPresent(failure -> addFailure(result, failure));
      } else {
        KeyResult<StoreEntry> outcome = found.next();
        bytes += outcome.value().flatMap(StoreEntry::value).map(value -> value.length).orElse(0);
        if (bytes > MAX_BYTES) {
          result
              .put("status", 413)
              .put("detail", "the answer is full; read the rest in another batch");
        } else {
          outcome.value().ifPresent(entry -> addFound(result, entry));
          outcome.failure().ifPresent(failure -> addFailure(result, failure));
        }
      }
    }
    return Json.response(200, json);
  }

  private static void addFound(ObjectNode result, StoreEntry entry) {
    result.put("status", entry.isPresent() ? 200 : 404).put("version", entry.version());
    entry.contentType().ifPresent(type -> result.put("contentType", type));
    entry.value().ifPresent(value -> Json.putValue(result, value));
  }

  private static void addWritten(ObjectNode result, StoreWrite write, WriteResult outcome) {
    result.put("status", status(write, outcome)).put("version", outcome.version());
  }

  private static int status(StoreWrite write, WriteResult outcome) {
    if (write.value().isPresent()) {
      return outcome.written() ? (outcome.created() ? 201 : 200) : 412;
    }
    boolean isPlain = write.condition().equals(WriteCondition.PRESENT);
    return outcome.written() ? 204 : isPlain ? 404 : 412;
  }

  private static void addFailure(ObjectNode result, KringleException failure) {
    Problem problem = Problem.of(failure);
    result
        .put("status", problem.status())
        .put("type", problem.type())
        .put("detail", problem.detail());
  }
}
