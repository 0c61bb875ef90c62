package io.kringle.cli.leases;

import io.kringle.DetachedLease;
import io.kringle.DurationText;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.process.NanoDeadlines;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.http.model.ProblemJson;
import io.kringle.leases.http.LeaseJson;
import io.kringle.testkit.Pause;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** Waits for a lease on behalf of the CLI, and repeats the HTTP request if the node fails. */
final class LeaseWaiter {
  /** A waiting request is silent, so only a probe reveals a node that hangs. */
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  private final NodeClient nodes;
  private final Function<NodeClient, NodeRequest> request;

  /** Creates a waiter; {@code request} builds the request, except for its wait. */
  LeaseWaiter(NodeClient nodes, Function<NodeClient, NodeRequest> request) {
    this.nodes = nodes;
    this.request = request;
  }

  /** Returns the lease, or throws a {@link CommandFailure}. */
  DetachedLease acquire(Duration wait) throws InterruptedException {
    long end = System.nanoTime() + wait.toNanos();
    int failures = 0;
    while (true) {
      try {
        long left = Math.max(0, end - System.nanoTime());
        Duration part = Duration.ofNanos(Math.min(left, LeaseJson.MAX_WAIT.toNanos()));
        Optional<DetachedLease> granted = attempt(part);
        if (granted.isPresent()) {
          return granted.get();
        } else if (part.toNanos() == left) {
          throw new CommandFailure(
              Exit.LEASE_TAKEN, "the lease did not become free within " + DurationText.of(wait));
        }
        failures = 0;
      } catch (CommandFailure failure) {
        boolean hasTriedAll = ++failures >= nodes.size();
        if (failure.exit() != Exit.UNAVAILABLE || (hasTriedAll && NanoDeadlines.hasPassed(end))) {
          throw failure;
        }
        if (failures <= nodes.size()) {
          System.err.println("kringle: retrying: " + failure.getMessage());
        }
        nodes.advance();
        Pause.of(RETRY_DELAY);
      }
    }
  }

  /** Returns empty if the lease does not become free in time. */
  private Optional<DetachedLease> attempt(Duration wait) {
    NodeRequest acquire = request.apply(nodes.pinned()).param("wait", wait).waitLonger(wait);
    NodeResponse response = acquire.exchangeWhileAlive(PROBE_INTERVAL);
    if (response.status() == 502 || response.status() == 504) {
      throw new CommandFailure(Exit.UNAVAILABLE, response.problem());
    }
    return response.status() == 409
            && "urn:kringle:timeout".equals(response.as(ProblemJson.class).type())
        ? Optional.empty()
        : Optional.of(response.requireSuccess().as(DetachedLease.class));
  }
}
