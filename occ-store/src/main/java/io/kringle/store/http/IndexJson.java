package io.kringle.store.http;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.kringle.IndexField;
import io.kringle.IndexStatus;
import java.util.List;
import java.util.Optional;

/** The JSON documents of secondary indexes. */
public final class IndexJson {
  private IndexJson() {}

  /** The response of {@code GET /v1/indexes}. */
  public record IndexList(List<IndexStatus> indexes) {}

  /** The request that declares an index. */
  public record Declaration(@JsonProperty(required = true) List<Field> fields) {}

  /** An {@link IndexField}, which is checked after it has been parsed. */
  public record Field(
      @JsonProperty(required = true) String path, @JsonProperty(required = true) String type) {}

  /** The response to a {@link Declaration}. */
  public record Declared(boolean isComplete) {}

  /** A query. Its values are JSON strings, numbers or booleans. */
  public record Query(
      Optional<List<Object>> equal,
      Optional<Object> atLeast,
      Optional<Object> greaterThan,
      Optional<Object> atMost,
      Optional<Object> lessThan,
      Optional<Boolean> descending,
      Optional<Integer> limit,
      Optional<String> after,
      Optional<Boolean> count) {}

  /** The response to a {@link Query}: a page as that of a scan, or only the count. */
  public record Matches(
      Optional<List<StoreJson.Entry>> records, Optional<String> next, Optional<Long> count) {}
}
