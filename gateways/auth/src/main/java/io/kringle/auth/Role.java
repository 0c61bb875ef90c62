package io.kringle.auth;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a token is for. {@code docs/security.md} explains the roles. */
public enum Role {
  /** Reads records and messages, and what is known of tasks. */
  READ,
  /** Writes and deletes records. */
  WRITE,
  /** Publishes messages, calls services, and adds tasks. */
  PUBLISH,
  /** Answers for services, and runs tasks. */
  WORK,
  /** Reads what nodes tell of themselves: health, metrics, the ring. */
  MONITOR,
  /** Does everything, also what changes the ring itself. */
  ADMIN;

  /** Returns the role that a word names. */
  public static Optional<Role> of(String word) {
    return Stream.of(values()).filter(role -> role.toString().equals(word)).findFirst();
  }

  /** Returns all words, for people. */
  public static String names() {
    return Stream.of(values()).map(Role::toString).collect(Collectors.joining(", "));
  }

  /** Returns the word. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
