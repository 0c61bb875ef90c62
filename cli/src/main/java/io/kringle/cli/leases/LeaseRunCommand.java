package io.kringle.cli.leases;

import io.kringle.DetachedLease;
import io.kringle.KringleLeases;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.worker.Executables;
import io.kringle.http.model.AdminPaths;
import io.kringle.leases.http.LeasePaths;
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
    String self = holder.orElseGet(() -> ManagementFactory.getRuntimeMXBean().getName());
    String path = isPool ? LeasePaths.POOL : LeasePaths.LEASE;
    DetachedLease granted =
        new LeaseWaiter(
                nodes, client -> client.post(path, name).param("ttl", ttl).param("holder", self))
            .acquire(capped(wait));
    return new LeasedCommand(command, capped(grace)).run(nodes, granted, ttl);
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
