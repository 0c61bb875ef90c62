package io.kringle.cli.tasks;

import io.kringle.KringleQueue;
import io.kringle.ScheduleStatus;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.support.Payloads;
import io.kringle.tasks.http.TaskPaths;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates or replaces a schedule. */
@Command(
    name = "put",
    description = "Create or replace a schedule. Give one of --cron, --every and --once.")
final class SchedulePutCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final ScheduleCommand.ScheduleName schedule = new ScheduleCommand.ScheduleName();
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

  @Option(names = "--every", paramLabel = "TIME", description = "Run at this interval, such as 5m.")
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
