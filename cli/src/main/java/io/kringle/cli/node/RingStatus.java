package io.kringle.cli.node;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.kringle.Finding;
import io.kringle.HostedName;
import io.kringle.NodeInfo;
import io.kringle.RingHealth;
import io.kringle.RingMember;
import io.kringle.cli.support.Exit;
import io.kringle.http.model.ClientJson;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.RingJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The diagnosis of a ring that {@code kringle status} prints.
 *
 * @param health {@code ok}, {@code degraded} if there is a problem or a risk, or {@code
 *     unavailable} if some keys cannot be served
 * @param nodes by name, including the nodes that did not respond
 * @param actions what lasts until someone acts, but does not affect the health
 * @param hints advice about a ring that works
 * @param clients the first page of clients, which do not affect the health; empty if unknown
 * @param hosts of services and entities
 */
record RingStatus(
    String health,
    List<Row> nodes,
    List<String> problems,
    List<String> risks,
    List<String> actions,
    List<String> warnings,
    List<String> hints,
    Optional<ClientJson.ClientPage> clients,
    List<HostedName> hosts) {
  private static final String OK = "ok";
  private static final String DEGRADED = "degraded";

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
    /** Describes a member, whose report is empty if it did not respond. */
    static Row of(RingMember member, Optional<NodeInfo> report) {
      Optional<NodeInfo.Vitals> vitals = report.map(NodeInfo::vitals);
      return new Row(
          member.name(),
          member.id(),
          member.endpoint(),
          Optional.of(member.zone()),
          member.version(),
          HttpJson.name(member.state()),
          report.filter(NodeInfo::active).map(RingDiagram::share),
          report.map(node -> node.arcs().stream().mapToDouble(RingDiagram::share).sum()),
          vitals.map(NodeInfo.Vitals::storedBytes).orElse(OptionalLong.empty()),
          vitals.map(NodeInfo.Vitals::freeDiskBytes).orElse(OptionalLong.empty()),
          vitals.flatMap(NodeInfo.Vitals::certificateExpiry));
    }
  }

  static RingStatus of(RingJson.Ring ring) {
    List<Row> rows =
        Stream.concat(
                ring.nodes().stream().map(node -> Row.of(node.member(), Optional.of(node))),
                ring.absent().stream().map(member -> Row.of(member, Optional.empty())))
            .sorted(Comparator.comparing(Row::name).thenComparing(Row::id))
            .toList();
    RingHealth health = ring.health();
    return new RingStatus(
        HttpJson.name(health.state()),
        rows,
        health.problems(),
        health.risks(),
        health.actions(),
        health.warnings(),
        health.problems().isEmpty() ? hints(rows) : List.of(),
        Optional.empty(),
        List.of());
  }

  RingStatus withClients(ClientJson.ClientPage first, List<HostedName> names) {
    return new RingStatus(
        health, nodes, problems, risks, actions, warnings, hints, Optional.of(first), names);
  }

  /** Puts further problems before those that they have probably caused. */
  RingStatus withCauses(List<String> causes) {
    String verdict = health.equals(OK) && !causes.isEmpty() ? DEGRADED : health;
    List<String> all = Stream.concat(causes.stream(), problems.stream()).toList();
    return new RingStatus(verdict, nodes, all, risks, actions, warnings, hints, clients, hosts);
  }

  private static List<String> hints(List<Row> rows) {
    List<String> hints = new ArrayList<>();
    DoubleSummaryStatistics shares =
        rows.stream()
            .flatMap(row -> row.share().stream())
            .mapToDouble(share -> share * rows.size())
            .summaryStatistics();
    if (shares.getMin() < MIN_SHARE || shares.getMax() > MAX_SHARE) {
      String range = String.format(Locale.ROOT, "%.1f to %.1f", shares.getMin(), shares.getMax());
      hints.add(
          Finding.UNEVEN_SHARES.tag(
              "the nodes lead " + range + " times the mean share: see 'kringle rebalance'"));
    }
    if (rows.size() > 1 && rows.stream().map(Row::zone).distinct().count() == 1) {
      rows.get(0)
          .zone()
          .map("all nodes are in zone %s; to survive its loss, run nodes in three zones"::formatted)
          .map(Finding.SINGLE_ZONE::tag)
          .ifPresent(hints::add);
    }
    return hints;
  }

  /** Returns where the guide explains each code among the findings. */
  @JsonProperty
  Map<String, String> help() {
    return TroubleshootingGuide.sections(
        Stream.of(problems, risks, actions, warnings, hints).flatMap(List::stream));
  }

  int exitCode() {
    return switch (health) {
      case OK -> Exit.DONE;
      case DEGRADED -> Exit.FAILED;
      default -> Exit.UNAVAILABLE;
    };
  }
}
