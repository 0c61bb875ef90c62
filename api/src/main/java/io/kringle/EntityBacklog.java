package io.kringle;

import java.time.Duration;
import java.util.List;

/**
 * The timers and undelivered messages of a durable entity (a persistent actor).
 *
 * @param timers earliest first
 * @param messages those that the entity has sent, oldest first
 */
public record EntityBacklog(List<Timer> timers, List<Message> messages) {
  /** Copies the lists. */
  public EntityBacklog {
    timers = List.copyOf(timers);
    messages = List.copyOf(messages);
  }

  /**
   * A running timer.
   *
   * @param remaining the time until it fires or is retried; zero if it is due
   * @param command serialized
   */
  // Justification: the array is passed on once, and these records are never compared.
  @SuppressWarnings("ArrayRecordComponent")
  public record Timer(String name, Duration remaining, byte[] command) {}

  /**
   * A message that its receiver has not acknowledged.
   *
   * @param id identifies it for {@link KringleEntities#dropMessage}
   * @param receiver {@code entity}, {@code queue} or {@code topic}
   * @param name the type of the entity, or the name of the queue or topic
   * @param key the key of the entity; otherwise empty
   * @param age the time since it was sent
   * @param command serialized
   */
  // Justification: the array is passed on once, and these records are never compared.
  @SuppressWarnings("ArrayRecordComponent")
  public record Message(
      long id, String receiver, String name, String key, Duration age, byte[] command) {}
}
