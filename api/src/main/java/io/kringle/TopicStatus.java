package io.kringle;

import java.util.List;
import java.util.Optional;

/**
 * The messages and consumers of a topic, as returned by {@link KringleTopics#describe}. The parts
 * are read one after another, so the numbers of a busy topic may be slightly inconsistent.
 *
 * @param name the name of the topic
 * @param retention the limits on the retained messages
 * @param firstSequence the sequence number of the oldest retained message; {@code lastSequence + 1}
 *     if there is none
 * @param lastSequence the sequence number of the latest message, retained or not; 0 if none was
 *     ever published
 * @param bytes the total size of the retained payloads and their headers
 * @param subscribers the number of connected subscribers in the ring, which may be some seconds
 *     old. A consumer group with members counts as one
 * @param durables the durable subscriptions, by name
 * @param groups the consumer groups, by name
 * @param partial whether consumers are missing, because the topic has more than 100
 */
public record TopicStatus(
    String name,
    Retention retention,
    long firstSequence,
    long lastSequence,
    long bytes,
    int subscribers,
    List<Durable> durables,
    List<Group> groups,
    boolean partial) {
  /** Copies the lists. */
  public TopicStatus {
    durables = List.copyOf(durables);
    groups = List.copyOf(groups);
  }

  /** Returns the number of retained messages. */
  public long messages() {
    return lastSequence - firstSequence + 1;
  }

  /**
   * The progress of a durable subscription.
   *
   * @param name the name of the subscription
   * @param offset the committed offset: all messages up to this one are acknowledged
   * @param lag the number of retained messages after the offset
   * @param keyPrefix its filter; see {@link Group}
   * @param stuck present while it is stuck on a message
   */
  public record Durable(
      String name, long offset, long lag, Optional<String> keyPrefix, Optional<Stuck> stuck) {}

  /**
   * The progress of a consumer group.
   *
   * @param name the name of the group
   * @param offset the committed offset: all messages up to this one are acknowledged, or have
   *     failed and wait for a retry
   * @param lag the number of retained messages that the group has not acknowledged
   * @param members the number of connected members
   * @param deadLetters the number of messages that its dead-letter topic retains
   * @param keyPrefix its filter. The lag then counts only the matching messages, and is an estimate
   *     if it spans over 4 MiB of the topic
   * @param stuck the oldest message on which it is stuck
   */
  public record Group(
      String name,
      long offset,
      long lag,
      int members,
      long deadLetters,
      Optional<String> keyPrefix,
      Optional<Stuck> stuck) {}

  /**
   * A message that a consumer has tried to handle for at least 20 s. In a group, it has also failed
   * or timed out.
   *
   * @param sequence the number of the message
   * @param orderingKey its {@linkplain Headers#orderingKey key}
   * @param attempts the number of its deliveries that have failed
   * @param error the reason for the last failure, in at most 500 characters
   */
  public record Stuck(long sequence, Optional<String> orderingKey, int attempts, String error) {}
}
