package io.kringle.replication;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.ring.Arc;
import io.kringle.ring.Message;
import io.kringle.spi.MediaType;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A request for one page of records in key order. A full scan follows each page's {@code next}. It
 * returns a record that exists throughout exactly once, whatever happens to the ring, and a record
 * that is created or deleted meanwhile at most once.
 *
 * @param prefix the key prefix; empty matches all keys. Keys under {@link Names#INTERNAL} match
 *     only a prefix that starts with it
 * @param from the lowest key to return; empty starts at the first key with the prefix
 * @param limit the maximum number of records, 1 to {@value #MAX_LIMIT}
 * @param keysOnly whether each record has only its key, with version 0 and a value of zero bytes
 * @param skipped the ids to leave out, as ranges that do not touch each other
 * @param withAlarms whether a scan of keys only also lists the records without a value whose
 *     {@linkplain Edit.Attach attachment} has an alarm. Only for members
 */
public record KeyScan(
    String prefix,
    String from,
    int limit,
    boolean keysOnly,
    List<Arc> skipped,
    boolean withAlarms) {
  /** The maximum page size. */
  public static final int MAX_LIMIT = 1_000;

  /** The order of keys: by their bytes in UTF-8, which is the order of their code points. */
  public static final Comparator<String> ORDER = KeyScan::compare;

  /** Checks the limit. */
  public KeyScan {
    skipped = List.copyOf(skipped);
    Ranges.within("the page limit", limit, 1, MAX_LIMIT);
  }

  /** Creates a scan of the records that have a value. */
  public KeyScan(String prefix, String from, int limit, boolean keysOnly, List<Arc> skipped) {
    this(prefix, from, limit, keysOnly, skipped, false);
  }

  /** Creates a scan of all ids. */
  public KeyScan(String prefix, String from, int limit, boolean keysOnly) {
    this(prefix, from, limit, keysOnly, List.of());
  }

  /** Whether a scan with this prefix lists a key. */
  public static boolean matches(String prefix, String key) {
    return key.startsWith(prefix)
        && (!key.startsWith(Names.INTERNAL) || prefix.startsWith(Names.INTERNAL));
  }

  private static int compare(String a, String b) {
    int common = Math.min(a.length(), b.length());
    for (int i = 0; i < common; i++) {
      if (a.charAt(i) != b.charAt(i)) {
        return Integer.compare(a.codePointAt(i), b.codePointAt(i));
      }
    }
    return Integer.compare(a.length(), b.length());
  }

  /**
   * A record that has a value, with its optional content type, remaining time to live and fence.
   */
  public record Listed(
      String key,
      long version,
      Bytes value,
      Optional<String> contentType,
      Optional<Duration> timeToLive,
      long fence)
      implements Message {
    /** Checks the content type. */
    public Listed {
      MediaType.check(contentType);
    }

    /** Returns the approximate size. */
    public int bytes() {
      return key.length() + value.size();
    }
  }

  /**
   * A page of records in key order.
   *
   * @param next the {@code from} of the next page, or empty after the last page. It has the prefix
   *     and is above all keys of this page, but need not have a value
   */
  public record Page(List<Listed> records, Optional<String> next) {
    public Page {
      records = List.copyOf(records);
    }
  }
}
