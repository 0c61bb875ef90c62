package io.kringle.cli.tasks;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.KringleQueue;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Query;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.TerminalEscapes;
import java.net.http.HttpRequest;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code queue}: what waits in the queues of the ring, and why. */
@Command(
    name = "queue",
    description = "Show what waits in the queues of the ring, and manage them.",
    mixinStandardHelpOptions = true,
    subcommands = {
      QueueCommand.ListQueues.class,
      QueueCommand.Create.class,
      QueueCommand.Pause.class,
      QueueCommand.Resume.class,
      QueueCommand.Limit.class,
      QueueRemovalCommands.Purge.class,
      QueueRemovalCommands.Delete.class
    })
final class QueueCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "say what to do: list, create, pause, resume, limit, purge, or delete");
  }

  /** {@code queue list}. */
  @Command(
      name = "list",
      description = "Show each queue that has had tasks, and why they wait.",
      mixinStandardHelpOptions = true)
  static final class ListQueues implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Override
    public Integer call() throws InterruptedException {
      for (JsonNode queue : node.connect().getJson("/v1/queues").path("queues")) {
        System.out.println(node.json() ? queue.toString() : line(queue));
      }
      return Exit.DONE;
    }

    private static String line(JsonNode queue) {
      String reason = queue.path("reason").asText();
      int partitions = queue.path("partitions").asInt();
      return "%s: %d waiting, %d running, %d dead, %s%s%s"
          .formatted(
              TerminalEscapes.text(queue.path("queue").asText()),
              queue.path("waiting").asLong(),
              queue.path("running").asLong(),
              queue.path("dead").asLong(),
              Plural.of(queue.path("nodes").asLong(), "node"),
              partitions > 1 ? ", " + partitions + " partitions" : "",
              reason.isEmpty() ? "" : "; " + reason);
    }
  }

  /** {@code queue create}. */
  @Command(
      name = "create",
      description =
          "Create a queue with several partitions, for more throughput. Order, fairness and limits"
              + " then hold per partition. A queue that is simply used has one partition.",
      mixinStandardHelpOptions = true)
  static final class Create implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Parameters(paramLabel = "Q", description = "The queue.")
    private String queue = "";

    @Option(
        names = "--partitions",
        paramLabel = "N",
        description =
            "The number of partitions, from 1 to " + KringleQueue.MAX_PARTITIONS + ". Default: 1.")
    private Optional<Integer> partitions = Optional.empty();

    @Override
    public Integer call() throws InterruptedException {
      ArgumentChecks.name("queue", queue);
      NodeClient http = node.connect();
      Query query = new Query();
      query.add("partitions", partitions);
      HttpRequest.Builder request = http.request(NodeClient.queue(queue) + query);
      NodeClient.expect(http.send(request.PUT(HttpRequest.BodyPublishers.noBody()).build()), 204);
      return Exit.DONE;
    }
  }

  /** {@code queue pause}. */
  @Command(
      name = "pause",
      description = "Have no task of a queue begin; those that have begun go on.",
      mixinStandardHelpOptions = true)
  static final class Pause implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Parameters(paramLabel = "Q", description = "The queue.")
    private String queue = "";

    @Override
    public Integer call() throws InterruptedException {
      NodeClient http = node.connect();
      HttpRequest.Builder request = http.request(path(queue));
      NodeClient.expect(http.send(request.PUT(HttpRequest.BodyPublishers.noBody()).build()), 204);
      return Exit.DONE;
    }
  }

  /** {@code queue resume}. */
  @Command(
      name = "resume",
      description = "Have the tasks of a queue begin again.",
      mixinStandardHelpOptions = true)
  static final class Resume implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Parameters(paramLabel = "Q", description = "The queue.")
    private String queue = "";

    @Override
    public Integer call() throws InterruptedException {
      NodeClient http = node.connect();
      NodeClient.expect(http.send(http.request(path(queue)).DELETE().build()), 204);
      return Exit.DONE;
    }
  }

  /** {@code queue limit}. */
  @Command(
      name = "limit",
      description =
          "Limit the number of running tasks and the rate at which tasks start, over all workers."
              + " The new limits replace all earlier ones: --rate alone removes a --running limit."
              + " With several partitions, the limits apply to each partition.",
      mixinStandardHelpOptions = true)
  static final class Limit implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Parameters(paramLabel = "Q", description = "The queue.")
    private String queue = "";

    @ArgGroup(multiplicity = "1")
    private Wish wish = new Wish();

    /** Limits, or none. */
    static final class Wish {
      @ArgGroup(exclusive = false)
      private Limits limits = new Limits();

      @Option(names = "--none", description = "Any number may run and begin.")
      private boolean isNone;
    }

    /** What there can be. */
    static final class Limits {
      @Option(names = "--running", paramLabel = "N", description = "So many run at a time.")
      private Optional<Integer> running = Optional.empty();

      @Option(
          names = "--rate",
          paramLabel = "N/TIME",
          description = "So many begin in this time, such as 100/1s.")
      private Optional<String> rate = Optional.empty();
    }

    @Override
    public Integer call() throws InterruptedException {
      ArgumentChecks.name("queue", queue);
      NodeClient http = node.connect();
      Query query = new Query();
      if (!wish.isNone) {
        query.add("running", wish.limits.running);
        query.add("rate", wish.limits.rate);
      }
      HttpRequest.Builder request = http.request(NodeClient.queue(queue) + "/limits" + query);
      NodeClient.expect(http.send(request.PUT(HttpRequest.BodyPublishers.noBody()).build()), 204);
      return Exit.DONE;
    }
  }

  private static String path(String queue) {
    ArgumentChecks.name("queue", queue);
    return NodeClient.queue(queue) + "/pause";
  }
}
