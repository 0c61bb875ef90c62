package io.kringle.replication.messages.stored;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.replication.Edit;
import io.kringle.replication.Posting;
import io.kringle.replication.Records;
import io.kringle.replication.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Validates the fields of messages in their constructors, so that no invalid value reaches a Raft
 * log. The sender of such a value loses the connection or gets no reply. Stored data is not
 * validated this way: applying any entry has a defined result.
 */
public final class FieldRanges {
  /** The first characters that take two and three bytes in UTF-8 (RFC 3629, section 3). */
  private static final char TWO_BYTES = 0x80;

  private static final char THREE_BYTES = 0x800;

  private FieldRanges() {}

  /**
   * Checks that generation and term have the same lineage: a recovery restarts both at one number
   * ({@link RecoveryFence}), and neither reaches the next lineage. Generation 0 means no replica.
   */
  public static void sameLineage(long generation, long term) {
    Ranges.notNegative("a generation", generation);
    Ranges.notNegative("a term", term);
    if (generation != 0 && !RecoveryFence.isSameLineage(generation, term)) {
      throw new IllegalArgumentException(
          "the Raft term "
              + term
              + " and the membership version "
              + generation
              + " do not belong together: they date from different forced recoveries of the key"
              + " range");
    }
  }

  /** Checks that no past split has a higher generation or term than its arc. */
  public static List<PastSplit> splits(long generation, long term, List<PastSplit> splits) {
    for (PastSplit split : splits) {
      Ranges.atMost(
          "the membership version at which a key range was split",
          generation,
          split.half().generation());
      Ranges.atMost("the Raft term in which a key range was split", term, split.term());
    }
    return List.copyOf(splits);
  }

  /** Checks a batch of items; a reader searches back no further for the start of a batch. */
  public static void items(List<OpId> ops, List<Bytes> payloads) {
    Ranges.atLeast("the number of items", 1, ops.size());
    Ranges.atMost("the number of items", Records.MAX_BATCH, ops.size());
    if (ops.size() != payloads.size()) {
      throw new IllegalArgumentException(
          ops.size()
              + " operation ids were given for "
              + payloads.size()
              + " payloads, but each payload needs exactly one id");
    }
  }

  /** Returns the length in UTF-8. A lone surrogate, which no key has, counts two bytes. */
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

  /** Returns the reason why a key is invalid, if any. */
  public static Optional<String> validateKey(String key) {
    Optional<String> reason = Names.validate(key);
    return reason.isEmpty()
        ? reason
        : Optional.of("the key " + Names.abbreviate(key) + " " + reason.get());
  }

  public static Optional<String> validatePrefix(String prefix) {
    return Names.validatePrefix(prefix)
        .map(reason -> "the prefix " + Names.abbreviate(prefix) + " " + reason);
  }

  public static Optional<String> validateStart(String from) {
    return Names.validatePrefix(from)
        .map(reason -> "the start key " + Names.abbreviate(from) + " " + reason);
  }

  public static Optional<String> validateTtl(Optional<Duration> timeToLive) {
    return timeToLive
        .filter(ttl -> ttl.compareTo(Records.MIN_TTL) < 0 || ttl.compareTo(Records.MAX_TTL) > 0)
        .map(ttl -> "a time to live must be between 1 ms and 100 years, was " + ttl);
  }

  /** Returns the size of a write's keys and value. */
  public static int bytes(Write write) {
    int bytes =
        bytes(write.key())
            + write.value().orElse(Bytes.EMPTY).size()
            + Posting.bytes(write.postings())
            + (write.once().isPresent() ? Stored.WriteReceipt.BYTES : 0);
    if (write.edit().orElse(null) instanceof Edit.Attach attach) {
      return bytes + attach.data().size();
    }
    return write.edit().isEmpty()
        ? bytes
        : bytes + write.relatedKeys().stream().mapToInt(FieldRanges::bytes).sum();
  }

  /** Throws if there is a violation. */
  public static void require(Optional<String> violation) {
    if (violation.isPresent()) {
      throw new IllegalArgumentException(violation.get());
    }
  }

  /** Returns the total size of the payloads of one message. */
  public static int bytes(List<Bytes> payloads) {
    int bytes = 0;
    for (Bytes payload : payloads) {
      bytes += payload.size();
    }
    return bytes;
  }
}
