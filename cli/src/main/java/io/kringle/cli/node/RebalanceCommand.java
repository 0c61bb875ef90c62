package io.kringle.cli.node;

import io.kringle.RingHealth;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.node.RebalancePlan.Step;
import io.kringle.cli.node.Retries.TransientFailure;
import io.kringle.cli.security.MovedIds;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.RingJson;
import io.kringle.leases.http.LeasePaths;
import io.kringle.spi.MoveService;
import io.kringle.spi.MoveService.State;
import io.kringle.spi.MoveService.Status;
import io.kringle.testkit.Pause;
import java.time.Duration;
import java.util.ArrayList;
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
      "Even out the nodes' shares of the keys, by changing their ids.",
      "Prints a plan. With --apply, one node at a time hands over its data and joins with its new"
          + " id. If this command is interrupted, the current move continues; run it again for the"
          + " others."
    })
public final class RebalanceCommand implements Callable<Integer> {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** Allows for listing thousands of distant nodes. */
  private static final Duration LISTING_TIME = Duration.ofMinutes(1);

  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final MovedIds listed = new MovedIds();

  @Option(names = "--apply", description = "Make the moves.")
  private boolean apply;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description =
          "Time for a node to hand over its data, and again to catch up; also the longest wait for"
              + " an unhealthy or unreachable ring. Default: 10m.")
  private Duration timeout = Duration.ofMinutes(10);

  private String lastProgress = "";

  /** The most members that a healthy ring has had during this command. */
  private int members;

  @Override
  public Integer call() throws InterruptedException {
    NodeClient client = node.client();
    Retries retries = new Retries(timeout, this::progress);
    RebalancePlan plan;
    try {
      plan = apply ? apply(client, retries) : plan(client, retries, List.of());
    } catch (TransientFailure failure) {
      throw new CommandFailure(Exit.UNAVAILABLE, String.valueOf(failure.getMessage()));
    }
    node.print(plan, plan.format());
    if (apply && !plan.problems().isEmpty()) {
      throw CommandFailure.failed("cannot rebalance the ring: " + plan.problems().get(0));
    }
    return Exit.DONE;
  }

  /** Makes moves until none is left or a lasting problem prevents it; returns the last plan. */
  private RebalancePlan apply(NodeClient client, Retries retries) throws InterruptedException {
    List<Step> rest = List.of();
    boolean isPrinted = false;
    while (true) {
      try {
        RebalancePlan plan = plan(client, retries, rest);
        if (plan.moves().isEmpty() || !plan.problems().isEmpty()) {
          return plan;
        }
        if (!isPrinted) {
          System.err.println(plan.format());
          isPrinted = true;
        }
        rest = plan.moves();
        move(client, retries, rest.get(0), Plural.of(rest.size(), "move") + " left: ");
        rest = rest.subList(1, rest.size());
        retries.renew();
      } catch (TransientFailure failure) {
        retries.await(failure);
      }
    }
  }

  /** Waits for a move that another command has started, since the ring lacks that node. */
  private RebalancePlan plan(NodeClient client, Retries retries, List<Step> rest)
      throws InterruptedException {
    while (isMoving(client, retries)) {
      Pause.of(POLL_INTERVAL);
    }
    RingJson.Ring ring =
        RingPages.read(
            client, page -> retries.read(page.waitLonger(LISTING_TIME), RingJson.Ring.class));
    retries.pace(ring.total());
    if (ring.nodes().isEmpty()) {
      throw new TransientFailure("no member of the ring has responded");
    } else if (isMoving(client, retries)) {
      return plan(client, retries, rest);
    } else if (apply) {
      requireHealthy(ring);
      listed.record(ring.nodes().stream().map(RingJson.Node::id).toList());
    }
    return RebalancePlan.of(
        ring, rest, id -> retries.read(client.get(AdminPaths.MOVE, id), Status.class));
  }

  /** A node that is cut off between its two ids has left the ring, so health does not miss it. */
  private void requireHealthy(RingJson.Ring ring) {
    List<String> obstacles = new ArrayList<>(ring.health().problems());
    obstacles.addAll(RingHealth.passing(ring.health().risks()));
    if (ring.nodes().size() < members) {
      obstacles.add("only %d of %d nodes are in the ring".formatted(ring.nodes().size(), members));
    }
    if (!obstacles.isEmpty()) {
      throw new TransientFailure(obstacles.get(0));
    }
    members = ring.nodes().size();
  }

  private boolean isMoving(NodeClient client, Retries retries) {
    boolean isHeld =
        retries.exchange(client.get(LeasePaths.LEASE, MoveService.LEASE)).status() == 200;
    if (isHeld) {
      progress("waiting for a move that is in progress");
    }
    return isHeld;
  }

  private void move(NodeClient client, Retries retries, Step step, String left)
      throws InterruptedException {
    String label = "%s%s to %s: ".formatted(left, step.name(), RebalancePlan.brief(step.to()));
    var request =
        new RingJson.MoveRequest(Optional.of(step.to()), Optional.of(timeout.toMillis() + "ms"));
    Status status =
        retries.read(client.post(AdminPaths.MOVE, step.from()).json(request), Status.class);
    while (status.state() == State.LEAVING || status.state() == State.JOINING) {
      String stage = status.state() == State.LEAVING ? "leaving" : "joining";
      progress(label + stage + ", stores " + Plural.of(status.arcs(), "arc"));
      status = nextStatus(client, step);
    }
    if (status.state() == State.FAILED) {
      String reason = "the move of %s has failed: %s".formatted(step.name(), status.detail());
      throw status.detail().equals(MoveService.CANCELLED)
          ? CommandFailure.failed(reason)
          : new TransientFailure(reason);
    }
  }

  private Status nextStatus(NodeClient client, Step step) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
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
      return Optional.of(client.get(AdminPaths.MOVE, id).read(Status.class));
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
