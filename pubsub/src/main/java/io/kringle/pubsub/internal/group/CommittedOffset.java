package io.kringle.pubsub.internal.group;

import io.kringle.ring.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How far a group is, as it is written into the group's ledger.
 *
 * @param low everything up to this number is acknowledged, or set aside
 * @param done what is acknowledged above it; at most {@link #WINDOW}
 * @param aside what failed and is not acknowledged, with how often it failed; some of it may be up
 *     to {@code low}. At most {@link #MAX_ASIDE}
 * @param isQuiet whether no member had anything in hand, and none is handed anything before the
 *     next place is written
 */
public record CommittedOffset(
    long low, List<Long> done, SortedMap<Long, Integer> aside, boolean isQuiet) {
  /** Numbers beyond {@link #low} by more than this are not handed out. */
  static final int WINDOW = 1_024;

  /** So many messages that failed are set aside, so that the others go on. */
  public static final int MAX_ASIDE = 256;

  /** Nothing is set aside: as it always was, for nodes that know no more. */
  private static final byte FORM = 2;

  private static final byte FORM_ASIDE = 3;

  /** Copies the collections. */
  public CommittedOffset {
    done = List.copyOf(done);
    aside = Collections.unmodifiableSortedMap(new TreeMap<>(aside));
  }

  public Bytes toBytes() {
    int more = aside.isEmpty() ? 0 : Integer.BYTES + aside.size() * (Long.BYTES + Integer.BYTES);
    int size = 2 + Long.BYTES + Integer.BYTES + done.size() * Long.BYTES + more;
    ByteBuffer buffer = ByteBuffer.allocate(size);
    buffer.put(aside.isEmpty() ? FORM : FORM_ASIDE).put((byte) (isQuiet ? 1 : 0));
    buffer.putLong(low).putInt(done.size());
    done.forEach(buffer::putLong);
    if (!aside.isEmpty()) {
      buffer.putInt(aside.size());
      aside.forEach((sequence, failures) -> buffer.putLong(sequence).putInt(failures));
    }
    return Bytes.of(buffer.array());
  }

  /** Empty if it is none, or of a form that is not known here. */
  public static Optional<CommittedOffset> of(Bytes bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes.array());
    try {
      byte form = buffer.get();
      if (form != FORM && form != FORM_ASIDE) {
        return Optional.empty();
      }
      boolean isQuiet = buffer.get() == 1;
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
      return Optional.of(new CommittedOffset(low, done, aside, isQuiet));
    } catch (BufferUnderflowException tooShort) {
      return Optional.empty();
    }
  }
}
