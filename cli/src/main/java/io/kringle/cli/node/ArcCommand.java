package io.kringle.cli.node;

import io.kringle.IdRange;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.RingJson;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists the ring's key ranges (arcs) with their replicas, and groups the commands for one. */
@Command(
    name = "arc",
    description = "List the arcs of the ring, or recover an arc.",
    subcommands = ArcRecoverCommand.class)
public final class ArcCommand implements Runnable {
  @Mixin private final ClientOptions options = new ClientOptions();

  @Override
  public void run() {
    list(options);
  }

  @Command(
      description =
          "List the arcs (key ranges) with their leader, replicas and health, and the gaps between"
              + " them.")
  void list(@Mixin ClientOptions node) {
    RingJson.Ring ring = RingPages.read(node.client());
    ring.arcs().forEach(arc -> node.print(arc, ArcFormatter.format(arc)));
    for (IdRange gap : ring.gaps()) {
      node.print(new Gap(gap.from(), gap.to(), "gap"), ArcFormatter.format(gap, ring.partial()));
    }
  }

  /** A range without replicas, as a line of JSON among those of the arcs. */
  record Gap(String from, String to, String health) {}

  @Command(
      description = {
        "Delete a replica that this node has set aside, because its range has continued without its"
            + " data.",
        "It may be the only copy: save it first with 'kringle backup FILE --set-aside NUMBER'."
      })
  void discard(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "NUMBER", description = "The number that 'kringle status' shows.")
          String number) {
    ArgumentChecks.matches(
        "[0-9A-Fa-f]{1,16}", "NUMBER", "a hexadecimal number from 'status'", number);
    node.singleClient().delete(AdminPaths.SET_ASIDE, number).send();
    node.print(Map.of("discarded", number), "discarded");
  }

  @Command(
      name = "dismiss-loss",
      description = {
        "Stop reporting that past recoveries may have lost writes.",
        "It applies to the whole ring. 'kringle status' reports a later recovery again."
      })
  void dismissLoss(@Mixin ClientOptions node) {
    node.client().post(AdminPaths.DISMISS_LOSS).timeout(Duration.ofMinutes(1)).send();
    node.print(Map.of("dismissed", true), "dismissed");
  }
}
