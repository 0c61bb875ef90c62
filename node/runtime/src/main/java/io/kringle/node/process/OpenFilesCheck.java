package io.kringle.node.process;

import io.kringle.common.DescriptorShares;
import io.kringle.common.io.Logs;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.ApiFailures;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/** Compares the limit of open files with what a node needs, before the node opens anything. */
final class OpenFilesCheck {
  private static final Logger LOG = Logs.get(OpenFilesCheck.class);

  private record Demand(String setting, DescriptorShares share, int wanted) {}

  private OpenFilesCheck() {}

  /**
   * Logs a warning if the limit is too low for the settings.
   *
   * @throws io.kringle.KringleException if the node cannot work within the limit
   */
  static void run(NodeConfig config) {
    check(config, DescriptorShares.limit()).ifPresent(LOG::warn);
  }

  /** Returns a warning that names the settings which the limit lowers; throws if it is too low. */
  static Optional<String> check(NodeConfig config, int limit) {
    List<Demand> demands = demands(config);
    long needed =
        demands.stream().mapToLong(it -> it.share().limitFor(it.wanted())).max().orElseThrow();
    String found = "this process may open only " + limit + " files and connections";
    if (limit < DescriptorShares.MIN_LIMIT) {
      throw ApiFailures.cannotStart(
          "%s, and a node needs %d or more: %s"
              .formatted(found, DescriptorShares.MIN_LIMIT, DescriptorShares.advice(needed)));
    }
    String lowered =
        demands.stream()
            .filter(it -> it.share().of(limit) < it.wanted())
            .map(it -> it.setting() + " to " + it.share().of(limit))
            .collect(Collectors.joining(", "));
    return lowered.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s, so the node lowers %s: %s"
                .formatted(found, lowered, DescriptorShares.advice(needed)));
  }

  private static List<Demand> demands(NodeConfig config) {
    List<Demand> all = new ArrayList<>();
    int members = config.transport().maxConnections();
    all.add(new Demand("transport.max-connections", DescriptorShares.MEMBERS, members));
    if (!config.client()) {
      int clients = config.transport().maxClients();
      all.add(new Demand("transport.max-clients", DescriptorShares.CLIENTS, clients));
      int circuits = config.layers().relay().maxCircuits();
      all.add(new Demand("relay.max-circuits", DescriptorShares.CIRCUITS, circuits));
    }
    if (config.http().isPresent()) {
      int http = config.gateway().maxEventStreams() + config.gateway().reservedConnections();
      all.add(new Demand("the connections of http-gateway", DescriptorShares.HTTP, http));
    }
    return all;
  }
}
