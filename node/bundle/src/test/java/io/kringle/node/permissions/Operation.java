package io.kringle.node.permissions;

import io.kringle.Kringle;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * One row of the permission matrix: a use of the Java API, and the tokens that permit it.
 *
 * @param roles any of them suffices, unless the scope asks for all
 */
record Operation(
    String title, Scope scope, List<Role> roles, Function<Caller, CompletionStage<?>> run) {
  /** The prefixes that an operation needs. */
  enum Scope {
    KEY,
    KEY_WITH_ALL_ROLES,
    NAME,
    NAME_WITH_ALL_ROLES,
    /** No prefixes. */
    RING,
    /** Any prefixes, which filter the result. */
    ANY
  }

  /**
   * A client, with a name that no other run of an operation uses.
   *
   * @param member prepares what the operation needs
   */
  record Caller(Kringle client, Kringle member, String name) {}

  /** Decides independently of the code under test. */
  boolean isPermitted(Grant grant, String name) {
    Set<Role> held = grant.roles();
    boolean hasRole =
        held.contains(Role.ADMIN)
            || (scope == Scope.KEY_WITH_ALL_ROLES || scope == Scope.NAME_WITH_ALL_ROLES
                ? held.containsAll(roles)
                : roles.stream().anyMatch(held::contains));
    return hasRole
        && switch (scope) {
          case KEY, KEY_WITH_ALL_ROLES -> grant.keys().stream().anyMatch(name::startsWith);
          case NAME, NAME_WITH_ALL_ROLES -> grant.topics().stream().anyMatch(name::startsWith);
          case RING -> grant.keys().contains("") && grant.topics().contains("");
          case ANY -> true;
        };
  }

  @Override
  public String toString() {
    return title;
  }
}
