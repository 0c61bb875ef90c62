package io.kringle.http.route;

import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import java.util.List;
import java.util.Optional;

/**
 * The roles that allow a caller to use an HTTP route.
 *
 * @param roles the caller needs one of these; empty if the route needs no token
 */
public record Permission(List<Role> roles, Scope scope) {
  /** Requires no token. */
  public static final Permission NONE = new Permission(List.of(), Scope.HANDLER);

  /** Rejects an unauthorized caller with 403 and the reason. */
  public void check(Request request, PathTemplate path) {
    List<String> denials =
        roles.stream().flatMap(role -> denial(role, request, path).stream()).toList();
    if (!isAnonymous() && denials.size() == roles.size()) {
      throw new ProblemException(403, denials.get(0));
    }
  }

  public boolean isAnonymous() {
    return roles.isEmpty();
  }

  private Optional<String> denial(Role role, Request request, PathTemplate path) {
    Grant caller = request.caller();
    return switch (scope) {
      case KEY -> caller.keyDenial(role, path.variable(0, request.path()));
      case TOPIC -> caller.topicDenial(role, path.variable(0, request.path()));
      case NAME -> caller.nameDenial(role, path.variable(0, request.path()));
      case RING -> caller.ringDenial(role);
      case HANDLER -> caller.denial(role);
      case QUERY -> {
        Optional<String> key = request.query().text("key");
        yield caller
            .keyDenial(role, request.query().text("prefix").or(() -> key).orElse(""))
            .or(() -> key.flatMap(named -> caller.keyDenial(role, named)));
      }
    };
  }
}
