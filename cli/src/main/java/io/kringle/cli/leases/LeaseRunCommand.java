package io.kringle.cli.leases;

import io.kringle.DetachedLease;
import io.kringle.DurationText;
import io.kringle.KringleLeases;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.process.NanoDeadlines;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.worker.Executables;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.ProblemJson;
import io.kringle.leases.http.LeaseJson;
import io.kringle.leases.http.LeasePaths;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Waits for a lease, and runs a program while the lease is held. */
@Command(
    name = "run",
    description = {
      "Wait for a lease, run a command while holding it, and exit with the command's"
          + " exit code.",
      "$$KRINGLE_FENCE holds the lease's fencing token. With --pool, $$KRINGLE_RESOURCE"
          + " holds the name of the leased resource. The command inherits the standard streams"
          + " and the environment, except for $$KRINGLE_TOKEN and $$KRINGLE_PROFILE.",
      "If the lease is revoked or cannot be renewed, the command and all its processes"
          + " get SIGTERM, and SIGKILL before another client can acquire the lease. 'lease"
          + " run' then exits 125. It exits 124 if the lease does not become free in time."
    })
final class LeaseRunCommand implements Callable<Integer> {
  /** A waiting request is silent, so only a probe reveals a node that hangs. */
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(index = "0", paramLabel = "NAME", description = "The lease or pool.")
  private String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The command and its arguments, after --.")
  private List<String> command = List.of();

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description =
          "Time to live: how long the lease stays held if this process dies, 1s to 24h."
              + " Default: 10s.")
  private Duration ttl = Duration.ofSeconds(10);

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      description = "Maximum time to wait for the lease; 0s means do not wait. Default: no limit.")
  private Duration wait = KringleLeases.FOREVER;

  @Option(
      names = "--pool",
      description =
          "Treat NAME as a pool of resources (see 'kringle pool'), and lease any free one.")
  private boolean isPool;

  @Option(
      names = "--holder",
      paramLabel = "TEXT",
      description =
          "Name under which this process is listed as the lease holder. Default: pid@host.")
  private Optional<String> holder = Optional.empty();

  @Option(
      names = "--grace",
      paramLabel = "TIME",
      description = "Maximum time between SIGTERM and SIGKILL. Default: 20s.")
  private Duration grace = Duration.ofSeconds(20);

  @Override
  public Integer call() throws IOException, InterruptedException {
    Executables.require(command.get(0));
    NodeClient nodes = node.client();
    selectResponsive(nodes);
    DetachedLease granted = acquire(nodes, capped(wait));
    return new LeasedCommand(command, capped(grace)).run(nodes, granted, ttl);
  }

  /** Waits for the lease, and repeats the request if a node fails. */
  private DetachedLease acquire(NodeClient nodes, Duration limit) throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    int failures = 0;
    while (true) {
      try {
        long left = Math.max(0, end - System.nanoTime());
        Duration part = Duration.ofNanos(Math.min(left, LeaseJson.MAX_WAIT.toNanos()));
        Optional<DetachedLease> granted = attempt(nodes.pinned(), part);
        if (granted.isPresent()) {
          return granted.get();
        } else if (part.toNanos() == left) {
          throw new CommandFailure(
              Exit.LEASE_TAKEN, "the lease did not become free within " + DurationText.of(limit));
        }
        failures = 0;
      } catch (CommandFailure failure) {
        boolean hasTriedAll = ++failures >= nodes.size();
        if (failure.exit() != Exit.UNAVAILABLE || (hasTriedAll && NanoDeadlines.hasPassed(end))) {
          throw failure;
        }
        if (failures <= nodes.size()) {
          Terminal.note("kringle: retrying: " + failure.getMessage());
        }
        nodes.advance();
        Pause.of(RETRY_DELAY);
      }
    }
  }

  /** Returns empty if the lease does not become free in time. */
  private Optional<DetachedLease> attempt(NodeClient client, Duration part) {
    String self = holder.orElseGet(() -> ManagementFactory.getRuntimeMXBean().getName());
    NodeRequest acquire =
        client
            .post(isPool ? LeasePaths.POOL : LeasePaths.LEASE, name)
            .param("ttl", ttl)
            .param("holder", self)
            .param("wait", part)
            .waitLonger(part);
    NodeResponse response = acquire.exchangeWhileAlive(PROBE_INTERVAL);
    if (response.status() == 502 || response.status() == 504) {
      throw new CommandFailure(Exit.UNAVAILABLE, response.problem());
    }
    return response.status() == 409
            && "urn:kringle:timeout".equals(response.as(ProblemJson.class).type())
        ? Optional.empty()
        : Optional.of(response.requireSuccess().as(DetachedLease.class));
  }

  /** Selects the first node that responds; throws a {@link CommandFailure} if none does. */
  private static void selectResponsive(NodeClient nodes) {
    for (int left = nodes.size() - 1; ; left--) {
      try {
        nodes.pinned().get(AdminPaths.LIVENESS).exchange();
        return;
      } catch (CommandFailure unreachable) {
        if (left == 0) {
          throw unreachable;
        }
        nodes.advance();
      }
    }
  }

  /** Keeps a time within the range of {@link System#nanoTime}. */
  private static Duration capped(Duration time) {
    return time.compareTo(KringleLeases.FOREVER) > 0 ? KringleLeases.FOREVER : time;
  }
}
