package io.kringle.cli.node;

import io.kringle.Finding;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.RingJson;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Asks the nodes that a command talks to whether their disks have stalled or failed. Such a node
 * may be dead to its ring, but its HTTP gateway has other threads and still responds.
 */
final class FailedDisks {
  /**
   * The wait for further nodes after the first response, so that a hung node delays little. A node
   * whose event loop is blocked responds after a second.
   */
  private static final long GRACE_SECONDS = 4;

  private static final int NOT_LIVE = 503;

  private final NodeClient client;
  private final CompletableFuture<Void> firstResponse = new CompletableFuture<>();
  private final Map<URI, List<String>> problems = new LinkedHashMap<>();

  /** Asks all nodes at once, and waits for them. A node that does not respond says nothing. */
  FailedDisks(NodeClient client) {
    this.client = client;
    Map<URI, CompletableFuture<List<String>>> asked = new LinkedHashMap<>();
    client.nodes().forEach(node -> asked.put(node, ask(client.pinnedTo(node))));
    asked.forEach((node, lines) -> problems.put(node, lines.join()));
  }

  private CompletableFuture<List<String>> ask(NodeClient node) {
    CompletableFuture<NodeResponse> liveness = node.get(AdminPaths.LIVENESS).exchangeAsync();
    var unusedFirst = liveness.thenRun(() -> firstResponse.complete(null));
    var unusedLimit =
        firstResponse.thenCompose(done -> liveness.orTimeout(GRACE_SECONDS, TimeUnit.SECONDS));
    return liveness
        .thenCompose(probe ->
            probe.status() == NOT_LIVE
                ? node.get(AdminPaths.HEALTH).exchangeAsync().thenApply(FailedDisks::lines)
                : CompletableFuture.completedFuture(List.<String>of()))
        .exceptionally(unknown -> List.of());
  }

  private static List<String> lines(NodeResponse health) {
    return health.as(RingJson.Probe.class).problems().orElse(List.of()).stream()
        .filter(line -> is(Finding.DISK_STALLED, line) || is(Finding.STORAGE_FAILED, line))
        .toList();
  }

  private static boolean is(Finding finding, String line) {
    return Finding.of(line).equals(Optional.of(finding));
  }

  /**
   * Returns the client without the nodes whose disks are stalled, where a request would hang.
   *
   * @throws CommandFailure if the disks of all nodes are stalled
   */
  NodeClient usable() {
    List<URI> stalled = client.nodes().stream().filter(this::isStalled).toList();
    if (stalled.size() == client.size()) {
      throw new CommandFailure(Exit.UNAVAILABLE, String.join("; ", besides(List.of())));
    }
    return stalled.isEmpty() ? client : client.without(stalled);
  }

  private boolean isStalled(URI node) {
    return problems.getOrDefault(node, List.of()).stream()
        .anyMatch(line -> is(Finding.DISK_STALLED, line));
  }

  /** Returns a line for each problem that is not among the known ones. */
  List<String> besides(List<String> known) {
    return problems.entrySet().stream()
        .flatMap(node ->
            node.getValue().stream()
                .filter(line -> known.stream().noneMatch(other -> other.endsWith(line)))
                .map(line -> node.getKey().getAuthority() + ": " + line))
        .toList();
  }
}
