package io.kringle.cli.sim;

import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The seed and latency options of the commands that simulate one large ring. */
final class NetworkOptions {
  private static final String EUCLID = "euclid";

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "The seed of every random choice. Default: ${DEFAULT-VALUE}.")
  long seed = 1;

  @Option(
      names = "--latencies",
      paramLabel = "FILE|euclid",
      description =
          "The network latencies: a file with a square matrix of round-trip times in milliseconds,"
              + " separated by white space; or 'euclid', which places nodes at random in a plane,"
              + " 70 ms apart on average. Default: ${DEFAULT-VALUE}.")
  private String latencies = EUCLID;

  Optional<Path> latencies() {
    return latencies.equals(EUCLID) ? Optional.empty() : Optional.of(Path.of(latencies));
  }
}
