package io.kringle.cli.node;

import io.kringle.ArcRecovery;
import io.kringle.GapRecovery;
import io.kringle.IdRange;
import io.kringle.NodeInfo;
import io.kringle.RingMember;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.security.RevokedTokens;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.LineWrapper;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.RingJson;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Recovers a key range from one replica after a majority of its replicas is lost for good. */
@Command(
    name = "recover",
    description = {
      "Recover an arc (key range) from this node's replica after a majority of its "
          + "replicas is permanently lost.",
      "Recovery loses the writes that reached only the arc's other replicas. If their nodes"
          + " return, they set that data aside. Without --accept-data-loss, the"
          + " command only prints its plan and exits 2.",
      "The command exits 1 if a majority of the arc's replicas is alive, or if another surviving"
          + " replica has more recent data.",
      "A gap, which has no replica left, is named as FROM..TO and is declared empty. That is"
          + " refused while a reachable node has a replica of any part of it."
    })
final class ArcRecoverCommand implements Callable<Integer> {
  private static final int INDENT = 9;

  /** What a gap takes with it although it belongs to data elsewhere. */
  private static final String SIDE_EFFECTS =
      "The range may also have held the positions of consumers of other topics, which then start as"
          + " new ones; the list of all blobs, whose files the nodes then keep for only seven days;"
          + " and leases whose holders outlast leases.recovery-delay. See 'Lost range' in the"
          + " operations guide.";

  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(
      paramLabel = "ARC",
      arity = "0..1",
      description =
          "The hexadecimal number of the arc (key range), or a gap as FROM..TO, as shown by 'arc"
              + " list'.")
  private String arc = "";

  @Option(
      names = "--all",
      description =
          "Instead of ARC, recover every unavailable arc, each from its best replica on any node.")
  private boolean all;

  @Option(names = "--accept-data-loss", description = "Perform the recovery.")
  private boolean acceptDataLoss;

  @Option(
      names = "--accept-incomplete",
      description = "Recover an arc even if its best replica lacks records, or has corrupt ones.")
  private boolean acceptIncomplete;

  @Override
  public Integer call() {
    if (all != arc.isEmpty()) {
      throw CommandFailure.usage("name either an ARC from 'arc list' or --all");
    }
    if (all) {
      return recoverAll();
    }
    if (arc.contains("..")) {
      return recoverGap();
    }
    ArgumentChecks.matches("[0-9A-Fa-f]{1,16}", "ARC", "a hexadecimal number from 'arc list'", arc);
    ArcRecovery recovery =
        node.singleClient()
            .post(AdminPaths.ARC_RECOVERY, arc)
            .json(new RingJson.RecoveryRequest(acceptDataLoss, acceptIncomplete))
            .read(ArcRecovery.class);
    node.print(recovery, format(recovery));
    if (recovery.recovered()) {
      RevokedTokens.warn();
    }
    return exitCode(recovery.recovered(), recovery.obstacles());
  }

  private int recoverAll() {
    List<ArcRecovery> arcs =
        node.client()
            .post(AdminPaths.RING_RECOVERY)
            .json(new RingJson.RecoveryRequest(acceptDataLoss, acceptIncomplete))
            .noTimeout()
            .read(RingJson.Recoveries.class)
            .arcs();
    String text = arcs.stream().map(ArcRecoverCommand::format).collect(Collectors.joining("\n\n"));
    node.print(
        new RingJson.Recoveries(arcs),
        arcs.isEmpty() ? "no responding node has a replica of an unavailable arc" : text);
    if (arcs.stream().anyMatch(ArcRecovery::recovered)) {
      RevokedTokens.warn();
    }
    return exitCode(
        arcs.stream().allMatch(ArcRecovery::recovered),
        arcs.stream().flatMap(each -> each.obstacles().stream()).toList());
  }

  private static int exitCode(boolean isRecovered, List<String> obstacles) {
    if (isRecovered) {
      return Exit.DONE;
    }
    return obstacles.isEmpty() ? Exit.USAGE : Exit.FAILED;
  }

