package io.kringle;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * Selects records through a {@linkplain KringleMap#index secondary index}: by equal values of its
 * first fields, and by a range of the next one.
 *
 * <pre>{@code
 * record Order(String customer, Instant placedAt) {}
 * KringleMap<Order> orders = node.store().map("orders", Order.class);
 * IndexQuery newest = IndexQuery.on("by-customer").equalTo("ann").descending().limit(20);
 * MapPage<Order> page = orders.query(newest).await();
 * }</pre>
 *
 * <p>A value is a {@code String}, {@code UUID} or enum constant (by its name) for text, a {@code
 * Number}, a {@code Boolean}, or for a time an {@code Instant}, {@code OffsetDateTime}, {@code
 * ZonedDateTime}, {@code LocalDateTime}, {@code LocalDate} or a string in ISO 8601. The methods
 * throw {@link IllegalArgumentException} for any other.
 *
 * @param equal the values of the first fields
 * @param lower the start of the range of the next field
 * @param upper its end
 * @param limit the maximum number of records on the page, 1 to {@value ScanOptions#MAX_LIMIT}
 * @param after the cursor of the previous page of the same query; empty for the first page
 */
public record IndexQuery(
    String index,
    List<Value> equal,
    Optional<Bound> lower,
    Optional<Bound> upper,
    boolean isDescending,
    int limit,
    Optional<String> after) {

  /** Copies the list, and rejects null. */
  public IndexQuery {
    Objects.requireNonNull(index, "the name of the index is null");
    equal = List.copyOf(equal);
    Objects.requireNonNull(lower, "the lower bound is null");
    Objects.requireNonNull(upper, "the upper bound is null");
    Objects.requireNonNull(after, "the cursor is null");
  }

  /** A value of a field, as JSON writes it but without quotes. */
  public record Value(IndexField.Type type, String text) {
    private static Value of(Object value) {
      return switch (Objects.requireNonNull(value, "a value of a query is null")) {
        case Enum<?> constant -> new Value(IndexField.Type.TEXT, constant.name());
        case CharSequence _, Character _, UUID _ ->
            new Value(IndexField.Type.TEXT, value.toString());
        case Number _ -> new Value(IndexField.Type.NUMBER, value.toString());
        case Boolean _ -> new Value(IndexField.Type.BOOLEAN, value.toString());
        case Instant _, OffsetDateTime _, ZonedDateTime _, LocalDateTime _, LocalDate _ ->
            new Value(IndexField.Type.TIME, value.toString());
        default ->
            throw new IllegalArgumentException(
                "a value of a query must be text, a number, a boolean or a time, but is of the"
                    + " class "
                    + value.getClass().getSimpleName());
      };
    }
  }

  /** One end of a range. */
  public record Bound(Value value, boolean isInclusive) {}

  /** Selects the first 100 records of an index, in ascending order. */
  public static IndexQuery on(String index) {
    return new IndexQuery(
        index, List.of(), Optional.empty(), Optional.empty(), false, 100, Optional.empty());
  }

  /** Returns a copy whose records have these values in the first fields of the index. */
  public IndexQuery equalTo(Object... values) {
    List<Value> all = Arrays.stream(values).map(Value::of).toList();
    return new IndexQuery(index, all, lower, upper, isDescending, limit, after);
  }

  /** Returns a copy whose records have at least this value in the field after the equal ones. */
  public IndexQuery atLeast(Object value) {
    return between(bound(value, true), upper);
  }

  /** Like {@link #atLeast}, but leaves out the value itself. */
  public IndexQuery greaterThan(Object value) {
    return between(bound(value, false), upper);
  }

  /** Returns a copy whose records have at most this value in the field after the equal ones. */
  public IndexQuery atMost(Object value) {
    return between(lower, bound(value, true));
  }

  /** Like {@link #atMost}, but leaves out the value itself. */
  public IndexQuery lessThan(Object value) {
    return between(lower, bound(value, false));
  }

  private static Optional<Bound> bound(Object value, boolean isInclusive) {
    return Optional.of(new Bound(Value.of(value), isInclusive));
  }

  private IndexQuery between(Optional<Bound> from, Optional<Bound> to) {
    return new IndexQuery(index, equal, from, to, isDescending, limit, after);
  }

  /** Returns a copy that begins with the highest values. */
  public IndexQuery descending() {
    return new IndexQuery(index, equal, lower, upper, true, limit, after);
  }

  /** Returns a copy with another page size. */
  public IndexQuery limit(int records) {
    return new IndexQuery(index, equal, lower, upper, isDescending, records, after);
  }

  /** Returns a copy that continues at the cursor of a page; empty starts from the beginning. */
  public IndexQuery after(Optional<String> cursor) {
    return new IndexQuery(index, equal, lower, upper, isDescending, limit, cursor);
  }
}
