package io.kringle.store.http;

import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.Responses.json;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.Responses.problem;

import io.kringle.KringleStore;
import io.kringle.Retention;
import io.kringle.StoreEntry;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import io.kringle.http.route.ContentType;
import io.kringle.http.route.EntityTags;
import io.kringle.http.route.IdempotencyKey;
import io.kringle.http.route.Request;
import io.kringle.http.server.Response;
import io.kringle.spi.MediaType;
import io.kringle.store.GatewayStore;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;

/**
 * Serves the HTTP requests that read or write one record of the key-value store. A record's version
 * is its entity tag.
 */
final class RecordHandlers {
  /** Denies a stored web page the rights of this node's origin. */
  private static final String SANDBOX = "default-src 'none'; sandbox";

  private RecordHandlers() {}

  static CompletionStage<Response> get(Request request, String key) {
    return request.readingValue(() -> read(request, key));
  }

  private static CompletionStage<Response> read(Request request, String key) {
    Optional<EntityTags> match = EntityTags.of(request.http(), "If-Match");
    Optional<EntityTags> noneMatch = EntityTags.of(request.http(), "If-None-Match");
    boolean isStale = request.query().flag("stale-ok");
    KringleStore store = request.node().store();
    return request
        .after(isStale ? store.getStale(key) : store.get(key))
        .thenApply(entry -> {
          Response response = entry.isPresent() ? found(entry, match, noneMatch) : notFound(key);
          tagged(response, entry.version());
          entry
              .fence()
              .ifPresent(fence -> response.header(StoreJson.FENCE_HEADER, String.valueOf(fence)));
          return isStale ? response.header("Kringle-Read", "stale") : response;
        });
  }

  /** The order of the checks, and which comparison is weak, follow RFC 9110, section 13.2.2. */
  private static Response found(
      StoreEntry entry, Optional<EntityTags> match, Optional<EntityTags> noneMatch) {
    String tag = String.valueOf(entry.version());
    if (match.isPresent() && !match.get().hasStrong(tag)) {
      return problem(412, "the If-Match condition failed: the record is at version " + tag);
    }
    if (noneMatch.isPresent() && noneMatch.get().has(tag)) {
      return Response.of(304);
    }
    byte[] value = entry.value().orElseThrow();
    String type =
        entry
            .contentType()
            .filter(ContentType::isWellFormed)
            .orElseGet(() -> ContentType.guess(value));
    return Response.of(200, type, value).header("Content-Security-Policy", SANDBOX);
  }

  static CompletionStage<Response> put(Request request, String key) {
    Precondition condition = Precondition.of(request.http());
    Optional<Duration> ttl = request.query().duration("ttl", Retention.MIN_AGE, Retention.MAX_AGE);
    Optional<String> type = ContentType.of(request.http());
    if (type.isPresent()
        && !(ContentType.isWellFormed(type.get()) && MediaType.isValid(type.get()))) {
      throw badRequest(
          "Content-Type must be a media type of up to %d characters, such as application/json, was '%s'"
              .formatted(MediaType.MAX_LENGTH, type.get()));
    }
    boolean keepsExpiry = request.query().flag("keep-ttl");
    if (keepsExpiry && (ttl.isPresent() || condition.versions().size() != 1)) {
      throw badRequest("the parameter 'keep-ttl' requires one version in If-Match, and no 'ttl'");
    }
    return request
        .read(value -> {
          if (keepsExpiry) {
            return request
                .node()
                .feature(GatewayStore.class)
                .replace(
                    key,
                    condition.versions().get(0),
                    value,
                    type,
                    IdempotencyKey.of(request, value),
                    FenceHandlers.token(request));
          }
          KringleStore store = FenceHandlers.guardedStore(request, value);
          return condition.versions().isEmpty()
              ? store.put(key, value, condition.existence(), ttl, type)
              : atVersion(
                  store,
                  key,
                  condition.versions(),
                  version -> store.put(key, value, WriteCondition.version(version), ttl, type));
        })
        .thenApply(result -> written(result, result.created() ? 201 : 200));
  }

  static CompletionStage<Response> delete(Request request, String key) {
    Precondition condition = Precondition.of(request.http());
    KringleStore store = FenceHandlers.guardedStore(request);
    if (!condition.versions().isEmpty()) {
      return atVersion(
              store, key, condition.versions(), version -> store.deleteIfVersion(key, version))
          .thenApply(result -> written(result, 204));
    }
    if (condition.existence().equals(WriteCondition.ABSENT)) {
      throw badRequest("If-None-Match: * applies to PUT, not to DELETE");
    }
    boolean mustExist = condition.existence().equals(WriteCondition.PRESENT);
    return store
        .delete(key)
        .thenApply(result ->
            result.written() || mustExist
                ? written(result, 204)
                : tagged(notFound(key), result.version()));
  }

