package io.kringle.leases.http;

import io.kringle.KringleLeases;
import io.kringle.common.access.Role;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The query parameters that select one page of leases, pools, resources or singletons. */
record PageQuery(String after, int limit) {

  static PageQuery of(Request request) {
    return of(request, KringleLeases.MAX_PAGE);
  }

  static PageQuery of(Request request, int max) {
    return new PageQuery(
        request.query().text("after").orElse(""), request.query().count("limit", max).orElse(max));
  }

  /** Returns the parameter {@code prefix}; rejects one that the caller's token does not cover. */
  static String prefix(Request request) {
    String prefix = request.query().text("prefix").orElse("");
    Optional<String> denial = request.caller().nameDenial(Role.MONITOR, prefix);
    if (denial.isPresent()) {
      throw new ProblemException(403, denial.get() + "; list a permitted prefix");
    }
    return prefix;
  }

  /** Returns the {@code after} of the following page, or empty if these entries are the last. */
  <T> Optional<String> next(List<T> entries, Function<T, String> name) {
    return entries.size() < limit
        ? Optional.empty()
        : Optional.of(name.apply(entries.get(entries.size() - 1)));
  }
}
