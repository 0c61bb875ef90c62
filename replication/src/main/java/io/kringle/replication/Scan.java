package io.kringle.replication;

import io.kringle.ring.Added;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.spi.MediaType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A request for one page of records in id order. A full scan starts at {@link #START} and follows
 * each page's {@code next}. It returns a record that exists throughout exactly once, whatever
 * happens to the ring, and a record that is created or deleted meanwhile at most once.
 *
 * @param from the start position
 * @param prefix the key prefix; empty matches all keys
 * @param limit the maximum number of records, 1 to {@value #MAX_LIMIT}
 */
public record Scan(Position from, String prefix, int limit) {
  /** The position before the first record. */
  public static final Position START = new Position(Id.ZERO, "");

  /** The maximum page size. */
  public static final int MAX_LIMIT = 1_000;

  /** Checks the limit. */
  public Scan {
    checkLimit(limit);
  }

  static void checkLimit(int limit) {
    if (limit < 1 || limit > MAX_LIMIT) {
      throw new IllegalArgumentException(
          "the page limit must be between 1 and " + MAX_LIMIT + ", was " + limit);
    }
  }

  /**
   * A position in the order of records, by id and then by key. The scan resumes after it.
   *
   * @param key may be empty, for the position before all keys of the id
   */
  public record Position(Id id, String key) {}

  /**
   * A record that has a value, with its optional content type, remaining time to live and fence.
   */
  public record Listed(
      String key,
      long version,
      Bytes value,
      @Added Optional<String> contentType,
      @Added Optional<Duration> timeToLive,
      @Added(omitZero = true) long fence)
      implements Message {
    /** Checks the content type. */
    public Listed {
      MediaType.check(contentType);
    }

    /** Returns a copy with another value. */
    public Listed withValue(Bytes other) {
      return new Listed(key, version, other, contentType, timeToLive, fence);
    }

    /** Returns the approximate size. */
    public int bytes() {
      return key.length() + value.size();
    }
  }

  /** A page of records; {@code next} is the position of the next page, or empty. */
  public record Page(List<Listed> records, Optional<Position> next) {
    public Page {
      records = List.copyOf(records);
    }
  }
}
