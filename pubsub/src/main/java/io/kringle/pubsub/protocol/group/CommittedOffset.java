package io.kringle.pubsub.protocol.group;

import io.kringle.common.Bytes;
import io.kringle.replication.LedgerEpochs;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The stored record of which messages a consumer group has acknowledged.
 *
 * @param low all messages up to this sequence number are acknowledged or set aside
 * @param done the acknowledged messages above {@code low}; at most {@link #WINDOW}
 * @param aside the failure counts of failed, unacknowledged messages, which may be below {@code
 *     low}; at most {@link #MAX_ASIDE}
 * @param isQuiet whether no message is in flight, and none will be before the next commit
 * @param epoch the topic's epoch, to which all numbers refer
 */
public record CommittedOffset(
    long low, List<Long> done, SortedMap<Long, Integer> aside, boolean isQuiet, int epoch) {
  /** The maximum distance of a delivered message from {@link #low}. */
  static final int WINDOW = 1_024;

  /** The maximum number of failed messages that are set aside so that others can proceed. */
  public static final int MAX_ASIDE = 256;

  /** Takes the place of the offset of a deleted group. */
  public static final Bytes DELETED = Bytes.of(new byte[] {0});

  /** The shorter format, used when nothing is set aside. */
  private static final byte FORM = 2;

  private static final byte FORM_ASIDE = 3;

  public CommittedOffset {
    done = List.copyOf(done);
    aside = Collections.unmodifiableSortedMap(new TreeMap<>(aside));
  }

  /** Returns this offset in the topic's latest epoch, without the numbers that were reused. */
  public CommittedOffset in(LedgerEpochs epochs) {
    long kept = epochs.lastKeptOf(epoch);
    return new CommittedOffset(
        Math.min(low, kept),
        done.stream().filter(sequence -> sequence <= kept).toList(),
        new TreeMap<>(aside).headMap(kept, true),
        isQuiet,
        epochs.current());
  }

  public Bytes toBytes() {
    int more = aside.isEmpty() ? 0 : Integer.BYTES + aside.size() * (Long.BYTES + Integer.BYTES);
    int size = 2 + Long.BYTES + 2 * Integer.BYTES + done.size() * Long.BYTES + more;
    ByteBuffer buffer = ByteBuffer.allocate(size);
    buffer.put(aside.isEmpty() ? FORM : FORM_ASIDE).put((byte) (isQuiet ? 1 : 0));
    buffer.putInt(epoch).putLong(low).putInt(done.size());
    done.forEach(buffer::putLong);
    if (!aside.isEmpty()) {
      buffer.putInt(aside.size());
      aside.forEach((sequence, failures) -> buffer.putLong(sequence).putInt(failures));
    }
    return Bytes.of(buffer.array());
  }

  /** Decodes an offset. Returns empty if the bytes are malformed or in an unknown format. */
  public static Optional<CommittedOffset> of(Bytes bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes.array());
    try {
      byte form = buffer.get();
      if (form != FORM && form != FORM_ASIDE) {
        return Optional.empty();
      }
      boolean isQuiet = buffer.get() == 1;
      int epoch = buffer.getInt();
      long low = buffer.getLong();
      int count = buffer.getInt();
      List<Long> done = new ArrayList<>();
      for (int i = 0; i < Math.min(count, WINDOW); i++) {
        done.add(buffer.getLong());
      }
      SortedMap<Long, Integer> aside = new TreeMap<>();
      int failed = form == FORM_ASIDE ? buffer.getInt() : 0;
      for (int i = 0; i < Math.min(failed, MAX_ASIDE); i++) {
        aside.put(buffer.getLong(), buffer.getInt());
      }
      return Optional.of(new CommittedOffset(low, done, aside, isQuiet, epoch));
    } catch (BufferUnderflowException tooShort) {
      return Optional.empty();
    }
  }
}
