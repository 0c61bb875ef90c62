package io.kringle.cli.tasks;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import java.net.http.HttpRequest;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code task retry} and {@code task remove}, for one dead task or all of a queue. */
final class DeadTaskCommands {
  private DeadTaskCommands() {}

  /** Selects one dead task, or all. */
  static final class Selection {
    @Parameters(index = "0", paramLabel = "Q", description = "The queue.")
    private String queue = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "ID", description = "The id of the task.")
    private Optional<String> id = Optional.empty();

    @Option(names = "--all", description = "All dead tasks of the queue, instead of an ID.")
    private boolean isAll;

    String queuePath() {
      ArgumentChecks.name("queue", queue);
      if (isAll == id.isPresent()) {
        throw CommandFailure.usage("give either the ID of a dead task or --all");
      }
      return NodeClient.queue(queue);
    }

    String idSegment() {
      ArgumentChecks.name("id", id.orElseThrow());
      return NodeClient.segment(id.orElseThrow());
    }
  }

  /** {@code task retry}. */
  @Command(
      name = "retry",
      description = "Retry a dead task, or all of them; exit 3 if there is no task with that ID.",
      mixinStandardHelpOptions = true)
  static final class Retry implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();
    @Mixin private final Selection tasks = new Selection();

    @Override
    public Integer call() throws InterruptedException {
      String queue = tasks.queuePath();
      if (tasks.isAll) {
        return BulkRequest.count(node, "POST", queue + "/dead:retry", "retried");
      }
      NodeClient http = node.connect();
      HttpRequest.Builder request = http.request(queue + "/tasks/" + tasks.idSegment() + "/retry");
      NodeClient.expect(http.send(request.POST(HttpRequest.BodyPublishers.noBody()).build()), 204);
      return Exit.DONE;
    }
  }

  /** {@code task remove}. */
  @Command(
      name = "remove",
      description = "Remove a dead task, or all of them; exit 3 if no dead task has that ID.",
      mixinStandardHelpOptions = true)
  static final class Remove implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();
    @Mixin private final Selection tasks = new Selection();

    @Override
    public Integer call() throws InterruptedException {
      String dead = tasks.queuePath() + "/dead";
      if (tasks.isAll) {
        return BulkRequest.count(node, "DELETE", dead, "removed");
      }
      NodeClient http = node.connect();
      NodeClient.expect(
          http.send(http.request(dead + "/" + tasks.idSegment()).DELETE().build()), 204);
      return Exit.DONE;
    }
  }
}
