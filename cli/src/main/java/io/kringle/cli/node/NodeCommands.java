package io.kringle.cli.node;

import io.kringle.KeyLocation;
import io.kringle.LeaveProgress;
import io.kringle.NodeInfo;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.LineWrapper;
import io.kringle.cli.support.Progress;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.RingJson;
import io.kringle.testkit.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the commands that show the ring, locate a key and decommission a node. */
public final class NodeCommands {
  private static final String INDENT = " ".repeat(9);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  private NodeCommands() {}

  @Command(
      description = {
        "Show all nodes, and the key ranges that they own and store.",
        "Nodes are listed with their names and tags, and arcs (replicated key ranges) with the"
            + " nodes that store them."
      })
  static void ring(@Mixin ClientOptions node) {
    RingJson.Ring ring = RingPages.read(node.client());
    node.print(ring, RingDiagram.of(ring));
  }

  @Command(
      description = {
        "Show the nodes that store a key.",
        "Prints the id and arc of the key, its daddy node (the leader) and its replicas."
      })
  static void locate(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "KEY", description = "The key.") String key) {
    node.print(node.client().get(AdminPaths.LOCATE, key), KeyLocation.class, NodeCommands::format);
  }

  static String format(KeyLocation location) {
    NodeInfo.Replica arc = location.replica();
    Optional<List<String>> leader =
        arc.members().stream()
            .filter(peer -> arc.leader().equals(Optional.of(peer.id())))
            .findFirst()
            .map(peer -> List.of(peer.id(), peer.endpoint()));
    StringBuilder text = new StringBuilder();
    text.append(row("key      ", List.of(TerminalEscapes.text(location.key()))));
    text.append(row("id       ", List.of(location.id())));
    text.append(row("arc      ", List.of(arc.number(), arc.from(), "to " + arc.to())));
    text.append(row("term     ", List.of(String.valueOf(arc.term()))));
    text.append(row("daddy    ", leader.orElse(List.of("unknown"))));
    String label = "members  ";
    for (NodeInfo.Member member : arc.members()) {
      text.append(row(label, fields(arc, member)));
      label = INDENT;
    }
    for (NodeInfo.Member learner : arc.learners()) {
      List<String> fields = fields(arc, learner);
      fields.add("catching up");
      text.append(row(label, fields));
    }
    String health = ArcFormatter.health(arc.health(), arc.problems());
    return text + LineWrapper.words("health   ", INDENT.length(), health).stripTrailing();
  }

  private static String row(String label, List<String> fields) {
    return LineWrapper.lines(label, INDENT.length(), "  ", fields);
  }

  private static List<String> fields(NodeInfo.Replica arc, NodeInfo.Member member) {
    List<String> fields = new ArrayList<>(List.of(member.id(), member.endpoint()));
    long lag = arc.lagOf(member.id()).orElse(0);
    if (lag > 0) {
      fields.add(lag + " entries behind");
    }
    return fields;
  }

  @Command(
      description = {
        "Remove a node from its ring permanently.",
        "Other nodes copy the node's data and take over its arcs (key ranges), and then its process"
            + " exits, or stands by if kringle.leave-marker is set. To stop a node temporarily, use"
            + " Ctrl-C or SIGTERM instead.",
        "Exits 1 if too few replicas would remain. Interrupting this command does not stop the node"
            + " from leaving; use --cancel for that."
      })
  static int leave(
      @Mixin ClientOptions node,
      @Option(
              names = "--force",
              description =
                  "Leave even if too few nodes would remain to hold all replicas of the data."
                      + " The node still stays if it has the last copy of anything.")
          boolean force,
      @Option(
              names = "--timeout",
              paramLabel = "TIME",
              defaultValue = "10m",
              description = "Time after which the node gives up leaving. Default: 10m.")
          Duration timeout,
      @Option(
              names = "--cancel",
              description =
                  "Cancel an earlier 'leave' that is still in progress, so that the node stays in"
                      + " the ring.")
          boolean cancel)
      throws InterruptedException {
    NodeClient client = node.singleClient();
    if (cancel) {
      node.print(
          client.delete(AdminPaths.LEAVE),
          LeaveProgress.class,
          status -> HttpJson.name(status.state()));
      return Exit.DONE;
    }
    var request = new RingJson.LeaveRequest(force, Optional.of(timeout.toMillis() + "ms"));
    LeaveProgress status = client.post(AdminPaths.LEAVE).json(request).read(LeaveProgress.class);
    status.obstacles().forEach(obstacle -> Terminal.note("kringle: warning: " + obstacle));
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
      // A node that stands by responds again, but is no longer leaving.
      while (client.get(AdminPaths.LEAVE).read(LeaveProgress.class).state()
          == LeaveProgress.State.LEFT) {
        Pause.of(POLL_INTERVAL);
      }
    } catch (CommandFailure stopped) {
      // The node no longer responds.
    }
  }
}
