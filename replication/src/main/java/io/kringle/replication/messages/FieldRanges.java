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

  static void atLeast(long least, String what, long value) {
    if (value < least) {
      throw new IllegalArgumentException(what + " must be at least " + least + ", was " + value);
    }
  }

  static void atMost(long most, String what, long value) {
    if (value > most) {
      throw new IllegalArgumentException(what + " must be at most " + most + ", was " + value);
    }
  }

  /**
   * The generation and the epoch of a message belong together: a recovery begins both anew at the
   * same number ({@link RecoveryFence}), and neither ever reaches the next lineage's numbers.
   *
   * @param generation 0: the sender has no replica
   */
  static void place(long generation, long epoch) {
    notNegative("a generation", generation);
    notNegative("an epoch", epoch);
    if (generation != 0 && RecoveryFence.lineage(generation) != RecoveryFence.lineage(epoch)) {
      throw new IllegalArgumentException(
          "epoch " + epoch + " is of another lineage than generation " + generation);
    }
  }

  /**
   * Splits that an arc of this generation and epoch has been through: each is of the same numbers
   * or lower ones.
   */
  static List<PastSplit> splits(long generation, long epoch, List<PastSplit> splits) {
    for (PastSplit split : splits) {
      atMost(generation, "the generation of a split", split.half().generation());
      atMost(epoch, "the epoch of a split", split.epoch());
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
  public static Optional<String> wrongKey(String key) {
    return Names.validate(key).map(why -> "the key " + Names.abbreviate(key) + " " + why);
  }

  /** What is wrong with the beginning of keys. */
  public static Optional<String> wrongPrefix(String prefix) {
    return Names.validatePrefix(prefix)
        .map(why -> "the prefix " + Names.abbreviate(prefix) + " " + why);
  }

  /** What is wrong with the life of a record. */
  public static Optional<String> wrongLife(Optional<Duration> timeToLive) {
    return timeToLive
        .filter(
            life ->
                life.compareTo(Records.SHORTEST_LIFE) < 0
                    || life.compareTo(Records.LONGEST_LIFE) > 0)
        .map(life -> "a time to live must be between 1 ms and 100 years, was " + life);
  }

  /** Bytes of a write's key and value. */
  public static int bytes(Write write) {
    return bytes(write.key()) + write.value().map(Bytes::size).orElse(0);
  }

  /** Throws if something is wrong. */
  static void refuse(Optional<String> wrong) {
    if (wrong.isPresent()) {
      throw new IllegalArgumentException(wrong.get());
    }
  }
}
