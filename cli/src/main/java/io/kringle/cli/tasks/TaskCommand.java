package io.kringle.cli.tasks;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.RawOutput;
import io.kringle.cli.support.TerminalEscapes;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code task}: adds tasks to a queue, tells what became of them, and works on them. */
@Command(
    name = "task",
    description = "Add tasks to a queue, ask about them, and work on them.",
    mixinStandardHelpOptions = true,
    subcommands = {
      TaskAddCommand.class,
      TaskLoadCommand.class,
      TaskListCommand.class,
      TaskCommand.Show.class,
      TaskCommand.Cancel.class,
      DeadTaskCommands.Retry.class,
      DeadTaskCommands.Remove.class,
      TaskWorkCommand.class
    })
final class TaskCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "say what to do: add, load, list, show, cancel, retry, remove, or work");
  }

  /** Names one task. */
  static final class Named {
    @Parameters(index = "0", paramLabel = "Q", description = "The queue.")
    private String queue = "";

    @Parameters(index = "1", paramLabel = "ID", description = "The id of the task.")
    private String id = "";

    String path() {
      ArgumentChecks.name("queue", queue);
      ArgumentChecks.name("id", id);
      return NodeClient.tasks(queue) + "/" + NodeClient.segment(id);
    }
  }

  /** {@code task show}: its state, and why it has that. */
  @Command(
      name = "show",
      description = "Show what is known of a task; exit 3 if that is nothing.",
      mixinStandardHelpOptions = true)
  static final class Show implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();
    @Mixin private final Named named = new Named();

    @Option(names = "--body", description = "Print only the body, byte for byte.")
    private boolean isBodyOnly;

    @Override
    public Integer call() throws InterruptedException {
      JsonNode task = node.connect().getJson(named.path());
      if (isBodyOnly) {
        RawOutput.print(body(task));
        return Exit.DONE;
      }
      if (node.json()) {
        System.out.println(task);
        return Exit.DONE;
      }
      System.out.printf(
          "%s, attempt %d of %d%n",
          task.path("state").asText(),
          task.path("attempt").asInt(),
          task.path("maxAttempts").asInt());
      for (String more : new String[] {"reason", "body", "result", "base64"}) {
        if (!task.path(more).asText().isEmpty()) {
          System.out.println(more + ": " + TerminalEscapes.text(task.path(more).asText()));
        }
      }
      return Exit.DONE;
    }

    private static byte[] body(JsonNode task) {
      String state = task.path("state").asText();
      if (task.has("body")) {
        return task.path("body").asText().getBytes(StandardCharsets.UTF_8);
      } else if (task.has("base64") && !state.equals("done")) {
        return Base64.getDecoder().decode(task.path("base64").asText());
      }
      throw new CommandFailure(
          Exit.NOT_FOUND, "the task is " + state + ", so its body is no longer kept");
    }
  }

  /** {@code task cancel}: it is not run, or its worker is told. */
  @Command(
      name = "cancel",
      description = "Cancel a task that has no outcome yet; exit 3 if the queue knows none such.",
      mixinStandardHelpOptions = true)
  static final class Cancel implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();
    @Mixin private final Named named = new Named();

    @Override
    public Integer call() throws InterruptedException {
      NodeClient http = node.connect();
      NodeClient.expect(http.send(http.request(named.path()).DELETE().build()), 204);
      return Exit.DONE;
    }
  }
}
