package io.kringle.cli.node;

import io.kringle.cli.client.ClientOptions;
import io.kringle.http.model.RingJson;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the arcs of the ring, and groups the commands for one arc. */
@Command(
    name = "arc",
    description = "List the arcs of the ring, or recover an arc.",
    subcommands = ArcRecoverCommand.class)
final class ArcCommand implements Runnable {
  @Mixin private final ClientOptions options = new ClientOptions();

  @Override
  public void run() {
    list(options);
  }

  @Command(description = "List the arcs (key ranges) with their leader, replicas and health.")
  void list(@Mixin ClientOptions node) {
    RingJson.Ring ring = node.client().get("/v1/ring/nodes").read(RingJson.Ring.class);
    ring.arcs().forEach(arc -> node.print(arc, ArcFormatter.format(arc)));
  }
}
