package io.kringle.leases.http;

import io.kringle.KringleLeases;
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

  /** Returns the {@code after} of the following page, or empty if these entries are the last. */
  <T> Optional<String> next(List<T> entries, Function<T, String> name) {
    return entries.size() < limit ? Optional.empty() : Optional.of(name.apply(entries.getLast()));
  }
}
