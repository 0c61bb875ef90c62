package io.kringle.cli.node;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.node.RebalancePlan.Step;
import io.kringle.cli.security.MoveCertificates;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.http.model.RingJson;
import io.kringle.ring.Id;
import io.kringle.spi.MoveService;
import io.kringle.spi.MoveService.State;
import io.kringle.spi.MoveService.Status;
import io.kringle.testkit.Pause;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Plans the moves that even out the nodes' shares of the keys, and has the nodes make them. */
@Command(
    name = "rebalance",
    description = {
      "Even out the nodes' shares of the keys, by moving nodes to other ids.",
      "Prints a plan. With --apply, one node at a time hands over its data and joins with its new"
          + " id. If this command is interrupted, the current move continues; run it again for the"
          + " others."
    })
final class RebalanceCommand implements Callable<Integer> {

  private static final String MOVE = "/v1/moves/{node}";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** The time for which a moving node may be unreachable. */
  private static final Duration MAX_SILENCE = Duration.ofMinutes(2);

  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final MoveCertificates certificates = new MoveCertificates();

  @Option(names = "--apply", description = "Make the moves.")
  private boolean apply;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "Time for a node to hand over its data, and again to catch up. Default: 10m.")
  private Duration timeout = Duration.ofMinutes(10);

  private String lastProgress = "";

  @Override
  public Integer call() throws InterruptedException {
    NodeClient client = node.client();
    RebalancePlan plan = plan(client, List.of());
    while (apply && !plan.moves().isEmpty() && plan.problems().isEmpty()) {
      if (lastProgress.isEmpty()) {
        System.err.println(plan.format());
      }
      move(client, plan.moves().get(0), Plural.of(plan.moves().size(), "move") + " left: ");
      plan = plan(client, plan.moves().subList(1, plan.moves().size()));
    }
    node.print(plan, plan.format());
    if (apply && !plan.problems().isEmpty()) {
      throw CommandFailure.failed("cannot rebalance the ring: " + plan.problems().get(0));
    }
    return Exit.DONE;
  }

  /** Waits for a move that another command has started, since the ring lacks that node. */
  private RebalancePlan plan(NodeClient client, List<Step> rest) throws InterruptedException {
    while (isMoving(client)) {
      Pause.of(POLL_INTERVAL);
    }
    RingJson.Ring ring = client.get("/v1/ring/nodes").read(RingJson.Ring.class);
    if (ring.nodes().isEmpty()) {
      throw new CommandFailure(Exit.UNAVAILABLE, "no member of the ring has responded");
    } else if (isMoving(client)) {
      return plan(client, rest);
    } else if (apply) {
      certificates.recordCurrent(ring.nodes().stream().map(RingJson.Node::id).toList());
    }
    return RebalancePlan.of(ring, rest, id -> client.get(MOVE, id).read(Status.class));
  }

  private boolean isMoving(NodeClient client) {
    boolean isHeld = client.get("/v1/leases/{lease}", MoveService.LEASE).exchange().status() == 200;
    if (isHeld) {
      progress("waiting for a move that is in progress");
    }
    return isHeld;
  }

  private void move(NodeClient client, Step step, String left) throws InterruptedException {
    String label = "%s%s to %s: ".formatted(left, step.name(), RebalancePlan.brief(step.to()));
    Optional<String> certificate =
        status(client, step.from())
            .flatMap(Status::certificate)
            .map(current -> certificates.issue(current, Id.ofHex(step.to())));
    var request =
        new RingJson.MoveRequest(
            Optional.of(step.to()), certificate, Optional.of(timeout.toMillis() + "ms"));
    try {
      Status status = client.post(MOVE, step.from()).json(request).read(Status.class);
      while (status.state() == State.LEAVING || status.state() == State.JOINING) {
        String stage = status.state() == State.LEAVING ? "leaving" : "joining";
        progress(label + stage + ", stores " + Plural.of(status.arcs(), "arc"));
        status = nextStatus(client, step);
      }
      if (status.state() == State.FAILED) {
        throw CommandFailure.failed(
            "the move of %s has failed: %s".formatted(step.name(), status.detail()));
      }
    } finally {
      status(client, step.from())
          .filter(stays -> stays.state() == State.FAILED || stays.state() == State.IDLE)
          .ifPresent(stays -> certificates.recordCurrent(List.of(step.from())));
    }
  }

  private static Status nextStatus(NodeClient client, Step step) throws InterruptedException {
    long deadline = System.nanoTime() + MAX_SILENCE.toNanos();
    while (System.nanoTime() - deadline < 0) {
      Pause.of(POLL_INTERVAL);
      Optional<Status> status = status(client, step.from()).or(() -> status(client, step.to()));
      if (status.isPresent()) {
        return status.get();
      }
    }
    throw new CommandFailure(
        Exit.UNAVAILABLE, step.name() + " does not respond: start it, and run this command again");
  }

  /** Returns empty while the member, or the node that this command asks, restarts. */
  private static Optional<Status> status(NodeClient client, String id) {
    try {
      return Optional.of(client.get(MOVE, id).read(Status.class));
    } catch (CommandFailure absent) {
      return Optional.empty();
    }
  }

  private void progress(String line) {
    if (!line.equals(lastProgress)) {
      System.err.println(TerminalEscapes.text(line));
      lastProgress = line;
    }
  }
}
