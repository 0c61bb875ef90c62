package io.kringle;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * The decision of an update function: to set a value, to delete it, or to write nothing. A new
 * value keeps the expiry and the content type of the old one, unless a {@code with} method says
 * otherwise. Immutable.
 *
 * <pre>{@code
 * KringleMap<Integer> stock = node.store().map("stock", Integer.class);
 * boolean sold =
 *     stock
 *         .update("kringle", left -> switch (left.orElse(0)) {
 *           case 0 -> Update.none();
 *           case 1 -> Update.delete();
 *           default -> Update.set(left.orElseThrow() - 1);
 *         })
 *         .await()
 *         .written();
 * }</pre>
 *
 * @param <T> the type of the value
 */
public final class Update<T> {
  private final boolean writes;
  private final Optional<T> value;
  private final boolean keepsUnknownFields;

  // For these two, an empty outer Optional keeps the current setting.
  private final Optional<Optional<Duration>> timeToLive;
  private final Optional<Optional<String>> contentType;

  private Update(
      boolean writes,
      Optional<T> value,
      boolean keepsUnknownFields,
      Optional<Optional<Duration>> timeToLive,
      Optional<Optional<String>> contentType) {
    this.writes = writes;
    this.value = value;
    this.keepsUnknownFields = keepsUnknownFields;
    this.timeToLive = timeToLive;
    this.contentType = contentType;
  }

  /**
   * Returns the decision to write a value. In a {@link KringleMap}, the record keeps the JSON
   * fields that the map's class does not declare.
   */
  public static <T> Update<T> set(T value) {
    return new Update<>(true, Optional.of(value), true, Optional.empty(), Optional.empty());
  }

  /** Like {@link #set}, but drops the stored JSON fields that the map's class does not declare. */
  public static <T> Update<T> replace(T value) {
    return new Update<>(true, Optional.of(value), false, Optional.empty(), Optional.empty());
  }

  /** Returns the decision to delete the value. Nothing is written if the key has no value. */
  public static <T> Update<T> delete() {
    return new Update<>(true, Optional.empty(), false, Optional.empty(), Optional.empty());
  }

  /** Returns the decision to write nothing. The {@code with} methods have no effect on it. */
  public static <T> Update<T> none() {
    return new Update<>(false, Optional.empty(), true, Optional.empty(), Optional.empty());
  }

  /** Returns a copy whose value expires after the given time, from 1 ms to 100 years. */
  public Update<T> withTimeToLive(Duration time) {
    return new Update<>(
        writes, value, keepsUnknownFields, Optional.of(Optional.of(time)), contentType);
  }

  /** Returns a copy whose value does not expire. */
  public Update<T> withoutExpiry() {
    return new Update<>(
        writes, value, keepsUnknownFields, Optional.of(Optional.empty()), contentType);
  }

  /**
   * Returns a copy whose value has the given content type, or none if it is empty.
   *
   * @param type 1 to 255 characters without control characters; otherwise the update fails with
   *     {@code INVALID}
   */
  public Update<T> withContentType(Optional<String> type) {
    return new Update<>(writes, value, keepsUnknownFields, timeToLive, Optional.of(type));
  }

  /** Returns the same decision with a converted value. */
  public <R> Update<R> map(Function<? super T, R> conversion) {
    return new Update<>(
        writes,
        value.flatMap(each -> Optional.of(conversion.apply(each))),
        keepsUnknownFields,
        timeToLive,
        contentType);
  }

  /** Returns false for {@link #none}, and true otherwise. */
  public boolean writes() {
    return writes;
  }

  /** Returns the value to write; empty for {@link #delete} and {@link #none}. */
  public Optional<T> value() {
    return value;
  }

  /** Returns false for {@link #replace} and {@link #delete}, and true otherwise. */
  public boolean keepsUnknownFields() {
    return keepsUnknownFields;
  }

  /** Returns whether the current expiry stays in force. */
  public boolean keepsExpiry() {
    return timeToLive.isEmpty();
  }

  /** Returns the new time to live; empty if the expiry is kept or removed. */
  public Optional<Duration> timeToLive() {
    return timeToLive.flatMap(Function.identity());
  }

  /** Returns the content type of the new value, given that of the current value. */
  public Optional<String> contentType(Optional<String> current) {
    return contentType.orElse(current);
  }
}
