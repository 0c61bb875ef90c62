package io.kringle.cli.tasks;

import java.util.List;

/** Lists the top-level commands of task queues. */
public final class TaskCommands {
  /** The commands, in the order of the help. */
  public static final List<Class<?>> ALL =
      List.of(TaskCommand.class, QueueCommand.class, ScheduleCommand.class);

  private TaskCommands() {}
}
