package io.kringle.cli.tasks;

import io.kringle.KringleQueue;
import io.kringle.ScheduleStatus;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.support.Payloads;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.tasks.http.TaskJson;
import io.kringle.tasks.http.TaskPaths;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists and manages schedules, which add recurring tasks to a queue. */
@Command(
    name = "schedule",
    description = "Manage schedules, which add recurring tasks to a queue.",
    subcommands = ScheduleCommand.Put.class)
public final class ScheduleCommand {
  static final class ScheduleName {
    @Parameters(index = "0", paramLabel = "QUEUE", description = "The queue.")
    String queue = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "The name of the schedule.")
    String name = "";
  }

  static String format(ScheduleStatus schedule) {
    String next = schedule.next().map(time -> "next at " + time).orElse("no further runs");
    return "%s: %s, %s, %s so far%s%s"
        .formatted(
            TerminalEscapes.text(schedule.name()),
            TerminalEscapes.text(schedule.times()),
            schedule.isPaused() ? "paused" : next,
            Plural.of(schedule.added(), "task"),
            schedule.skipped() == 0 ? "" : ", " + Plural.of(schedule.skipped(), "run") + " skipped",
            schedule.reason().isEmpty() ? "" : "; " + TerminalEscapes.text(schedule.reason()));
  }

  @Command(description = "List the schedules of one queue or of all queues.")
  void list(
      @Mixin ClientOptions node,
      @Parameters(arity = "0..1", paramLabel = "QUEUE", description = "The queue.")
          Optional<String> queue) {
    NodeClient client = node.client();
    NodeRequest request =
        queue.isEmpty()
            ? client.get(TaskPaths.ALL_SCHEDULES)
            : client.get(TaskPaths.SCHEDULES, queue.get());
    for (TaskJson.QueueSchedule schedule : request.read(TaskJson.ScheduleList.class).schedules()) {
      String prefix = queue.isEmpty() ? TerminalEscapes.text(schedule.queue()) + ": " : "";
      node.print(schedule, prefix + format(schedule.status()));
    }
  }

  @Command(description = "Pause a schedule; exit 3 if it does not exist.")
  void pause(@Mixin ClientOptions node, @Mixin ScheduleName schedule) {
    node.client().put(TaskPaths.SCHEDULE_PAUSE, schedule.queue, schedule.name).send();
  }

  @Command(description = "Resume a paused schedule; exit 3 if it does not exist.")
  void resume(@Mixin ClientOptions node, @Mixin ScheduleName schedule) {
    node.client().delete(TaskPaths.SCHEDULE_PAUSE, schedule.queue, schedule.name).send();
  }

  @Command(description = "Remove a schedule but keep its tasks; exit 3 if it does not exist.")
  void remove(@Mixin ClientOptions node, @Mixin ScheduleName schedule) {
    node.client().delete(TaskPaths.SCHEDULE, schedule.queue, schedule.name).send();
  }

  @Command(
      name = "put",
      description = "Create or replace a schedule. Give one of --cron, --every and --once.")
  static final class Put implements Runnable {
    @Mixin private final ClientOptions node = new ClientOptions();
    @Mixin private final ScheduleName schedule = new ScheduleName();
    @Mixin private final TaskOptionsMixin options = new TaskOptionsMixin();

    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "BODY",
        description = "The body of each task. Default: standard input.")
    private Optional<String> body = Optional.empty();

    @Option(
        names = "--cron",
        paramLabel = "EXPR",
        description = "A crontab(5) expression, such as '0 3 * * mon-fri' or @daily.")
    private Optional<String> cron = Optional.empty();

    @Option(
        names = "--zone",
        paramLabel = "ZONE",
        description = "Time zone of --cron, such as Europe/Berlin. Default: UTC.")
    private Optional<String> zone = Optional.empty();

    @Option(
        names = "--every",
        paramLabel = "TIME",
        description = "Run at this interval, such as 5m.")
    private Optional<String> every = Optional.empty();

    @Option(
        names = "--once",
        paramLabel = "TIMESTAMP",
        description = "Run once, at an ISO-8601 timestamp such as 2030-12-24T18:00:00+01:00.")
    private Optional<String> once = Optional.empty();

    @Option(
        names = "--missed",
        paramLabel = "N",
        description =
            "Maximum number of missed runs to catch up on, for example after an outage: 0 to"
                + " 100. Default: 1.")
    private Optional<Integer> missed = Optional.empty();

    @Option(
        names = "--overlaps",
        description =
            "Add the schedule's next task even if its previous task is still waiting or running.")
    private boolean overlaps;

    @Override
    public void run() {
      NodeRequest request =
          node.client()
              .put(TaskPaths.SCHEDULE, schedule.queue, schedule.name)
              .param("cron", cron)
              .param("zone", zone)
              .param("every", every)
              .param("once", once)
              .param("missed", missed)
              .flag("overlaps", overlaps)
              .body(Payloads.read(body, "task", KringleQueue.MAX_TASK_BYTES));
      node.print(options.addTo(request), ScheduleStatus.class, ScheduleCommand::format);
    }
  }
}
