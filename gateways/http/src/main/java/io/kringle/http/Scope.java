package io.kringle.http;

import io.kringle.auth.Grant;
import io.kringle.auth.Role;
import java.util.Optional;

/** Which names a call is about, and so which prefixes of a token count. */
enum Scope {
  /** A record: the first name in the path is its key. */
  KEY {
    @Override
    Optional<String> whyNot(Grant caller, Role role, Request request, PathTemplate path) {
      return caller.keyDenial(role, path.name(0, request.path()));
    }
  },
  /** The records that the query names, by {@code key} or {@code prefix}; without either, all. */
  QUERY {
    @Override
    Optional<String> whyNot(Grant caller, Role role, Request request, PathTemplate path) {
      Parameters query = request.query();
      Optional<String> key = query.text("key");
      return caller
          .keyDenial(role, query.text("prefix").or(() -> key).orElse(""))
          .or(() -> key.flatMap(named -> caller.keyDenial(role, named)));
    }
  },
  /** Names that only the handler knows, in a body, a list or an open stream: it checks each. */
  HANDLER {
    @Override
    Optional<String> whyNot(Grant caller, Role role, Request request, PathTemplate path) {
      return caller.denial(role);
    }
  },
  /** A topic, a queue or a service: the first name in the path. */
  TOPIC {
    @Override
    Optional<String> whyNot(Grant caller, Role role, Request request, PathTemplate path) {
      String name = path.name(0, request.path());
      return path.segments().contains("{topic}")
          ? caller.topicDenial(role, name)
          : caller.nameDenial(role, name);
    }
  },
  /** The whole ring, or a node: this needs a token without prefixes, also to read counts. */
  RING {
    @Override
    Optional<String> whyNot(Grant caller, Role role, Request request, PathTemplate path) {
      return caller.ringDenial(role);
    }
  },
  /** None: only for what reveals no name and no count, so that prefixes do not matter. */
  NONE {
    @Override
    Optional<String> whyNot(Grant caller, Role role, Request request, PathTemplate path) {
      return caller.denial(role);
    }
  };

  /** Returns the scope that the names in a path require; empty if it names no user data. */
  static Optional<Scope> requiredBy(PathTemplate path) {
    return path.segments().stream()
        .filter(PathTemplate::isName)
        .findFirst()
        .flatMap(
            name ->
                switch (name) {
                  case "{key...}" -> Optional.of(KEY);
                  case "{topic}", "{queue}", "{service}" -> Optional.of(TOPIC);
                  default -> Optional.empty();
                });
  }

  /** Why the caller may not do this in a role, in one line; empty if it may. */
  abstract Optional<String> whyNot(Grant caller, Role role, Request request, PathTemplate path);
}
