package io.kringle.cli.tasks;

import picocli.CommandLine.Parameters;

/** The first argument of most commands for tasks, queues and schedules. */
final class QueueName {
  static final String PATH = "/v1/queues/{queue}";

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The queue.")
  String name = "";
}
