package io.kringle.http;

import io.kringle.auth.Role;
import java.util.List;
import java.util.Optional;

/**
 * What a call needs of its caller.
 *
 * @param roles one of these; none if it needs no token at all
 * @param scope which names have to be within the prefixes of the token
 */
record Permission(List<Role> roles, Scope scope) {
  static final Permission NOTHING = new Permission(List.of(), Scope.NONE);

  /** Refuses, 403, a caller that may not do this, and says what it lacks. */
  void check(Request request, PathTemplate path) {
    List<String> reasons =
        roles.stream()
            .map(role -> scope.whyNot(request.caller(), role, request, path))
            .flatMap(Optional::stream)
            .toList();
    if (!roles.isEmpty() && reasons.size() == roles.size()) {
      throw new Problem.Refusal(403, reasons.get(0));
    }
  }

  boolean isNothing() {
    return roles.isEmpty();
  }
}
