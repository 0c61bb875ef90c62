package io.kringle.cli.topics;

import io.kringle.PublishResult;
import io.kringle.cli.client.ClientOptions;
import io.kringle.grpc.http.FloodPaths;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends a message to every peer of the flooding mesh. */
@Command(name = "flood", description = "Send a message to every peer of the gRPC mesh.")
final class FloodCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(paramLabel = "MESSAGE", description = "The message, at most 64 KiB.")
  private String message = "";

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description = "How long peers accept the message, from 1s to 1d. Default: 30s.")
  private Optional<Duration> timeToLive = Optional.empty();

  @Override
  public void run() {
    node.print(
        node.client().post(FloodPaths.FLOOD).param("ttl", timeToLive).body(message),
        PublishResult.class,
        result -> "sequence " + result.sequence() + " in the topic flood");
  }
}
