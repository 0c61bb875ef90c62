package io.kringle.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.support.Exit;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code ring}: all nodes with their arcs. */
@Command(
    name = "ring",
    description = "Show every node of the ring with what it owns, and every arc with its group.",
    mixinStandardHelpOptions = true)
final class RingCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Override
  public Integer call() throws InterruptedException {
    JsonNode nodes = node.connect().getJson("/v1/ring/nodes");
    System.out.println(node.json() ? nodes.toString() : RingDiagram.of(nodes));
    return Exit.DONE;
  }
}
