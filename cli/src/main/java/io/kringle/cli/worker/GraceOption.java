package io.kringle.cli.worker;

import io.kringle.cli.support.DurationConverter;
import java.time.Duration;
import picocli.CommandLine.Option;

/** How long commands may go on when the process that runs them is asked to end. */
public final class GraceOption {
  @Option(
      names = "--grace",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "After a SIGTERM, commands that run have so long to finish. Default: 20s.")
  private Duration time = Duration.ofSeconds(20);

  public Duration time() {
    return time;
  }
}
