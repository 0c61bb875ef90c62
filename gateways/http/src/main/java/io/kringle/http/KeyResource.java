package io.kringle.http;

import io.kringle.KringleStore;
import io.kringle.Retention;
import io.kringle.StoreEntry;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** {@code /v1/kv/{key}}: one record. Its version is the entity tag. */
final class KeyResource {
  /** A stored web page that a browser opens gets none of the rights of this node's origin. */
  private static final String SANDBOX = "default-src 'none'; sandbox";

  private final KringleStore store;
  private final BodyReader bodies;

  KeyResource(KringleStore store, BodyReader bodies) {
    this.store = store;
    this.bodies = bodies;
  }

  CompletionStage<Response> get(Request request, String key) {
    ReadCondition condition = ReadCondition.of(request.http());
    return request.query().flag("stale-ok")
        ? request
            .after(store.getStale(key))
            .thenApply(entry -> found(entry, condition).header("Kringle-Read", "stale"))
        : request.after(store.get(key)).thenApply(entry -> found(entry, condition));
  }

  CompletionStage<Response> put(Request request, String key) {
    Precondition condition = Precondition.of(request.http());
    Optional<Duration> ttl = request.query().time("ttl", Retention.MIN_AGE, Retention.MAX_AGE);
    Optional<String> type = ContentType.kept(request.http());
    return bodies.read(
        request, value -> write(key, condition, met -> store.put(key, value, met, ttl, type)));
  }

  CompletionStage<Response> delete(Request request, String key) {
    Precondition condition = Precondition.of(request.http());
    if (condition instanceof Precondition.OneOf versions) {
      return atVersion(
          key,
          versions,
          version -> store.deleteIfVersion(key, version).thenApply(result -> written(result, 204)));
    }
    if (condition instanceof Precondition.Absent) {
      throw new Problem.Refusal(400, "If-None-Match: * is for PUT, not for DELETE");
    }
    boolean mustExist = condition instanceof Precondition.Present;
    return store
        .delete(key)
        .thenApply(
            result ->
                result.written() || mustExist
                    ? written(result, 204)
                    : nothing(key, result.version()));
  }

  private static Response found(StoreEntry entry, ReadCondition condition) {
    if (entry.value().isEmpty()) {
      return nothing(entry.key(), entry.version());
    }
    return tagged(
        condition
            .unmet(entry.version())
            .orElseGet(
                () ->
                    ContentSniffer.response(entry.value().get(), entry.contentType())
                        .header("Content-Security-Policy", SANDBOX)),
        entry.version());
  }

  /** The answer for an absent record; a deleted one still has a version, for conditional writes. */
  private static Response nothing(String key, long version) {
    Response response = Problem.of(404, "nothing is stored under '" + key + "'").response();
    return version > 0 ? tagged(response, version) : response;
  }

  private CompletionStage<Response> write(
      String key,
      Precondition condition,
      Function<WriteCondition, CompletionStage<WriteResult>> write) {
    if (condition instanceof Precondition.OneOf versions) {
      return atVersion(
          key,
          versions,
          version -> write.apply(WriteCondition.version(version)).thenApply(KeyResource::stored));
    }
    WriteCondition met =
        condition instanceof Precondition.Absent
            ? WriteCondition.ABSENT
            : condition instanceof Precondition.Present
                ? WriteCondition.PRESENT
                : WriteCondition.NONE;
    return write.apply(met).thenApply(KeyResource::stored);
  }

  /** Writes if the record is at one of the versions. The store compares with one only. */
  private CompletionStage<Response> atVersion(
      String key, Precondition.OneOf condition, Function<Long, CompletionStage<Response>> write) {
    if (condition.versions().size() == 1) {
      return write.apply(condition.versions().get(0));
    }
    return store
        .get(key)
        .thenCompose(
            now ->
                condition.versions().contains(now.version())
                    ? write.apply(now.version())
                    : CompletableFuture.completedFuture(
                        written(
                            new WriteResult(false, now.version(), now.isPresent(), false), 412)));
  }

  private static Response stored(WriteResult result) {
    return written(result, result.created() ? 201 : 200);
  }

  private static Response written(WriteResult result, int status) {
    if (result.written()) {
      return tagged(Response.of(status), result.version());
    }
    String now = result.present() ? "at version " + result.version() : "absent";
    Response failed = Problem.of(412, "the record is " + now).response();
    return result.version() > 0 ? tagged(failed, result.version()) : failed;
  }

  private static Response tagged(Response response, long version) {
    return response.header("ETag", "\"" + version + "\"");
  }
}
