package io.kringle.cli.node;

import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.RingJson.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Fetches all pages of the list of a ring's nodes and key ranges, and joins them into one. */
final class RingPages {
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(3);

  private RingPages() {}

  static Ring read(NodeClient client) {
    // The node needs more time in a larger ring.
    return read(
        client,
        request ->
            request.noTimeout().exchangeWhileAlive(PROBE_INTERVAL).requireSuccess().as(Ring.class));
  }

  static Ring read(NodeClient client, Function<NodeRequest, Ring> send) {
    return join(after -> send.apply(client.get(AdminPaths.NODES).param("after", after)));
  }

  /** A later page may stem from a later listing, so the verdict is ok only if all are. */
  static Ring join(Function<Optional<String>, Ring> pageAfter) {
    List<Ring> pages = new ArrayList<>();
    Optional<String> cursor = Optional.empty();
    do {
      Ring page = pageAfter.apply(cursor);
      pages.add(page);
      cursor = page.next();
    } while (cursor.isPresent());
    return new Ring(
        concat(pages, Ring::nodes),
        concat(pages, Ring::absent),
        concat(pages, Ring::arcs),
        concat(pages, Ring::gaps),
        Optional.empty(),
        pages.get(0).total(),
        pages.stream().anyMatch(Ring::partial),
        pages.stream()
            .map(Ring::health)
            .filter(verdict -> !verdict.isOk())
            .findFirst()
            .orElse(pages.get(0).health()));
  }

  private static <T> List<T> concat(List<Ring> pages, Function<Ring, List<T>> part) {
    return pages.stream().map(part).flatMap(List::stream).toList();
  }
}
