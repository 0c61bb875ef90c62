package io.kringle.cli.tasks;

import io.kringle.KringleQueue;
import io.kringle.QueueStatus;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.tasks.http.TaskJson;
import io.kringle.tasks.http.TaskPaths;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists and manages task queues. */
@Command(
    name = "queue",
    description = "List and manage task queues.",
    subcommands = QueueCommand.Limit.class)
public final class QueueCommand {
  @Command(description = "List the queues, with the reason why their tasks are waiting.")
  void list(@Mixin ClientOptions node) {
    TaskJson.QueueList list = node.client().get(TaskPaths.QUEUES).read(TaskJson.QueueList.class);
    list.queues().forEach(queue -> node.print(queue, format(queue)));
  }

  private static String format(QueueStatus queue) {
    return "%s: %d waiting, %d running, %d dead, %s%s%s"
        .formatted(
            TerminalEscapes.text(queue.name()),
            queue.waiting(),
            queue.running(),
            queue.dead(),
            Plural.of(queue.nodes(), "node"),
            queue.partitions() > 1 ? ", " + queue.partitions() + " partitions" : "",
            queue.reason().isEmpty() ? "" : "; " + queue.reason());
  }

  @Command(
      description = {
        "Create a queue with several partitions, for more throughput.",
        "Each partition of a queue has its own task order, fairness between tenants, and"
            + " limits. A queue that is created implicitly, by its first use, has one partition."
      })
  void create(
      @Mixin ClientOptions node,
      @Mixin QueueName queue,
      @Option(
              names = "--partitions",
              paramLabel = "N",
              description =
                  "Number of partitions, 1 to " + KringleQueue.MAX_PARTITIONS + ". Default: 1.")
          Optional<Integer> partitions) {
    node.client().put(TaskPaths.QUEUE, queue.name).param("partitions", partitions).send();
  }

  @Command(
      name = "retry-policy",
      description = {
        "Set the delays between the attempts of a queue's tasks.",
        "The new retry policy replaces the queue's previous one. A retry policy set on a"
            + " task takes precedence."
      })
  void retryPolicy(
      @Mixin ClientOptions node,
      @Mixin QueueName queue,
      @Mixin RetryOptions policy,
      @Option(names = "--none", description = "Remove the policy.") boolean isNone) {
    if (isNone != policy.isEmpty()) {
      throw CommandFailure.usage("give either --none, or at least one of the --retry options");
    }
    String path = TaskPaths.RETRY_POLICY;
    NodeClient client = node.client();
    (isNone ? client.delete(path, queue.name) : policy.addTo(client.put(path, queue.name))).send();
  }

  @Command(description = "Pause a queue. Running tasks continue, but no new task starts.")
  void pause(@Mixin ClientOptions node, @Mixin QueueName queue) {
    node.client().put(TaskPaths.PAUSE, queue.name).send();
  }

  @Command(description = "Resume a paused queue.")
  void resume(@Mixin ClientOptions node, @Mixin QueueName queue) {
    node.client().delete(TaskPaths.PAUSE, queue.name).send();
  }

  @Command(
      description =
          "Remove all waiting tasks of a queue. Running tasks continue. Dead tasks (those with no"
              + " attempts left), schedules and limits remain.")
  void purge(@Mixin ClientOptions node, @Mixin QueueName queue) {
    TaskCommand.printRemoved(node, node.client().post(TaskPaths.PURGE, queue.name));
  }

  @Command(
      description =
          "Delete a queue with its tasks, outcomes, schedules and limits, and terminate its running"
              + " tasks; exit 3 if it does not exist.")
  void delete(@Mixin ClientOptions node, @Mixin QueueName queue) {
    node.client().delete(TaskPaths.QUEUE, queue.name).noTimeout().send();
  }

  @Command(
      name = "limit",
      description = {
        "Limit the concurrency and the start rate of a queue across all workers.",
        "The new limits replace all earlier ones: --rate alone removes a --running limit. With"
            + " several partitions, the limits apply to each partition."
      })
  static final class Limit implements Runnable {
    @Mixin private final ClientOptions node = new ClientOptions();
    @Mixin private final QueueName queue = new QueueName();

    @Option(names = "--running", paramLabel = "N", description = "Maximum number of running tasks.")
    private Optional<Integer> running = Optional.empty();

    @Option(
        names = "--rate",
        paramLabel = "N/TIME",
        description = "Maximum rate at which tasks start, such as 100/1s.")
    private Optional<String> rate = Optional.empty();

    @Option(names = "--none", description = "Remove all limits.")
    private boolean isNone;

    @Override
    public void run() {
      if (isNone == (running.isPresent() || rate.isPresent())) {
        throw CommandFailure.usage("give either --none, or at least one of --running and --rate");
      }
      NodeRequest request = node.client().put(TaskPaths.LIMITS, queue.name);
      request.param("running", running).param("rate", rate).send();
    }
  }
}
