package io.kringle;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * Names a type of entity (an actor per key), and the classes of its commands and replies. Callers
 * and hosts share it. Use a sealed interface of records for several commands or replies.
 *
 * @param name 1 to {@link #MAX_NAME_BYTES} bytes of UTF-8, without a slash
 * @param <C> the commands
 * @param <R> the replies
 */
public record EntityType<C, R>(String name, Class<C> commands, Class<R> replies) {
  /** The maximum size of a type's name. */
  public static final int MAX_NAME_BYTES = 128;

  /** The maximum size of an entity's key. */
  public static final int MAX_KEY_BYTES = 512;

  /** The maximum size of a serialized command, reply or state. */
  public static final int MAX_VALUE_BYTES = 256 * 1024;

  /** The time after which the handling of one command is interrupted, and the command fails. */
  public static final Duration MAX_HANDLER_TIME = Duration.ofSeconds(30);

  /** The prefix of the store's keys that hold the states of durable entities. */
  public static final String STORE_PREFIX = "entity.";

  /**
   * Validates the arguments.
   *
   * @throws IllegalArgumentException if the name is invalid
   */
  public EntityType {
    checkName(name);
    Objects.requireNonNull(commands, "the class of the commands is null");
    Objects.requireNonNull(replies, "the class of the replies is null");
  }

  /** Returns a type of entity. */
  public static <C, R> EntityType<C, R> of(String name, Class<C> commands, Class<R> replies) {
    return new EntityType<>(name, commands, replies);
  }

  /**
   * Returns the name of the {@link KringleMap} that has the states of this type's durable entities,
   * by their keys. Reading, scanning or watching it activates no entity.
   */
  public String mapName() {
    return STORE_PREFIX + name;
  }

  /**
   * Returns the prefix of the keys under which the store has the states of this type's durable
   * entities. The entity's key follows it.
   */
  public String storePrefix() {
    return mapName() + '/';
  }

  /** Throws an {@link IllegalArgumentException} unless the text can name a type. */
  public static void checkName(String name) {
    check("the name of an entity type", name, MAX_NAME_BYTES);
    if (name.indexOf('/') >= 0) {
      throw new IllegalArgumentException(
          "the name of an entity type must not contain '/': " + Names.abbreviate(name));
    }
  }

  /** Throws an {@link IllegalArgumentException} unless the text can be an entity's key. */
  public static void checkKey(String key) {
    check("the key of an entity", key, MAX_KEY_BYTES);
  }

  static void check(String subject, String text, int maxBytes) {
    Optional<String> violation = Names.validate(Objects.requireNonNull(text, subject));
    if (violation.isPresent()) {
      throw new IllegalArgumentException(subject + " " + violation.get());
    }
    if (3 * text.length() > maxBytes && text.getBytes(StandardCharsets.UTF_8).length > maxBytes) {
      throw new IllegalArgumentException(subject + " has more than " + maxBytes + " bytes");
    }
  }
}
