package io.kringle.store.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.kringle.Headers;
import io.kringle.IdRange;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.model.ProblemJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The JSON documents of the key-value store. */
public final class StoreJson {
  /** The header with the fencing token of a write, or with the fence of a record that was read. */
  public static final String FENCE_HEADER = "Kringle-Fence";

  /** With the value {@link #EACH}, asks for status 200 even if operations of a batch fail. */
  public static final String RESULTS_HEADER = "Kringle-Results";

  public static final String EACH = "each";

  private StoreJson() {}

  /**
   * A record in a scan, or the data of a {@code put} or {@code deleted} event of a watch. Events
   * have no {@code fence} and no {@code ttlMillis}.
   */
  public record Entry(
      String key,
      long version,
      Optional<String> contentType,
      @JsonUnwrapped JsonBytes content,
      Optional<Long> fence,
      Optional<Long> ttlMillis) {}

  /** The response of {@code GET /v1/kv}; {@code next} is the cursor of the next page. */
  public record Page(List<Entry> records, Optional<String> next, Optional<List<IdRange>> missing) {}

  /** The response of {@code GET /v1/kv:count}. */
  public record Count(long count) {}

  /** The response of {@code POST /v1/counters/{key}}. */
  public record Counter(String key, long value) {}

  /**
   * The response of {@code GET /v1/expiry/{key}}; the time is absent if the value does not expire.
   */
  public record Expiry(String key, long version, Optional<Long> ttlMillis) {}

  /** The response of {@code GET /v1/fences/{key}}. */
  public record Fence(String key, long fence) {}

  /** The request of {@code POST /v1/kv:batch}. */
  public record Batch(@JsonProperty(required = true) List<Operation> operations) {}

  /** An operation of a batch. One of {@code get}, {@code put} and {@code delete} holds the key. */
  public record Operation(
      Optional<String> get,
      Optional<String> put,
      Optional<String> delete,
      Optional<String> value,
      Optional<String> base64,
      Optional<String> ttl,
      Optional<String> contentType,
      Optional<Long> ifVersion,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean ifAbsent,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean ifPresent) {}

  /** The request of {@code POST /v1/transactions}. */
  public record Transaction(
      @JsonProperty("if") Optional<List<Condition>> conditions, Optional<List<Action>> then) {}

  /** Requires that a key has a version; 0 requires that it has no value. */
  public record Condition(
      @JsonProperty(required = true) String key, @JsonProperty(required = true) long version) {}

  /**
   * An operation of a transaction, which has no condition of its own. {@code publish} names a
   * topic, and {@code enqueue} a queue; {@code options} has the parameters of an enqueue.
   */
  public record Action(
      Optional<String> get,
      Optional<String> put,
      Optional<String> delete,
      Optional<String> value,
      Optional<String> base64,
      Optional<String> ttl,
      Optional<String> contentType,
      Optional<String> publish,
      Optional<String> enqueue,
      Optional<Headers> headers,
      Optional<Map<String, String>> options) {
    Operation toOperation() {
      return new Operation(
          get, put, delete, value, base64, ttl, contentType, Optional.empty(), false, false);
    }
  }

  /** The response 412 to a transaction; {@code failed} is absent if a write was fenced. */
  public record TransactionProblem(
      @JsonUnwrapped ProblemJson problem, Optional<List<FailedCondition>> failed) {}

  /** A condition that did not hold, with the version that its key had instead. */
  public record FailedCondition(String key, long version, long currentVersion) {}

  /** The response to a batch or a transaction, in the order of the operations. */
  public record Results(List<Result> results) {}

  /** The response to a batch in which an operation has failed. */
  public record BatchProblem(@JsonUnwrapped ProblemJson problem, Optional<List<Result>> results) {}

  /** The result of an operation; {@code type} and {@code detail} describe a failure. */
  public record Result(
      String key,
      int status,
      Optional<Long> version,
      Optional<String> contentType,
      @JsonUnwrapped JsonBytes content,
      Optional<String> type,
      Optional<String> detail) {
    static Result of(
        String key, int status, long version, Optional<String> type, JsonBytes content) {
      return new Result(
          key, status, Optional.of(version), type, content, Optional.empty(), Optional.empty());
    }
  }

  /** The data of the events {@code current} and {@code reset} of a watch. */
  public record Marker() {}
}
