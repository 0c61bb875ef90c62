package io.kringle.store.http;

import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.Responses.json;

import io.kringle.CommitResult;
import io.kringle.Headers;
import io.kringle.KringleStore;
import io.kringle.Names;
import io.kringle.StoreEntry;
import io.kringle.StoreWrite;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import io.kringle.common.Bytes;
import io.kringle.common.RequestKey;
import io.kringle.common.access.Grant;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.model.ProblemJson;
import io.kringle.http.route.ContentType;
import io.kringle.http.route.IdempotencyKey;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.RequestJson;
import io.kringle.http.route.TaskParameters;
import io.kringle.http.server.Response;
import io.kringle.replication.Effect;
import io.kringle.store.GatewayStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Stream;

/**
 * Handles a transaction that is sent as one HTTP request ({@code /v1/transactions}). Requests and
 * responses give a key without a value the version 0, whether or not it has a tombstone.
 *
 * <p>A get must not repeat another one. So the response holds each value of the transaction at most
 * once, and the limits of {@link KringleStore#commit} bound its size before anything is written.
 */
final class TransactionHandler {
  /** The expected versions by key. */
  private final Map<String, Long> versions = new LinkedHashMap<>();

  private final List<KeyOperation> operations = new ArrayList<>();

  /** The messages and tasks, by their positions among all operations. */
  private final SortedMap<Integer, GatewayStore.Output> outputs = new TreeMap<>();

  private final Set<String> writtenKeys = new HashSet<>();

  /** The keys of the gets that see the stored value, and of those that follow a write. */
  private final Set<String> storedReads = new LinkedHashSet<>();

  private final Set<String> ownReads = new HashSet<>();

  private final Request request;

  private TransactionHandler(Request request) {
    this.request = request;
  }

  static CompletionStage<Response> handle(Request request) {

    return request.read(
        Request.MAX_BATCH_BYTES,
        body -> {
          Optional<RequestKey> once = IdempotencyKey.of(request, body);
          Optional<Long> fence = FenceHandlers.token(request);
          StoreJson.Transaction json = RequestJson.parse(body, StoreJson.Transaction.class);
          TransactionHandler transaction = new TransactionHandler(request);
          json.conditions().orElse(List.of()).forEach(transaction::addCondition);
          json.then().orElse(List.of()).forEach(transaction::addOperation);
          transaction.authorize(request.caller());
          int reads = transaction.versions.size() + transaction.storedReads.size();
          return BulkReads.run(
              request,
              reads,
              () ->
                  request.chargingKeys(
                      transaction.writtenKeys.stream(), () -> transaction.commit(once, fence)));
        });
  }

  private void addCondition(StoreJson.Condition json) {
    String item = "if[" + versions.size() + "]";
    if (json.version() < 0) {
      throw badRequest(item + ".version must not be negative");
    }
    if (versions.put(json.key(), json.version()) != null) {
      throw badRequest(item + " repeats the key " + Names.abbreviate(json.key()));
    }
  }

  private void addOperation(StoreJson.Action json) {
    String item = "then[" + (operations.size() + outputs.size()) + "]";
    if (json.publish().or(json::enqueue).isPresent()) {
      outputs.put(operations.size() + outputs.size(), output(item, json));
      return;
    }
    if (json.headers().isPresent() || json.options().isPresent()) {
      throw badRequest(item + ": headers and options apply only to 'publish' and 'enqueue'");
    }
    KeyOperation operation = KeyOperation.parse(item, json.toOperation());
    String key = operation.key();
    if (!operation.isRead()) {
      writtenKeys.add(key);
    } else if (!(writtenKeys.contains(key) ? ownReads : storedReads).add(key)) {
      throw badRequest(item + " repeats an earlier get of " + Names.abbreviate(key));
    }
    operations.add(operation);
  }

  private GatewayStore.Output output(String item, StoreJson.Action json) {
    if (Stream.of(
                    json.get(),
                    json.put(),
                    json.delete(),
                    json.publish(),
                    json.enqueue(),
                    json.ttl(),
                    json.contentType())
                .filter(Optional::isPresent)
                .count()
            > 1
        || (json.publish().isPresent() && json.options().isPresent())) {
      throw badRequest(
          item
              + " must have one of 'publish' and 'enqueue', with only a value, headers, and for a"
              + " task options");
    }
    Effect.Destination to =
        ProblemException.validated(() ->
            new Effect.Destination(
                json.enqueue().isPresent(), json.enqueue().or(json::publish).orElseThrow()));
    ProblemException.forbidIf(to.denial(request.caller()));
    Headers own = json.headers().orElse(Headers.NONE);
    Headers traced =
        own.traceId().isPresent() ? own : own.withTraceContext(request.traceContext().asMap());
    return new GatewayStore.Output(
        to,
        Bytes.of(RequestJson.bytes(item, json.value(), json.base64())),
        TaskParameters.options(json.options(), traced),
        request.caller().label());
  }

