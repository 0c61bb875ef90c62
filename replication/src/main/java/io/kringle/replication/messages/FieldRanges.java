package io.kringle.replication.messages;

import io.kringle.Names;
import io.kringle.replication.Records;
import io.kringle.replication.Write;
import io.kringle.ring.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a value may be. Messages check it when they are made, so that one out of range costs its
 * sender the connection or the answer, and reaches no log. What lies on disks is not checked like
 * that: an older build may have logged it, and applying it has a defined result.
 */
public final class FieldRanges {
  /** From these characters on UTF-8 takes two and three bytes (RFC 3629, section 3). */
  private static final char TWO_BYTES = 0x80;

  private static final char THREE_BYTES = 0x800;

  private FieldRanges() {}

  static void notNegative(String what, long value) {
    atLeast(0, what, value);
  }

  /** Of a ledger's item: so that what is counted on from it never overflows. */
  static void item(String what, long number) {
    io.kringle.ring.Ranges.number(what, number);
  }

  static void atLeast(long min, String what, long value) {
    if (value < min) {
      throw new IllegalArgumentException(what + " must be at least " + min + ", was " + value);
    }
  }

  static void atMost(long max, String what, long value) {
    if (value > max) {
      throw new IllegalArgumentException(what + " must be at most " + max + ", was " + value);
    }
  }

  /**
   * The generation and the term of a message belong together: a recovery begins both anew at the
   * same number ({@link RecoveryFence}), and neither ever reaches the next lineage's numbers.
   *
   * @param generation 0: the sender has no replica
   */
  static void sameLineage(long generation, long term) {
    notNegative("a generation", generation);
    notNegative("a term", term);
    if (generation != 0 && RecoveryFence.lineage(generation) != RecoveryFence.lineage(term)) {
      throw new IllegalArgumentException(
          "term " + term + " is of another lineage than generation " + generation);
    }
  }

  /**
   * Splits that an arc of this generation and term has been through: each is of the same numbers or
   * lower ones.
   */
  static List<PastSplit> splits(long generation, long term, List<PastSplit> splits) {
    for (PastSplit split : splits) {
      atMost(generation, "the generation of a split", split.half().generation());
      atMost(term, "the term of a split", split.term());
    }
    return List.copyOf(splits);
  }

  /** Of items that are appended together; a reader looks back no further for the first of them. */
  static void items(List<OpId> ops, List<Bytes> payloads) {
    atLeast(1, "the number of items", ops.size());
    atMost(Records.MAX_BATCH, "the number of items", ops.size());
    if (ops.size() != payloads.size()) {
      throw new IllegalArgumentException(
          ops.size() + " operations append " + payloads.size() + " payloads");
    }
  }

  /** Bytes of UTF-8; of a surrogate that stands alone, and is in no key, it counts two. */
  public static int bytes(String text) {
    int bytes = text.length();
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (each >= TWO_BYTES) {
        bytes += each < THREE_BYTES || Character.isSurrogate(each) ? 1 : 2;
      }
    }
    return bytes;
  }

  /** What is wrong with a record's key; empty: nothing. */
  public static Optional<String> validateKey(String key) {
    return Names.validate(key).map(reason -> "the key " + Names.abbreviate(key) + " " + reason);
  }

  /** What is wrong with the beginning of keys. */
  public static Optional<String> validatePrefix(String prefix) {
    return Names.validatePrefix(prefix)
        .map(reason -> "the prefix " + Names.abbreviate(prefix) + " " + reason);
  }

  /** What is wrong with the life of a record. */
  public static Optional<String> validateTtl(Optional<Duration> timeToLive) {
    return timeToLive
        .filter(
            bootId ->
                bootId.compareTo(Records.MIN_TTL) < 0 || bootId.compareTo(Records.MAX_TTL) > 0)
        .map(bootId -> "a time to live must be between 1 ms and 100 years, was " + bootId);
  }

  /** Bytes of a write's key and value. */
  public static int bytes(Write write) {
    return bytes(write.key()) + write.value().map(Bytes::size).orElse(0);
  }

  /** Throws if something is wrong. */
  static void require(Optional<String> violation) {
    if (violation.isPresent()) {
      throw new IllegalArgumentException(violation.get());
    }
  }
}
