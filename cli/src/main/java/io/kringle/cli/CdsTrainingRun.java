package io.kringle.cli;

import io.kringle.Kringle;
import io.kringle.node.config.NodeSettings;
import io.kringle.node.process.NodeBuilder;
import java.util.Map;
import java.util.Optional;

/**
 * A node starts, is asked for a few things, and ends. {@code ./kringle} runs this once after a
 * build, so that the JVM archives the classes that nodes and commands load (JEP 350).
 */
final class CdsTrainingRun {
  private CdsTrainingRun() {}

  /**
   * Runs it.
   *
   * @param arguments the folder where the node may keep its data
   */
  public static void main(String... arguments) {
    CommandLogging.choose(false);
    StandardOutput.install();
    Map<String, Object> settings =
        Map.of("listen", "127.0.0.1:0", "http", "127.0.0.1:0", "data", arguments[0]);
    NodeSettings.Sources sources =
        new NodeSettings.Sources("the rehearsal", settings, Map.of(), Optional.empty(), Map.of());
    try (Kringle node =
        NodeBuilder.start(NodeSettings.read(sources).config(), Optional.empty())
            .toCompletableFuture()
            .join()) {
      String address = node.httpEndpoint().orElseThrow().toString();
      Main.run("put", "--node", address, "key", "value");
      Main.run("get", "--node", address, "key");
      Main.run("ring", "--node", address, "--json");
      Main.run("publish", "--node", address, "topic", "message");
    }
  }
}
