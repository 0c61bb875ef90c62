package io.kringle;

/**
 * Ends a subscription or a group membership that has not asked for gaps, because its topic no
 * longer has messages that it needs. Its kind is {@code MISSED_MESSAGES}.
 */
public final class MissedMessagesException extends KringleException {
  private static final long serialVersionUID = 1L;

  private final String topic;
  private final long from;
  private final long count;

  /** Creates the exception for a gap. */
  public MissedMessagesException(MissedMessages gap) {
    super(
        Kind.MISSED_MESSAGES,
        "topic %s has dropped %d unread messages from number %d; allow gaps to go on without them"
                .formatted(Names.abbreviate(gap.topic()), gap.count(), gap.from())
            + ", and raise its retention or backlog quota to keep more");
    topic = gap.topic();
    from = gap.from();
    count = gap.count();
  }

  /** Returns the messages that are gone. */
  public MissedMessages messages() {
    return new MissedMessages(topic, from, count);
  }
}
