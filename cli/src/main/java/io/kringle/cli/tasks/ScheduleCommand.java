package io.kringle.cli.tasks;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.TerminalEscapes;
import java.net.http.HttpRequest;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code schedule}: adds tasks to a queue again and again. */
@Command(
    name = "schedule",
    description = "Have tasks added to a queue again and again.",
    mixinStandardHelpOptions = true,
    subcommands = {
      SchedulePutCommand.class,
      ScheduleCommand.ListSchedules.class,
      ScheduleCommand.Pause.class,
      ScheduleCommand.Resume.class,
      ScheduleCommand.Remove.class
    })
public final class ScheduleCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "say what to do: put, list, pause, resume, or remove");
  }

  /** Names one schedule. */
  static final class Named {
    @Parameters(index = "0", paramLabel = "Q", description = "The queue.")
    private String queue = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "The name of the schedule.")
    private String name = "";

    String path() {
      ArgumentChecks.name("queue", queue);
      ArgumentChecks.name("schedule", name);
      return schedules(queue) + "/" + NodeClient.segment(name);
    }
  }

  private static String schedules(String queue) {
    return NodeClient.queue(queue) + "/schedules";
  }

  /** A schedule in a line. */
  public static String line(JsonNode schedule) {
    String next = schedule.path("next").asText();
    String reason = schedule.path("reason").asText();
    long leftOut = schedule.path("skipped").asLong();
    return "%s: %s, %s, %s so far%s%s"
        .formatted(
            TerminalEscapes.text(schedule.path("schedule").asText()),
            TerminalEscapes.text(schedule.path("times").asText()),
            schedule.path("paused").asBoolean()
                ? "paused"
                : next.isEmpty() ? "never again" : "next at " + next,
            Plural.of(schedule.path("added").asLong(), "task"),
            leftOut == 0 ? "" : ", " + Plural.of(leftOut, "time") + " left out",
            reason.isEmpty() ? "" : "; " + TerminalEscapes.text(reason));
  }

  /** {@code schedule list}. */
  @Command(
      name = "list",
      description = "Show the schedules of a queue, or of all queues.",
      mixinStandardHelpOptions = true)
  static final class ListSchedules implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();

    @Parameters(arity = "0..1", paramLabel = "Q", description = "The queue.")
    private String queue = "";

    @Override
    public Integer call() throws InterruptedException {
      String path = queue.isEmpty() ? "/v1/schedules" : schedules(queue);
      for (JsonNode schedule : node.connect().getJson(path).path("schedules")) {
        String of =
            queue.isEmpty() ? TerminalEscapes.text(schedule.path("queue").asText()) + ": " : "";
        System.out.println(node.json() ? schedule.toString() : of + line(schedule));
      }
      return Exit.DONE;
    }
  }

  /** {@code schedule pause}. */
  @Command(
      name = "pause",
      description = "Have a schedule add no tasks; exit 3 if there is none such.",
      mixinStandardHelpOptions = true)
  static final class Pause implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();
    @Mixin private final Named named = new Named();

    @Override
    public Integer call() throws InterruptedException {
      NodeClient http = node.connect();
      HttpRequest.Builder request = http.request(named.path() + "/pause");
      NodeClient.expect(http.send(request.PUT(HttpRequest.BodyPublishers.noBody()).build()), 204);
      return Exit.DONE;
    }
  }

  /** {@code schedule resume}. */
  @Command(
      name = "resume",
      description = "Have a schedule go on; exit 3 if there is none such.",
      mixinStandardHelpOptions = true)
  static final class Resume implements Callable<Integer> {
    @Mixin private final ClientOptions node = new ClientOptions();
    @Mixin private final Named named = new Named();

    @Override
    public Integer call() throws InterruptedException {
      NodeClient http = node.connect();
      NodeClient.expect(http.send(http.request(named.path() + "/pause").DELETE().build()), 204);
      return Exit.DONE;
    }
  }

  /** {@code schedule remove}. */
  @Command(
      name = "remove",
      description = "End a schedule; its tasks stay. Exit 3 if there is none such.",
      mixinStandardHelpOptions = true)
  static final class Remove implements Callable<Integer> {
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
