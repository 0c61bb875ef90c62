package io.kringle.cli.tasks;

import picocli.CommandLine.Parameters;

/** The queue name that most task, queue and schedule commands take as their first argument. */
final class QueueName {
  @Parameters(index = "0", paramLabel = "QUEUE", description = "The queue.")
  String name = "";
}
