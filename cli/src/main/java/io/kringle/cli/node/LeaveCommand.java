package io.kringle.cli.node;

import io.kringle.LeaveProgress;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Progress;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.RingJson;
import io.kringle.testkit.Pause;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Decommissions a node and shows the progress. */
@Command(
    name = "leave",
    description = {
      "Remove a node from its ring permanently.",
      "Other nodes copy the node's data and take over its arcs (key ranges), and then its process"
          + " exits. To stop a node temporarily, use Ctrl-C or SIGTERM instead.",
      "Exits 1 if too few replicas would remain. Interrupting this command does not stop the node"
          + " from leaving; use --cancel for that."
    })
final class LeaveCommand implements Callable<Integer> {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  @Mixin private final ClientOptions node = new ClientOptions();

  @Option(
      names = "--force",
      description =
          "Leave even if too few nodes would remain to hold all replicas of the data."
              + " The node still stays if it has the last copy of anything.")
  private boolean force;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "Time after which the node gives up leaving. Default: 10m.")
  private Duration timeout = Duration.ofMinutes(10);

  @Option(
      names = "--cancel",
      description =
          "Cancel an earlier 'leave' that is still in progress, so that the node stays in the"
              + " ring.")
  private boolean cancel;

  @Override
  public Integer call() throws InterruptedException {
    NodeClient client = node.singleClient();
    if (cancel) {
      node.print(
          client.delete(AdminPaths.LEAVE),
          LeaveProgress.class,
          status -> status.state().name().toLowerCase(Locale.ROOT).replace('_', '-'));
      return Exit.DONE;
    }
    var request = new RingJson.LeaveRequest(force, Optional.of(timeout.toMillis() + "ms"));
    LeaveProgress status = client.post(AdminPaths.LEAVE).json(request).read(LeaveProgress.class);
    status.obstacles().forEach(obstacle -> System.err.println("kringle: warning: " + obstacle));
    boolean hasArcs = status.initialArcs() > 0;
    int total = Math.max(1, status.initialArcs());
    Progress progress = Progress.of("arcs handed over", total);
    while (status.state() == LeaveProgress.State.DRAINING) {
      progress.accept(total - status.arcs());
      Pause.of(POLL_INTERVAL);
      status = client.get(AdminPaths.LEAVE).read(LeaveProgress.class);
    }
    if (hasArcs) {
      progress.finish();
    }
    if (status.state() != LeaveProgress.State.LEFT) {
      throw CommandFailure.failed("the node did not leave: " + status.detail());
    }
    awaitShutdown(client);
    node.print(status, "left");
    return Exit.DONE;
  }

  private static void awaitShutdown(NodeClient client) throws InterruptedException {
    try {
      while (true) {
        client.get(AdminPaths.LEAVE).send();
        Pause.of(POLL_INTERVAL);
      }
    } catch (CommandFailure stopped) {
      // The node no longer responds.
    }
  }
}
