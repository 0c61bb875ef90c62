package io.kringle.cli.tasks;

import io.kringle.ScheduleStatus;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.tasks.http.TaskJson;
import io.kringle.tasks.http.TaskPaths;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists and manages schedules, which add recurring tasks to a queue. */
@Command(
    name = "schedule",
    description = "Manage schedules, which add recurring tasks to a queue.",
    subcommands = SchedulePutCommand.class)
final class ScheduleCommand {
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
}
