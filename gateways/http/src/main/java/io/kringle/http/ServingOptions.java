package io.kringle.http;

import io.kringle.KringleService;
import io.kringle.ResourceRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * On what terms a client serves, as its query says.
 *
 * @param keep how long answers are remembered; empty: they are not
 * @param isIdempotent whether a request may be handled again if this node is lost
 * @param needs what a request takes of the node
 * @param isAnywhere whether another node may handle what this one has no room for
 */
record ServingOptions(
    Optional<Duration> keep,
    boolean isIdempotent,
    List<ResourceRequest> needs,
    boolean isAnywhere) {
  private static final Pattern NEED = Pattern.compile("\\s*([^=\\s]{1,64})\\s*=\\s*(.+)");

  static ServingOptions of(Parameters query) {
    ServingOptions terms =
        new ServingOptions(
            query.time(
                "deduplicate",
                KringleService.MIN_DEDUPLICATION_WINDOW,
                KringleService.MAX_DEDUPLICATION_WINDOW),
            query.flag("idempotent"),
            List.of(needs(query)),
            query.flag("anywhere"));
    if (terms.isIdempotent && terms.keep.isEmpty()) {
      throw new Problem.Refusal(400, "idempotent is said of a service that is remembered");
    }
    if (terms.isAnywhere && terms.needs.isEmpty()) {
      throw new Problem.Refusal(400, "anywhere is said of a service that has needs");
    }
    return terms;
  }

  /** What the parameter {@code needs} says, of a service or of a queue. */
  static ResourceRequest[] needs(Parameters query) {
    return query.text("needs").stream()
        .flatMap(all -> Stream.of(all.split(",", -1)))
        .map(ServingOptions::need)
        .toArray(ResourceRequest[]::new);
  }

  private static ResourceRequest need(String text) {
    Matcher need = NEED.matcher(text);
    if (!need.matches()) {
      throw noNeed(text);
    }
    try {
      return need.group(1).equals("memory")
          ? ResourceRequest.memory(need.group(2))
          : ResourceRequest.of(need.group(1), Double.parseDouble(need.group(2)));
    } catch (IllegalArgumentException noAmount) {
      throw noNeed(text);
    }
  }

  private static Problem.Refusal noNeed(String text) {
    return new Problem.Refusal(
        400, "needs are positive amounts such as cpu=0.5,memory=64MB, not '" + text + "'");
  }

  KringleService<byte[], byte[]> applyTo(KringleService<byte[], byte[]> plain) {
    KringleService<byte[], byte[]> service =
        keep.map(plain::deduplicated).orElse(plain).needs(needs.toArray(ResourceRequest[]::new));
    service = isIdempotent ? service.idempotent() : service;
    return isAnywhere ? service.anywhere() : service;
  }
}
