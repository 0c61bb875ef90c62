package io.kringle.cli.node;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.LineWrapper;
import io.kringle.http.model.RingJson;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Recovers an arc from one replica after a majority of its replicas is permanently lost. */
@Command(
    name = "recover",
    description = {
      "Recover an arc (key range) from this node's replica after a majority of its "
          + "replicas is permanently lost.",
      "Recovery loses the writes that reached only the arc's other replicas, and those"
          + " replicas are discarded if their nodes return. Without --accept-data-loss, the"
          + " command only prints its plan and exits 2.",
      "The command exits 1 if a majority of the arc's replicas is alive, or if another surviving"
          + " replica has more recent data."
    })
final class ArcRecoverCommand implements Callable<Integer> {
  private static final int INDENT = 9;

  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(
      paramLabel = "ARC",
      description = "The hexadecimal number of the arc (key range), as shown by 'arc list'.")
  private String arc = "";

  @Option(names = "--accept-data-loss", description = "Perform the recovery.")
  private boolean acceptDataLoss;

  @Option(
      names = "--accept-incomplete",
      description = "Recover the arc even if this node's replica has not received all records yet.")
  private boolean acceptIncomplete;

  @Override
  public Integer call() {
    ArgumentChecks.matches("[0-9A-Fa-f]{1,16}", "ARC", "a hexadecimal number from 'arc list'", arc);
    RingJson.Recovery recovery =
        node.singleClient()
            .post("/v1/arcs/{arc}/recover", arc)
            .json(new RingJson.RecoveryRequest(acceptDataLoss, acceptIncomplete))
            .read(RingJson.Recovery.class);
    node.print(recovery, format(recovery));
    if (recovery.recovered()) {
      return Exit.DONE;
    }
    return recovery.obstacles().isEmpty() ? Exit.USAGE : Exit.FAILED;
  }

  static String format(RingJson.Recovery recovery) {
    List<String> range = List.of(recovery.number(), recovery.from(), "to " + recovery.to());
    StringBuilder text = new StringBuilder(LineWrapper.lines("arc      ", INDENT, "  ", range));
    text.append("records  about " + recovery.records() + "\n");
    text.append(
        "last     entry " + recovery.lastIndex() + " of term " + recovery.lastTerm() + "\n");
    String label = "members  ";
    for (RingJson.MemberState member : recovery.members()) {
      List<String> fields = List.of(member.id(), member.endpoint(), member.state());
      text.append(LineWrapper.lines(label, INDENT + 2, "  ", fields));
      label = " ".repeat(INDENT);
    }
    return text.append(verdict(recovery)).toString().stripTrailing();
  }

  private static String verdict(RingJson.Recovery recovery) {
    if (recovery.recovered()) {
      return "recovered: this replica is now the only member; new members will be added";
    }
    if (!recovery.obstacles().isEmpty()) {
      return recovery.obstacles().stream()
          .map(obstacle -> LineWrapper.words("  ", 4, obstacle))
          .collect(Collectors.joining("", "Recovery would be rejected:\n", ""));
    }
    String incomplete =
        recovery.caughtUp()
            ? ""
            : " This replica is incomplete: --accept-incomplete recovers the records that it has.";
    return LineWrapper.words(
        "",
        0,
        "This replica would become the only member. Writes committed after its last entry would be"
            + " lost, and the other members would discard their replicas if they return."
            + incomplete
            + " Pass --accept-data-loss to proceed.");
  }
}
