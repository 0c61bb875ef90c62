package io.kringle.store.http;

import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.Responses.json;

import io.kringle.KeyResult;
import io.kringle.KringleException;
import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.StoreWrite;
import io.kringle.WriteResult;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.model.ProblemJson;
import io.kringle.http.route.ContentType;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.RequestJson;
import io.kringle.http.server.Response;
import io.kringle.store.BatchFailure;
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
 * own result, with the status that it would have had as a separate request. If one has failed, so
 * does the request, unless the client has asked for each result. A malformed or unauthorized
 * operation rejects the whole batch before anything runs.
 */
final class BatchHandler {
  private static final int MAX_OPERATIONS = 4_096;

  private BatchHandler() {}

  static CompletionStage<Response> handle(Request request) {
    Optional<String> results = request.header(StoreJson.RESULTS_HEADER);
    if (results.isPresent() && !results.get().equals(StoreJson.EACH)) {
      throw badRequest(
          "the header " + StoreJson.RESULTS_HEADER + " must be '" + StoreJson.EACH + "'");
    }
    boolean wantsEach = results.isPresent();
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
              () ->
                  request.chargingKeys(written, () -> run(request, store, operations, wantsEach)));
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
      Request request, KringleStore store, List<KeyOperation> operations, boolean wantsEach) {
    List<String> reads =
        operations.stream().filter(KeyOperation::isRead).map(KeyOperation::key).toList();
    List<StoreWrite> writes =
        operations.stream().flatMap(operation -> operation.write().stream()).toList();
    var written =
        perKey(
            request.cancelOnDisconnect(store.writeEach(writes)),
            writes.stream().map(StoreWrite::key).toList());
    // The response may be large, so it is encoded neither on the node's loop nor on a connection's.
    // A plain future completes there, whereas one of the node would return to a callback thread.
    return CompletableFuture.completedFuture(reads)
        .thenCompose(keys -> perKey(request.cancelOnDisconnect(store.getEach(keys)), keys))
        .thenCombineAsync(
            written,
            (found, done) -> response(operations, found.iterator(), done.iterator(), wantsEach),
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
      Iterator<KeyResult<WriteResult>> written,
      boolean wantsEach) {
    List<KeyResult<?>> outcomes = new ArrayList<>();
    List<StoreJson.Result> results = new ArrayList<>();
    long bytes = 0;
    for (KeyOperation operation : operations) {
      if (operation.write().isPresent()) {
        KeyResult<WriteResult> write = written.next();
        outcomes.add(write);
        results.add(
            result(
                write,
                outcome ->
                    KeyOperation.written(operation.write().get(), outcome, outcome.version())));
        continue;
      }
      KeyResult<StoreEntry> read = found.next();
      bytes += read.value().flatMap(StoreEntry::value).map(value -> value.length).orElse(0);
      KeyResult<StoreEntry> shown = bytes > Request.MAX_BATCH_BYTES ? tooLarge(read.key()) : read;
      outcomes.add(shown);
      results.add(result(shown, entry -> KeyOperation.found(entry, entry.version())));
    }
    return (wantsEach ? Optional.<KringleException>empty() : BatchFailure.of(outcomes))
        .map(failure -> problem(ProblemException.of(failure), results))
        .orElseGet(() -> json(200, new StoreJson.Results(results)));
  }

  private static KeyResult<StoreEntry> tooLarge(String key) {
    String reason = "the response to this batch would be too large; read this key in another batch";
    return new KeyResult<>(
        key,
        Optional.empty(),
        Optional.of(new KringleException(KringleException.Kind.TOO_LARGE, reason)));
  }

  private static Response problem(ProblemException failure, List<StoreJson.Result> results) {
    ProblemJson problem = failure.json();
    Response response =
        Response.of(
            problem.status(),
            ContentType.PROBLEM,
            HttpJson.write(new StoreJson.BatchProblem(problem, Optional.of(results))));
    return problem.status() == 503 ? response.header("Retry-After", "1") : response;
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
