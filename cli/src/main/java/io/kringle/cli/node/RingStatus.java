package io.kringle.cli.node;

import io.kringle.cli.support.Exit;
import io.kringle.http.model.RingJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The diagnosis of a ring that {@code kringle status} prints.
 *
 * @param health {@code ok}, {@code degraded} if there is a problem, or {@code unavailable} if some
 *     keys cannot be served
 * @param nodes by name, including the nodes that did not respond
 * @param hints advice about a ring that works
 */
record RingStatus(
    String health,
    List<Row> nodes,
    List<String> problems,
    List<String> warnings,
    List<String> hints) {
  private static final String OK = "ok";
  private static final String DEGRADED = "degraded";
  private static final String UNAVAILABLE = "unavailable";

  /** Multiples of the mean share. A ring that has grown to 250 nodes stays between them. */
  private static final double MIN_SHARE = 0.45;

  private static final double MAX_SHARE = 1.7;

  /**
   * One node, which leads a {@code share} of all ids, and has replicas of a {@code storedShare}.
   */
  record Row(
      String name,
      String id,
      String endpoint,
      Optional<String> zone,
      String version,
      String state,
      Optional<Double> share,
      Optional<Double> storedShare,
      OptionalLong storedBytes,
      OptionalLong freeDiskBytes,
      Optional<Instant> certificateExpiry) {
    static Row of(RingJson.Node node) {
      return new Row(
          node.name(),
          node.id(),
          node.endpoint(),
          node.zone(),
          node.version(),
          node.state(),
          Optional.of(RingDiagram.share(node)).filter(share -> node.active()),
          Optional.of(node.arcs().stream().mapToDouble(RingDiagram::share).sum()),
          node.storedBytes(),
          node.freeDiskBytes(),
          node.certificateExpiry());
    }

    static Row of(RingJson.Absent node) {
      return new Row(
          node.name(),
          node.id(),
          node.endpoint(),
          node.zone(),
          node.version(),
          node.state(),
          Optional.empty(),
          Optional.empty(),
          OptionalLong.empty(),
          OptionalLong.empty(),
          Optional.empty());
    }
  }

  static RingStatus of(RingJson.Ring ring) {
    List<String> problems = unavailableKeys(ring);
    boolean isUnavailable = !problems.isEmpty();
    ring.absent()
        .forEach(
            node ->
                problems.add(
                    "%s at %s is %s".formatted(node.name(), node.endpoint(), node.state())));
    problems.addAll(arcs(ring, DEGRADED));
    problems.addAll(byMessage(ring, RingJson.Node::problems));
    if (ring.partial()) {
      problems.add("nodes may be missing from this list, because some did not respond in time");
    }
    List<String> warnings = new ArrayList<>(byMessage(ring, RingJson.Node::warnings));
    List<String> versions =
        ring.nodes().stream().map(RingJson.Node::version).distinct().sorted().toList();
    if (versions.size() > 1) {
      warnings.add("the nodes run different versions: " + String.join(", ", versions));
    }
    List<Row> rows =
        Stream.concat(ring.nodes().stream().map(Row::of), ring.absent().stream().map(Row::of))
            .sorted(Comparator.comparing(Row::name).thenComparing(Row::id))
            .toList();
    String health = problems.isEmpty() ? OK : DEGRADED;
    return new RingStatus(
        isUnavailable ? UNAVAILABLE : health,
        rows,
        problems,
        warnings,
        problems.isEmpty() ? hints(rows) : List.of());
  }

  private static List<String> hints(List<Row> rows) {
    List<String> hints = new ArrayList<>(unevenness(rows));
    if (rows.size() > 1 && rows.stream().map(Row::zone).distinct().count() == 1) {
      rows.get(0)
          .zone()
          .map("all nodes are in zone %s; to survive its loss, run nodes in three zones"::formatted)
          .ifPresent(hints::add);
    }
    return hints;
  }

  private static List<String> unevenness(List<Row> rows) {
    DoubleSummaryStatistics shares =
        rows.stream()
            .flatMap(row -> row.share().stream())
            .mapToDouble(share -> share * rows.size())
            .summaryStatistics();
    return shares.getMin() >= MIN_SHARE && shares.getMax() <= MAX_SHARE
        ? List.of()
        : List.of(
            String.format(
                Locale.ROOT,
                "the nodes lead %.1f to %.1f times the mean share: see 'kringle rebalance'",
                shares.getMin(),
                shares.getMax()));
  }

  /** An arc whose replicas are all down is not reported by anyone, and shows as a gap. */
  private static List<String> unavailableKeys(RingJson.Ring ring) {
    List<String> lines = new ArrayList<>(arcs(ring, UNAVAILABLE));
    Set<String> starts =
        ring.arcs().stream().map(RingJson.Replica::from).collect(Collectors.toSet());
    ring.arcs().stream()
        .filter(arc -> !ring.partial() && !starts.contains(arc.to()))
        .forEach(arc -> lines.add("no responding node stores the keys after arc " + arc.number()));
    if (ring.arcs().isEmpty()) {
      lines.add("no responding node stores any keys");
    }
    return lines;
  }

  private static List<String> arcs(RingJson.Ring ring, String health) {
    long count = ring.arcs().stream().filter(arc -> arc.health().equals(health)).count();
    return count == 0
        ? List.of()
        : List.of(
            "%d of %d arcs %s %s: see 'kringle arc list'"
                .formatted(count, ring.arcs().size(), count == 1 ? "is" : "are", health));
  }

  /** Returns each message once, after the names of the nodes that report it. */
  private static List<String> byMessage(
      RingJson.Ring ring, Function<RingJson.Node, List<String>> messages) {
    Map<String, String> names = new LinkedHashMap<>();
    ring.nodes().stream()
        .sorted(Comparator.comparing(RingJson.Node::name))
        .forEach(
            node ->
                messages
                    .apply(node)
                    .forEach(
                        message ->
                            names.merge(message, node.name(), (some, more) -> some + ", " + more)));
    return names.entrySet().stream().map(each -> each.getValue() + ": " + each.getKey()).toList();
  }

  int exitCode() {
    return switch (health) {
      case OK -> Exit.DONE;
      case DEGRADED -> Exit.FAILED;
      default -> Exit.UNAVAILABLE;
    };
  }
}
