package io.kringle.pubsub.messages;

import io.kringle.Names;
import io.kringle.SubscribeOptions;
import io.kringle.common.Ranges;
import io.kringle.replication.LedgerEpochs;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/**
 * The messages by which a member of the ring, the <em>host</em>, filters a topic for a client. A
 * client numbers its filters, and takes a new number each time that it opens one.
 */
public sealed interface FilterMessage extends Message {
  /** The maximum number of filters or matches in one message. */
  int MAX_BATCH = 2_048;

  static void checkPrefix(String prefix) {
    var _ = SubscribeOptions.DEFAULT.keyPrefix(prefix);
  }

  /**
   * Opens a filter. The response is {@link FilterOpened}.
   *
   * @param after as in {@link StartNumbers}
   * @param epoch the topic's epoch in which that number was read, if it is known
   * @param bufferMessages with {@code bufferBytes}, bounds the unacknowledged matches
   */
  record OpenFilter(
      Peer client,
      long filter,
      String topic,
      String keyPrefix,
      long after,
      Optional<Integer> epoch,
      int bufferMessages,
      int bufferBytes)
      implements FilterMessage {
    public static final int MAX_BUFFER_MESSAGES = 1_024;
    public static final int MAX_BUFFER_BYTES = 4 << 20;

    public OpenFilter {
      Names.check(topic);
      Ranges.atLeast("the length of a key prefix", 1, keyPrefix.length());
      checkPrefix(keyPrefix);
      Ranges.within("after", after, StartNumbers.OLDEST, SubscribeOptions.MAX_SEQUENCE);
      epoch.ifPresent(number -> Ranges.notNegative("epoch", number));
      Ranges.within("bufferMessages", bufferMessages, 1, MAX_BUFFER_MESSAGES);
      Ranges.within("bufferBytes", bufferBytes, 1, MAX_BUFFER_BYTES);
    }
  }

  /** Confirms that the host sends all matches after a number of the latest epoch. */
  record FilterOpened(Peer host, long after, LedgerEpochs epochs) implements FilterMessage {
    public FilterOpened {
      Ranges.number("after", after);
    }
  }

  /**
   * A filter's result for the messages after one number, and up to another.
   *
   * @param message the only match, which is the last of them; a manifest if it is large
   * @param isGap whether the topic no longer has these messages
   */
  record Match(
      long filter, long after, long upTo, Optional<NumberedMessage> message, boolean isGap) {
    public Match {
      Ranges.number("upTo", upTo);
      Ranges.within("after", after, 0, upTo);
    }
  }

  /** Carries the matches of one turn to a client. */
  record Matches(List<Match> matches) implements FilterMessage {
    public Matches {
      matches = Ranges.atMost("matches", MAX_BATCH, matches);
    }
  }

  /**
   * A client's position in a filter.
   *
   * @param received the end of the last {@link Match} that has arrived
   * @param settled the number up to which all matches are acknowledged, or {@link #CLOSED}
   */
  record FilterPosition(long filter, long received, long settled) {
    public static final long CLOSED = -1;
  }

  /** Frees the windows of filters, or closes them. It may be lost. */
  record FilterAcks(List<FilterPosition> positions) implements FilterMessage {
    public FilterAcks {
      positions = Ranges.atMost("positions", MAX_BATCH, positions);
    }
  }

  /**
   * Keeps filters open, and repeats their acknowledgements. The response is {@link LostFilters}.
   */
  record CheckFilters(List<FilterPosition> positions) implements FilterMessage {
    public CheckFilters {
      positions = Ranges.atMost("positions", MAX_BATCH, positions);
    }
  }

  /** Names the filters that the host no longer has, or whose matches have not all arrived. */
  record LostFilters(List<Long> filters) implements FilterMessage {
    public LostFilters {
      filters = Ranges.atMost("filters", MAX_BATCH, filters);
    }
  }
}
