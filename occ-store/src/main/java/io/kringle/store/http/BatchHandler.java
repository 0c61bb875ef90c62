package io.kringle.store.http;

import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.Responses.json;

import io.kringle.KeyResult;
import io.kringle.KringleException;
import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.StoreWrite;
import io.kringle.WriteResult;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.model.ProblemJson;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.RequestJson;
import io.kringle.http.server.Response;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Handles HTTP requests with many store operations ({@code /v1/kv:batch}). Each operation has its
 * own result, with the status that it would have had as a separate request. A malformed or
 * unauthorized operation rejects the whole batch before anything runs.
 */
final class BatchHandler {
  private static final int MAX_OPERATIONS = 4_096;

  private BatchHandler() {}

  static CompletionStage<Response> handle(Request request) {

    return request.read(
        Request.MAX_BATCH_BYTES,
        body -> {
          KringleStore store = FenceHandlers.guardedStore(request, body);
          List<KeyOperation> operations =
              parse(RequestJson.parse(body, StoreJson.Batch.class).operations());
          operations.forEach(operation -> operation.authorize(request.caller()));
          long reads = operations.stream().filter(KeyOperation::isRead).count();
          Stream<String> written =
              operations.stream().filter(each -> !each.isRead()).map(KeyOperation::key);
          return BulkReads.run(
              request,
              reads,
              () -> request.chargingKeys(written, () -> run(request, store, operations)));
        });
  }

  private static List<KeyOperation> parse(List<StoreJson.Operation> items) {
    if (items.size() > MAX_OPERATIONS) {
      throw badRequest(
          "a batch may have up to " + MAX_OPERATIONS + " operations, had " + items.size());
    }
    List<KeyOperation> operations = new ArrayList<>();
    Set<String> keys = new HashSet<>();
    for (StoreJson.Operation json : items) {
      String item = "operations[" + operations.size() + "]";
      KeyOperation operation = KeyOperation.parse(item, json);
      // Operations run in no particular order.
      if (!keys.add(operation.key())) {
        throw badRequest(item + " repeats the key '" + operation.key() + "'");
      }
      operations.add(operation);
    }
    return operations;
  }

  private static CompletionStage<Response> run(
      Request request, KringleStore store, List<KeyOperation> operations) {
    List<String> reads =
        operations.stream().filter(KeyOperation::isRead).map(KeyOperation::key).toList();
    List<StoreWrite> writes =
        operations.stream().flatMap(operation -> operation.write().stream()).toList();
    var written =
        perKey(
            request.cancelOnDisconnect(store.writeAll(writes)),
            writes.stream().map(StoreWrite::key).toList());
    // The response may be large, so it is encoded neither on the node's loop nor on a connection's.
    // A plain future completes there, whereas one of the node would return to a callback thread.
    return CompletableFuture.completedFuture(reads)
        .thenCompose(keys -> perKey(request.cancelOnDisconnect(store.getAll(keys)), keys))
        .thenCombineAsync(
            written,
            (found, done) -> response(operations, found.iterator(), done.iterator()),
            ForkJoinPool.commonPool());
  }

  /**
   * Reports the failure of all reads, or of all writes, per key: the other half may have succeeded.
   */
  private static <T> CompletionStage<List<KeyResult<T>>> perKey(
      CompletionStage<List<KeyResult<T>>> results, List<String> keys) {
    return results.exceptionallyCompose(thrown ->
        ProblemException.unwrap(thrown) instanceof KringleException failure
            ? CompletableFuture.completedFuture(
                keys.stream()
                    .map(key -> new KeyResult<T>(key, Optional.empty(), Optional.of(failure)))
                    .toList())
            : CompletableFuture.failedFuture(thrown));
  }

  private static Response response(
      List<KeyOperation> operations,
      Iterator<KeyResult<StoreEntry>> found,
      Iterator<KeyResult<WriteResult>> written) {
    List<StoreJson.Result> results = new ArrayList<>();
    long bytes = 0;
    for (KeyOperation operation : operations) {
      if (operation.write().isPresent()) {
        results.add(
            result(
                written.next(),
                outcome ->
                    KeyOperation.written(operation.write().get(), outcome, outcome.version())));
        continue;
      }
      KeyResult<StoreEntry> read = found.next();
      bytes += read.value().flatMap(StoreEntry::value).map(value -> value.length).orElse(0);
      results.add(
          bytes > Request.MAX_BATCH_BYTES
              ? failed(
                  operation.key(),
                  new ProblemException(
                      413,
                      "the response to this batch would be too large; read this key in another"
                          + " batch"))
              : result(read, entry -> KeyOperation.found(entry, entry.version())));
    }
    return json(200, new StoreJson.Results(results));
  }

  private static <T> StoreJson.Result result(
      KeyResult<T> result, Function<T, StoreJson.Result> success) {
    return result
        .value()
        .map(success)
        .orElseGet(() -> failed(result.key(), ProblemException.of(result.failure().orElseThrow())));
  }

  private static StoreJson.Result failed(String key, ProblemException failure) {
    ProblemJson problem = failure.json();
    return new StoreJson.Result(
        key,
        problem.status(),
        Optional.empty(),
        Optional.empty(),
        JsonBytes.NONE,
        Optional.of(problem.type()),
        Optional.of(problem.detail()));
  }
}
