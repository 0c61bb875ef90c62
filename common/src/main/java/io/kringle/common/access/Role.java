package io.kringle.common.access;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A group of operations that an access token may permit. */
public enum Role {
  /** Reads records, messages and the status of tasks. */
  READ,
  /** Writes and deletes records. */
  WRITE,
  /** Publishes messages, calls services, and adds tasks. */
  PUBLISH,
  /** Serves service calls, runs tasks, and consumes messages. */
  WORK,
  /** Reads health, metrics and the status of the ring. */
  MONITOR,
  /** Includes all other roles, and administers the ring. */
  ADMIN;

  public static Optional<Role> of(String name) {
    return Stream.of(values()).filter(role -> role.toString().equals(name)).findFirst();
  }

  public static String names() {
    return Stream.of(values()).map(Role::toString).collect(Collectors.joining(", "));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