  /** A condition reveals a version, which a writer of the key may know, as with If-Match. */
  private void authorize(Grant caller) {
    operations.forEach(operation -> operation.authorize(caller));
    versions.keySet().stream()
        .filter(key -> !writtenKeys.contains(key))
        .forEach(key -> new KeyOperation(key, Optional.empty()).authorize(caller));
  }

  private CompletionStage<Response> commit(Optional<RequestKey> once, Optional<Long> fence) {
    Map<String, WriteCondition> conditions = new LinkedHashMap<>();
    versions.forEach((key, version) ->
        conditions.put(
            key, version == 0 ? WriteCondition.ABSENT : WriteCondition.version(version)));
    List<StoreWrite> writes =
        operations.stream().flatMap(operation -> operation.write().stream()).toList();
    // The response may be large, so it is encoded neither on the node's loop nor on a connection's.
    return request
        .node()
        .feature(GatewayStore.class)
        .commit(
            new GatewayStore.Commit(
                conditions, writes, List.copyOf(storedReads), List.copyOf(outputs.values())),
            once,
            fence)
        .thenApplyAsync(
            result -> result.committed() ? committed(result) : rejected(result.failed()),
            ForkJoinPool.commonPool());
  }

  private Response committed(CommitResult commit) {
    Map<String, StoreEntry> current = new HashMap<>();
    commit.reads().forEach(entry -> current.put(entry.key(), entry));
    Iterator<WriteResult> outcomes = commit.writes().iterator();
    List<StoreJson.Result> results = new ArrayList<>();
    for (KeyOperation operation : operations) {
      if (operation.isRead()) {
        StoreEntry entry = current.get(operation.key());
        results.add(
            entry == null ? forgotten(operation.key()) : KeyOperation.found(entry, version(entry)));
      } else {
        StoreWrite write = operation.write().orElseThrow();
        WriteResult outcome = outcomes.next();
        StoreEntry entry =
            new StoreEntry(
                write.key(),
                outcome.version(),
                write.value(),
                write.contentType(),
                write.timeToLive(),
                OptionalLong.empty());
        current.put(write.key(), entry);
        results.add(KeyOperation.written(write, outcome, version(entry)));
      }
    }
    outputs.forEach((position, output) ->
        results.add(
            position,
            new StoreJson.Result(
                output.to().name(),
                202,
                Optional.empty(),
                Optional.empty(),
                JsonBytes.NONE,
                Optional.empty(),
                Optional.empty())));
    return json(200, new StoreJson.Results(results));
  }

  private static StoreJson.Result forgotten(String key) {
    String detail =
        "an earlier request with this Idempotency-Key has committed, and what it read is not kept";
    return new StoreJson.Result(
        key,
        410,
        Optional.empty(),
        Optional.empty(),
        JsonBytes.NONE,
        Optional.of("urn:kringle:replayed"),
        Optional.of(detail));
  }

  private Response rejected(List<StoreEntry> entries) {
    List<StoreJson.FailedCondition> failed = entries.stream().map(this::failed).toList();
    StoreJson.FailedCondition first = failed.get(0);
    String detail =
        "%d of %d conditions failed, and nothing was written: %s has %s, but must have %s"
            .formatted(
                failed.size(),
                versions.size(),
                Names.abbreviate(first.key()),
                describe(first.currentVersion()),
                describe(first.version()));
    ProblemJson problem = new ProblemException(412, detail).json();
    return Response.of(
        412,
        ContentType.PROBLEM,
        HttpJson.write(new StoreJson.TransactionProblem(problem, Optional.of(failed))));
  }

  private StoreJson.FailedCondition failed(StoreEntry entry) {
    long expected = Objects.requireNonNull(versions.get(entry.key()));
    return new StoreJson.FailedCondition(entry.key(), expected, version(entry));
  }

  private static long version(StoreEntry entry) {
    return entry.isPresent() ? entry.version() : 0;
  }

  private static String describe(long version) {
    return version == 0 ? "no value" : "version " + version;
  }
}
