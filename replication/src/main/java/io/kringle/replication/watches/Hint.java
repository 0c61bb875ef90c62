package io.kringle.replication.watches;

import io.kringle.Names;
import io.kringle.common.Ranges;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;

/**
 * A notice that records may have changed, so that their watchers should poll.
 *
 * @param text the changed key if {@code exact}, otherwise a prefix of all the changed keys
 * @param arc the arc that had the keys
 * @param first a lower bound of the log index of each key's latest change
 * @param last the log index of the latest change
 */
public record Hint(String text, boolean exact, Arc arc, long first, long last) implements Message {
  /** The maximum length of a text. A prefix stands for a longer key. */
  public static final int MAX_TEXT = 128;

  public Hint {
    Ranges.length("a hint", text, MAX_TEXT);
    Ranges.notNegative("an index", first);
    Ranges.notNegative("an index", last);
  }

  /** Whether a changed key may begin with the prefix. */
  public boolean mayBeginWith(String prefix) {
    return text.startsWith(prefix) || (!exact && prefix.startsWith(text));
  }

  /** Whether this key may have changed. */
  public boolean mayBe(String key) {
    return exact ? key.equals(text) : key.startsWith(text);
  }

  /** Whether all changed keys are internal ones. */
  public boolean isInternal() {
    return text.startsWith(Names.INTERNAL);
  }

  /** Returns an upper bound of the encoded size. */
  public int maxBytes() {
    int textBytes = text.chars().map(each -> each < 0x80 ? 1 : 3).sum();
    return 24 + textBytes + 2 * Id.BYTES;
  }
}
