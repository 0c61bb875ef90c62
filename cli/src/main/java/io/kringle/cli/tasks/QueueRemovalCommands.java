package io.kringle.cli.tasks;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Exit;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code queue purge} and {@code queue delete}. */
final class QueueRemovalCommands {
  private QueueRemovalCommands() {}

  /** {@code queue purge}. */
  @Command(
      name = "purge",
      description =
          "Remove all waiting tasks of a queue. Running tasks continue; dead tasks, schedules and"
              + " limits stay.",
      mixinStandardHelpOptions = true)
  static final class Purge implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Parameters(paramLabel = "Q", description = "The queue.")
    private String queue = "";

    @Override
    public Integer call() throws InterruptedException {
      ArgumentChecks.name("queue", queue);
      return BulkRequest.count(node, "POST", NodeClient.queue(queue) + "/purge", "removed");
    }
  }

  /** {@code queue delete}. */
  @Command(
      name = "delete",
      description =
          "Delete a queue with its tasks, outcomes, schedules and limits, and terminate its running"
              + " tasks; exit 3 if there is no such queue.",
      mixinStandardHelpOptions = true)
  static final class Delete implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Parameters(paramLabel = "Q", description = "The queue.")
    private String queue = "";

    @Override
    public Integer call() throws InterruptedException {
      ArgumentChecks.name("queue", queue);
      NodeClient.expect(BulkRequest.send(node, "DELETE", NodeClient.queue(queue)), 204);
      return Exit.DONE;
    }
  }
}