  static CompletionStage<Response> increment(Request request, String key) {
    if (!Precondition.of(request.http()).existence().equals(WriteCondition.NONE)) {
      throw badRequest("an increment is unconditional; remove If-Match and If-None-Match");
    }
    String text = request.query().text("by").orElse("1");
    if (!text.matches("-?[0-9]{1,19}") || new BigInteger(text).bitLength() >= Long.SIZE) {
      throw badRequest("the parameter 'by' must be a 64-bit integer, was '" + text + "'");
    }
    long delta = Long.parseLong(text);
    Optional<Duration> ttl = request.query().duration("ttl", Retention.MIN_AGE, Retention.MAX_AGE);
    KringleStore store = FenceHandlers.guardedStore(request);
    // The delta is not read from the body, so a client that sends it there must not add 1.
    return request.read(body -> {
      if (body.length > 0) {
        throw badRequest("an increment has no body; pass the amount as ?by=N");
      }
      CompletionStage<Long> sum =
          ttl.isPresent() ? store.increment(key, delta, ttl.get()) : store.increment(key, delta);
      return ok(sum.thenApply(value -> new StoreJson.Counter(key, value)));
    });
  }

  static CompletionStage<Response> getExpiry(Request request, String key) {
    return request.readingValue(() -> readExpiry(request, key));
  }

  private static CompletionStage<Response> readExpiry(Request request, String key) {
    return request
        .after(request.node().store().get(key))
        .thenApply(entry -> {
          Optional<Long> millis = entry.timeToLive().map(Duration::toMillis);
          return tagged(
              entry.isPresent()
                  ? json(200, new StoreJson.Expiry(key, entry.version(), millis))
                  : notFound(key),
              entry.version());
        });
  }

  static CompletionStage<Response> putExpiry(Request request, String key) {
    Optional<Duration> ttl = request.query().duration("ttl", Retention.MIN_AGE, Retention.MAX_AGE);
    if (ttl.isEmpty()) {
      throw badRequest(
          "the parameter ttl is required; to remove a record's expiry, use DELETE instead");
    }
    return setExpiry(request, key, ttl);
  }

  static CompletionStage<Response> deleteExpiry(Request request, String key) {
    return setExpiry(request, key, Optional.empty());
  }

  private static CompletionStage<Response> setExpiry(
      Request request, String key, Optional<Duration> ttl) {
    Precondition condition = Precondition.of(request.http());
    if (condition.existence().equals(WriteCondition.ABSENT)) {
      throw badRequest("If-None-Match: * cannot be used when changing a record's expiry");
    }
    KringleStore store = FenceHandlers.guardedStore(request);
    CompletionStage<WriteResult> changed =
        condition.versions().isEmpty()
            ? store.setExpiry(key, WriteCondition.NONE, ttl)
            : atVersion(
                store,
                key,
                condition.versions(),
                version -> store.setExpiry(key, WriteCondition.version(version), ttl));
    return changed.thenApply(result ->
        result.present() ? written(result, 204) : tagged(notFound(key), result.version()));
  }

  /**
   * Writes if the record has one of the versions. The store compares with a single version. The
   * write is sent even if no version matches, because it may have to check and raise the fence.
   */
  private static CompletionStage<WriteResult> atVersion(
      KringleStore store,
      String key,
      List<Long> versions,
      LongFunction<CompletionStage<WriteResult>> write) {
    if (versions.size() == 1) {
      return write.apply(versions.get(0));
    }
    return store
        .get(key)
        .thenCompose(
            now -> write.apply(versions.contains(now.version()) ? now.version() : versions.get(0)));
  }

  private static Response written(WriteResult result, int status) {
    if (result.written()) {
      return tagged(Response.of(status), result.version());
    }
    String state = result.present() ? "at version " + result.version() : "absent";
    return tagged(problem(412, "the record is " + state), result.version());
  }

  private static Response notFound(String key) {
    return problem(404, "nothing is stored under '" + key + "'");
  }

  /** A deleted record still has a version, for conditional writes. */
  private static Response tagged(Response response, long version) {
    return version > 0 ? response.header("ETag", "\"" + version + "\"") : response;
  }
}
