package io.kringle.cli.tasks;

import io.kringle.cli.client.Query;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that say how tasks are to be run. */
final class TaskOptionsMixin {
  @Option(names = "--in", paramLabel = "TIME", description = "It begins after this time.")
  private Optional<String> delay = Optional.empty();

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description = "It begins at this time of day, such as 2026-12-24T18:00:00+01:00.")
  private Optional<String> at = Optional.empty();

  @Option(
      names = "--tenant",
      paramLabel = "NAME",
      description = "On whose behalf it is: tenants take turns.")
  private Optional<String> tenant = Optional.empty();

  @Option(
      names = "--lane",
      paramLabel = "NAME",
      description = "It begins when the tasks that this lane has already have their outcomes.")
  private Optional<String> lane = Optional.empty();

  @Option(names = "--priority", paramLabel = "N", description = "0 (first) to 3. Default: 1.")
  private Optional<Integer> priority = Optional.empty();

  @Option(
      names = "--max-attempts",
      paramLabel = "N",
      description = "After so many that failed the task is dead. Default: 10.")
  private Optional<Integer> attempts = Optional.empty();

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "How long an attempt may take. Default: 5m.")
  private Optional<String> timeout = Optional.empty();

  @Option(
      names = "--expire-after",
      paramLabel = "TIME",
      description = "If it has not begun so long after it was due, it is dropped.")
  private Optional<String> expireAfter = Optional.empty();

  void addTo(Query query) {
    query.add("in", delay);
    query.add("at", at);
    query.add("tenant", tenant);
    query.add("lane", lane);
    query.add("priority", priority);
    query.add("max-attempts", attempts);
    query.add("timeout", timeout);
    query.add("expire-after", expireAfter);
  }
}
