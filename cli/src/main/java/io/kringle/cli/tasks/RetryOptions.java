package io.kringle.cli.tasks;

import io.kringle.cli.client.NodeRequest;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The command-line options that make up the retry policy of a task or a queue. */
final class RetryOptions {

  @Option(
      names = "--retry-delay",
      paramLabel = "TIME",
      description = "Retry policy: the delay after the first failed attempt. Default: 1s.")
  private Optional<String> delay = Optional.empty();

  @Option(
      names = "--retry-factor",
      paramLabel = "X",
      description = "Retry policy: the factor by which the delay grows. Default: 2.")
  private Optional<String> factor = Optional.empty();

  @Option(
      names = "--retry-max-delay",
      paramLabel = "TIME",
      description = "Retry policy: the maximum delay. Default: 10m.")
  private Optional<String> maxDelay = Optional.empty();

  @Option(
      names = "--retry-jitter",
      paramLabel = "X",
      description =
          "Retry policy: shorten each delay at random by up to this fraction, 0 to 1."
              + " Default: 0.5.")
  private Optional<String> jitter = Optional.empty();

  boolean isEmpty() {
    return Stream.of(delay, factor, maxDelay, jitter).allMatch(Optional::isEmpty);
  }

  NodeRequest addTo(NodeRequest request) {
    return request
        .param("retry-delay", delay)
        .param("retry-factor", factor)
        .param("retry-max-delay", maxDelay)
        .param("retry-jitter", jitter);
  }
}
