package io.kringle.store.http;

import io.kringle.common.access.Grant;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.SharedLimit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Counts the prefixes that HTTP clients watch, and leaves some of the node's 64 to its application.
 * The streams of one token for one prefix count once. Thread-safe.
 */
final class WatchedPrefixes {
  private static final int MAX = 56;

  private final SharedLimit limit =
      new SharedLimit(
          MAX,
          "prefix watches",
          "too many watches on this node: HTTP clients watch " + MAX + " different key prefixes");

  /** The number of streams for each token and prefix. Guarded by this. */
  private final Map<List<String>, Integer> streams = new HashMap<>();

  /** Adds a stream, or rejects it with 503. */
  synchronized void add(Grant caller, String prefix) {
    List<String> key = List.of(caller.id(), prefix);
    if (!streams.containsKey(key)) {
      Optional<String> denial = limit.take(caller, 1);
      if (denial.isPresent()) {
        throw new ProblemException(503, denial.get());
      }
    }
    streams.merge(key, 1, Integer::sum);
  }

  synchronized void remove(Grant caller, String prefix) {
    if (streams.computeIfPresent(
            List.of(caller.id(), prefix), (key, count) -> count == 1 ? null : count - 1)
        == null) {
      limit.release(caller, 1);
    }
  }
}
