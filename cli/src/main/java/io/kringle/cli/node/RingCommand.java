package io.kringle.cli.node;

import io.kringle.cli.client.ClientOptions;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.RingJson;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows all nodes and arcs of the ring. */
@Command(
    name = "ring",
    description =
        "Show all nodes with their names, tags and the key ranges that they own, and all arcs"
            + " (replicated key ranges) with the nodes that store them.")
final class RingCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Override
  public void run() {
    node.print(node.client().get(AdminPaths.NODES), RingJson.Ring.class, RingDiagram::of);
  }
}
