package io.kringle.cli.worker;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments shared by the commands that run a program for each service call or task. */
public final class WorkerOptions {
  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the service or queue.")
  String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The command and its arguments, after --.")
  List<String> command = List.of();

  @Option(
      names = "--concurrency",
      paramLabel = "N",
      description = "Maximum number of running commands. Default: the number of processors.")
  int concurrency = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--needs",
      paramLabel = "AMOUNTS",
      description = "Node resources that each command reserves, such as cpu=1,memory=64MB.")
  Optional<String> needs = Optional.empty();

  @Option(
      names = "--grace",
      paramLabel = "TIME",
      description = "Time that running commands get to finish after SIGTERM. Default: 20s.")
  Duration grace = Duration.ofSeconds(20);

  public String name() {
    return name;
  }
}