  private int recoverGap() {
    ArgumentChecks.matches(
        "[0-9a-f]{8,40}\\.\\.[0-9a-f]{8,40}", "ARC", "a gap FROM..TO from 'arc list'", arc);
    int dots = arc.indexOf("..");
    String from = arc.substring(0, dots);
    String to = arc.substring(dots + 2);
    NodeClient client = node.singleClient();
    // The node explains why a range that matches no gap is refused.
    IdRange range =
        RingPages.read(client).gaps().stream()
            .filter(each -> each.from().startsWith(from) && each.to().startsWith(to))
            .findFirst()
            .orElse(new IdRange(padded(from), padded(to)));
    GapRecovery gap =
        client
            .post(AdminPaths.GAP_RECOVERY)
            .json(new RingJson.GapRequest(range.from(), range.to(), acceptDataLoss))
            .timeout(Duration.ofMinutes(1))
            .read(GapRecovery.class);
    node.print(gap, format(gap));
    if (gap.recovered()) {
      RevokedTokens.warn();
    }
    return exitCode(gap.recovered(), gap.obstacles());
  }

  private static String padded(String prefix) {
    return prefix + "0".repeat(2 * Id.BYTES - prefix.length());
  }

  private static String format(GapRecovery gap) {
    List<String> range = List.of(gap.range().from(), "to " + gap.range().to());
    StringBuilder text = new StringBuilder(LineWrapper.lines("gap      ", INDENT, "  ", range));
    for (RingMember member : gap.absent()) {
      List<String> fields =
          List.of(member.name(), member.endpoint(), HttpJson.name(member.state()));
      text.append(LineWrapper.lines("absent   ", INDENT + 2, "  ", fields));
    }
    if (gap.recovered()) {
      text.append("recovered: the range is empty and usable. To bring its records back:\n")
          .append("  kringle restore FILE --merge-range ")
          .append(gap.range().from() + ".." + gap.range().to() + "\n")
          .append(LineWrapper.words("", 0, SIDE_EFFECTS));
    } else if (gap.obstacles().isEmpty()) {
      text.append(
          LineWrapper.words(
              "",
              0,
              "The range would be declared empty: its records, topics, tasks, sagas and leases"
                  + " would be gone. If a node with a replica can be started, start it instead; one"
                  + " that returns later only sets its data aside. "
                  + SIDE_EFFECTS
                  + " Pass --accept-data-loss to proceed."));
    } else {
      text.append(rejection(gap.obstacles()));
    }
    return text.toString().stripTrailing();
  }

  private static String rejection(List<String> obstacles) {
    return obstacles.stream()
        .map(obstacle -> LineWrapper.words("  ", 4, obstacle))
        .collect(Collectors.joining("", "Recovery would be rejected:\n", ""));
  }

  static String format(ArcRecovery recovery) {
    NodeInfo.Replica replica = recovery.arc();
    List<String> range = List.of(replica.number(), replica.from(), "to " + replica.to());
    StringBuilder text = new StringBuilder(LineWrapper.lines("arc      ", INDENT, "  ", range));
    text.append("records  about " + replica.records() + "\n");
    text.append(
        "last     entry " + recovery.lastIndex() + " of term " + recovery.lastTerm() + "\n");
    String label = "members  ";
    for (ArcRecovery.Member member : recovery.members()) {
      List<String> fields = List.of(member.node().id(), member.node().endpoint(), member.state());
      text.append(LineWrapper.lines(label, INDENT + 2, "  ", fields));
      label = " ".repeat(INDENT);
    }
    for (IdRange other : recovery.continued()) {
      List<String> fields =
          List.of(
              other.from(),
              "to " + other.to(),
              "another arc continues it; recovery sets this replica's part aside");
      text.append(LineWrapper.lines("except   ", INDENT, "  ", fields));
    }
    return text.append(verdict(recovery)).toString().stripTrailing();
  }

  private static boolean isWhollyContinued(ArcRecovery recovery) {
    Arc own = new Arc(Id.ofHex(recovery.arc().from()), Id.ofHex(recovery.arc().to()));
    return recovery.continued().stream()
        .anyMatch(other -> new Arc(Id.ofHex(other.from()), Id.ofHex(other.to())).covers(own));
  }

  private static String verdict(ArcRecovery recovery) {
    if (recovery.recovered()) {
      return isWhollyContinued(recovery)
          ? "recovered: this replica is set aside; 'kringle status' says how to get its data"
          : "recovered: this replica is now the only member; new members will be added";
    }
    if (!recovery.obstacles().isEmpty()) {
      return rejection(recovery.obstacles());
    }
    String options =
        recovery.caughtUp()
            ? " Pass --accept-data-loss to proceed."
            : " This replica is incomplete, so the records that it lacks would be lost too. Pass"
                + " both --accept-data-loss and --accept-incomplete to proceed.";
    return LineWrapper.words(
        "",
        0,
        "This replica would become the only member. Writes committed after its last entry would be"
            + " lost, and the other members would set them aside if they return."
            + options);
  }
}
