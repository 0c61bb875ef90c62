package io.kringle.store.http;

import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WRITE;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.Responses.json;

import io.kringle.DurationText;
import io.kringle.KeyResult;
import io.kringle.KringleException;
import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.StoreWrite;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.model.ProblemJson;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.RequestJson;
import io.kringle.http.route.Turns;
import io.kringle.http.server.Response;
import io.kringle.replication.Records;
import io.kringle.spi.MediaType;
import java.time.Duration;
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

  /** A read if {@code write} is empty. */
  private record Step(String key, Optional<StoreWrite> write) {}

  static CompletionStage<Response> handle(Request request) {
    KringleStore store = FenceHandlers.guardedStore(request);
    return request.read(
        Request.MAX_BATCH_BYTES,
        body -> {
          List<Step> steps = parse(RequestJson.parse(body, StoreJson.Batch.class).operations());
          for (Step step : steps) {
            Optional<String> denial =
                request.caller().keyDenial(step.write().isEmpty() ? READ : WRITE, step.key());
            if (denial.isPresent()) {
              throw new ProblemException(403, denial.get());
            }
          }
          return runInTurn(request, store, steps);
        });
  }

  private static CompletionStage<Response> runInTurn(
      Request request, KringleStore store, List<Step> steps) {
    long reads = steps.stream().filter(step -> step.write().isEmpty()).count();
    if (reads == 0) {
      return run(store, steps);
    }
    long bytes =
        Math.min(Records.MAX_BATCH_BYTES, reads * request.context().settings().maxValueBytes());
    return request
        .context()
        .frontend()
        .shared(Reads.class, Reads::new)
        .turns
        .run(request.caller(), bytes, request.thread(), () -> run(store, steps));
  }

  /** The batches of a node that read values, weighted by the most that they may read. */
  private static final class Reads {
    private static final int HEAP_DIVISOR = 4;

    final Turns turns = new Turns(Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
  }

  private static List<Step> parse(List<StoreJson.Operation> operations) {
    if (operations.size() > MAX_OPERATIONS) {
      throw badRequest(
          "a batch may have up to " + MAX_OPERATIONS + " operations, had " + operations.size());
    }
    List<Step> steps = new ArrayList<>();
    Set<String> keys = new HashSet<>();
    for (StoreJson.Operation operation : operations) {
      String item = "operations[" + steps.size() + "]";
      Step step = step(item, operation);
      // Operations run in no particular order.
      if (!keys.add(step.key())) {
        throw badRequest(item + " repeats the key '" + step.key() + "'");
      }
      steps.add(step);
    }
    return steps;
  }

  private static Step step(String item, StoreJson.Operation json) {
    List<String> keys =
        Stream.of(json.get(), json.put(), json.delete()).flatMap(Optional::stream).toList();
    if (keys.size() != 1) {
      throw badRequest(item + " must have exactly one of 'get', 'put' and 'delete'");
    }
    String key = keys.get(0);
    Optional<WriteCondition> condition = condition(item, json);
    if (json.put().isPresent()) {
      if (!json.contentType().map(MediaType::isValid).orElse(true)) {
        throw badRequest(
            "%s.contentType must be non-blank text of up to %d characters, without control characters"
                .formatted(item, MediaType.MAX_LENGTH));
      }
      byte[] value = RequestJson.bytes(item, json.value(), json.base64());
      Optional<Duration> ttl = json.ttl().map(text -> ttl(item, text));
      WriteCondition when = condition.orElse(WriteCondition.NONE);
      StoreWrite put = new StoreWrite(key, Optional.of(value), when, ttl, json.contentType());
      return new Step(key, Optional.of(put));
    }
    if (json.value().or(json::base64).or(json::ttl).or(json::contentType).isPresent()) {
      throw badRequest(item + ": value, base64, ttl and contentType apply only to 'put'");
    }
    if (json.get().isPresent() && condition.isPresent()) {
      throw badRequest(item + ": conditions apply only to 'put' and 'delete'");
    }
    return new Step(
        key,
        json.delete()
            .map(StoreWrite::delete)
            .map(write -> condition.map(write::when).orElse(write)));
  }

  private static Optional<WriteCondition> condition(String item, StoreJson.Operation json) {
    if (json.ifVersion().orElse(0L) < 0) {
      throw badRequest(item + ".ifVersion must not be negative");
    }
    List<WriteCondition> conditions = new ArrayList<>();
    json.ifVersion().map(WriteCondition::version).ifPresent(conditions::add);
    if (json.ifAbsent()) {
      conditions.add(WriteCondition.ABSENT);
    }
    if (json.ifPresent()) {
      conditions.add(WriteCondition.PRESENT);
    }
    if (conditions.size() > 1) {
      throw badRequest(item + " may have only one condition");
    }
    return conditions.stream().findFirst();
  }

  private static Duration ttl(String item, String text) {
    return DurationText.parse(text)
        .orElseThrow(() -> badRequest(item + ".ttl must be a duration, " + DurationText.EXAMPLES));
  }

  private static CompletionStage<Response> run(KringleStore store, List<Step> steps) {
    List<String> reads =
        steps.stream().filter(step -> step.write().isEmpty()).map(Step::key).toList();
    List<StoreWrite> writes = steps.stream().flatMap(step -> step.write().stream()).toList();
    var written = perKey(store.writeAll(writes), writes.stream().map(StoreWrite::key).toList());
    // The response may be large, so it is encoded neither on the node's loop nor on a connection's.
    return perKey(store.getAll(reads), reads)
        .thenCombineAsync(
            written,
            (found, done) -> response(steps, found.iterator(), done.iterator()),
            ForkJoinPool.commonPool());
  }

  /**
   * Reports the failure of all reads, or of all writes, per key: the other half may have succeeded.
   */
  private static <T> CompletionStage<List<KeyResult<T>>> perKey(
      CompletionStage<List<KeyResult<T>>> results, List<String> keys) {
    return results.exceptionallyCompose(
        thrown ->
            ProblemException.unwrap(thrown) instanceof KringleException failure
                ? CompletableFuture.completedFuture(
                    keys.stream()
                        .map(key -> new KeyResult<T>(key, Optional.empty(), Optional.of(failure)))
                        .toList())
                : CompletableFuture.failedFuture(thrown));
  }

  private static Response response(
      List<Step> steps,
      Iterator<KeyResult<StoreEntry>> found,
      Iterator<KeyResult<WriteResult>> written) {
    List<StoreJson.Result> results = new ArrayList<>();
    long bytes = 0;
    for (Step step : steps) {
      if (step.write().isPresent()) {
        results.add(result(written.next(), outcome -> written(step.write().get(), outcome)));
        continue;
      }
      KeyResult<StoreEntry> read = found.next();
      bytes += read.value().flatMap(StoreEntry::value).map(value -> value.length).orElse(0);
      results.add(
          bytes > Request.MAX_BATCH_BYTES
              ? failed(
                  step.key(),
                  new ProblemException(
                      413,
                      "the response to this batch would be too large; read this key in another"
                          + " batch"))
              : result(read, BatchHandler::found));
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

  private static StoreJson.Result found(StoreEntry entry) {
    return new StoreJson.Result(
        entry.key(),
        entry.isPresent() ? 200 : 404,
        Optional.of(entry.version()),
        entry.contentType(),
        JsonBytes.of(entry.value()),
        Optional.empty(),
        Optional.empty());
  }

  private static StoreJson.Result written(StoreWrite write, WriteResult outcome) {
    int status;
    if (write.value().isPresent()) {
      status = outcome.written() ? (outcome.created() ? 201 : 200) : 412;
    } else {
      status =
          outcome.written() ? 204 : write.condition().equals(WriteCondition.PRESENT) ? 404 : 412;
    }
    return new StoreJson.Result(
        write.key(),
        status,
        Optional.of(outcome.version()),
        Optional.empty(),
        JsonBytes.NONE,
        Optional.empty(),
        Optional.empty());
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
