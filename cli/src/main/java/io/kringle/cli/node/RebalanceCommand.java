package io.kringle.cli.node;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.security.MovedIds;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.node.operations.RebalanceEndpoint;
import io.kringle.node.operations.RebalancePlan;
import io.kringle.node.operations.Rebalancer;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the moves that even out the nodes' shares of the keys, or has the nodes make them. */
@Command(
    name = "rebalance",
    description = {
      "Even out the nodes' shares of the keys, by changing their ids.",
      "Prints a plan. With --apply, one node at a time hands over its data and joins with its new"
          + " id. If this command is interrupted, the current move continues; run it again for the"
          + " others."
    })
public final class RebalanceCommand implements Callable<Integer> {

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

  @Override
  public Integer call() {
    HttpRebalanceEndpoint ring = new HttpRebalanceEndpoint(node.client(), listed);
    Rebalancer rebalancer = new Rebalancer(ring, timeout);
    RebalancePlan plan;
    try {
      plan = apply ? rebalancer.apply() : rebalancer.plan();
    } catch (RebalanceEndpoint.TransientFailure failure) {
      throw ring.unavailable(String.valueOf(failure.getMessage()));
    }
    node.print(plan, RebalanceText.of(plan));
    if (apply && !plan.problems().isEmpty()) {
      throw CommandFailure.failed("cannot rebalance the ring: " + plan.problems().get(0));
    }
    return Exit.DONE;
  }
}
