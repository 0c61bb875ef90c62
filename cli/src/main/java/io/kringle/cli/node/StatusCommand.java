package io.kringle.cli.node;

import io.kringle.MemberList;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.LineWrapper;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.cli.support.TextTable;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.ClientJson;
import io.kringle.testkit.Pause;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Shows one line for each node of the ring, or a summary of a large ring, and then what is wrong.
 */
@Command(
    name = "status",
    description = {
      "Show the nodes of the ring, and what needs action.",
      "Exits with 0 only if any one node can be lost without losing data or availability, with 1 if"
          + " there is a problem or a risk, and with 5 if some keys are unavailable or no node can"
          + " be reached. Lines that begin with 'action:', such as dead tasks, do not change the"
          + " exit code."
    })
public final class StatusCommand implements Callable<Integer> {
  private static final String NONE = "-";

  /** Warnings are the only lines that may be left out, because they may need no action. */
  private static final int MAX_WARNINGS = 20;

  /** A ring of more nodes is summarized. */
  private static final int MAX_ROWS = 50;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  @Mixin private final ClientOptions node = new ClientOptions();

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      description = "Wait up to this long for the status to be ok, also while no node responds.")
  private Duration wait = Duration.ZERO;

  private String lastReason = "";

  @Override
  public Integer call() throws InterruptedException {
    RingStatus status = awaitOk(node.client());
    node.print(status, format(status));
    return status.exitCode();
  }

  /** The verdict stands without the clients, for example if the node has just been stopped. */
  private static RingStatus withClients(RingStatus status, NodeClient client) {
    try {
      return status.withClients(
          client
              .get(AdminPaths.CLIENTS)
              .param("limit", ClientsCommand.SUMMARY_ROWS)
              .read(ClientJson.ClientPage.class),
          client.get(AdminPaths.HOSTS).read(ClientJson.HostList.class).names());
    } catch (CommandFailure failure) {
      String reason = TerminalEscapes.text(String.valueOf(failure.getMessage()));
      Terminal.note("kringle: warning: cannot list the clients: " + reason);
      return status;
    }
  }

  /** Returns the first status that is ok, or the one at the end of the wait. */
  private RingStatus awaitOk(NodeClient client) throws InterruptedException {
    long start = System.nanoTime();
    int members = 0;
    while (true) {
      boolean isLast = wait.compareTo(Duration.ofNanos(System.nanoTime() - start)) <= 0;
      try {
        FailedDisks disks = new FailedDisks(client);
        NodeClient usable = disks.usable();
        RingStatus listed = RingStatus.of(RingPages.read(usable));
        RingStatus status = listed.withCauses(disks.besides(listed.problems()));
        members = status.nodes().size();
        if (isLast || status.exitCode() == Exit.DONE) {
          return withClients(status, usable);
        }
        Stream.concat(status.problems().stream(), status.risks().stream())
            .findFirst()
            .ifPresent(this::progress);
      } catch (CommandFailure failure) {
        if (isLast || failure.exit() != Exit.UNAVAILABLE) {
          throw failure;
        }
        progress(String.valueOf(failure.getMessage()));
        client.advance();
      }
      Pause.of(pause(members, wait.minusNanos(System.nanoTime() - start)));
    }
  }

  /** Each attempt asks all members, so a large ring is asked less often. */
  static Duration pause(int members, Duration left) {
    Duration paced = Collections.min(List.of(MemberList.pollInterval(members), left));
    return Collections.max(List.of(POLL_INTERVAL, paced));
  }

  private void progress(String reason) {
    if (!reason.equals(lastReason)) {
      lastReason = reason;
      Terminal.note("waiting: " + TerminalEscapes.text(reason));
    }
  }

  private static TextTable table(List<RingStatus.Row> rows) {
    TextTable table =
        new TextTable(
            "NAME",
            "ADDRESS",
            "ZONE",
            "VERSION",
            "STATE",
            "LEADS",
            "STORES",
            "DATA",
            "FREE",
            "CERT UNTIL");
    for (RingStatus.Row row : rows) {
      table.add(
          row.name(),
          row.endpoint(),
          row.zone().orElse(NONE),
          row.version(),
          row.state(),
          percent(row.share()),
          percent(row.storedShare()),
          size(row.storedBytes()),
          size(row.freeDiskBytes()),
          row.certificateExpiry()
              .map(time -> LocalDate.ofInstant(time, ZoneOffset.UTC).toString())
              .orElse(NONE));
    }
    return table;
  }

  /** Counts the nodes that are alike, and names only those that are not up. */
  private static String summary(List<RingStatus.Row> rows) {
    Map<List<String>, List<RingStatus.Row>> groups =
        rows.stream()
            .collect(
                Collectors.groupingBy(
                    row -> List.of(row.version(), row.state()),
                    LinkedHashMap::new,
                    Collectors.toList()));
    TextTable counts = new TextTable("NODES", "VERSION", "STATE", "ZONES", "DATA", "LEAST FREE");
    groups.values().stream()
        .sorted(Comparator.comparingInt(group -> -group.size()))
        .limit(MAX_ROWS)
        .forEach(group ->
            counts.add(
                group.size(),
                group.get(0).version(),
                group.get(0).state(),
                group.stream().map(RingStatus.Row::zone).distinct().count(),
                size(
                    group.stream()
                        .flatMapToLong(row -> row.storedBytes().stream())
                        .reduce(Long::sum)),
                size(group.stream().flatMapToLong(row -> row.freeDiskBytes().stream()).min())));
    List<RingStatus.Row> notUp = rows.stream().filter(row -> !row.state().equals("up")).toList();
    return counts
        + (notUp.isEmpty() ? "" : "\n\n" + table(notUp.stream().limit(MAX_ROWS).toList()))
        + "\n"
        + Plural.of(rows.size(), "node")
        + ": see --json or 'kringle ring' for each";
  }

  static String format(RingStatus status) {
    List<RingStatus.Row> rows = status.nodes();
    return (rows.size() <= MAX_ROWS ? table(rows).toString() : summary(rows))
        + "\n\n"
        + status.clients().map(ClientsCommand::summary).orElse("")
        + HostsTable.format(status.hosts())
        + lines("problem: ", status.problems())
        + lines("risk: ", status.risks())
        + lines("action: ", status.actions())
        + lines("warning: ", abridged(status.warnings()))
        + lines("hint: ", status.hints())
        + status.help().values().stream()
            .map(place -> "help: " + place + "\n")
            .collect(Collectors.joining())
        + status.health()
        + (status.exitCode() == Exit.DONE && !status.actions().isEmpty()
            ? ", but needs action"
            : "")
        + ": "
        + Plural.of(status.nodes().size(), "node")
        + ", "
        + Plural.of(status.problems().size(), "problem")
        + (status.risks().isEmpty() ? "" : ", " + Plural.of(status.risks().size(), "risk"))
        + (status.actions().isEmpty() ? "" : ", " + Plural.of(status.actions().size(), "action"))
        + ", "
        + Plural.of(status.warnings().size(), "warning");
  }

  private static String percent(Optional<Double> share) {
    return share.map(part -> String.format(Locale.ROOT, "%.0f%%", 100 * part)).orElse(NONE);
  }

  private static String size(OptionalLong bytes) {
    return bytes.isPresent() ? TextTable.size(bytes.getAsLong()) : NONE;
  }

  private static List<String> abridged(List<String> warnings) {
    int hidden = warnings.size() - MAX_WARNINGS;
    return hidden <= 0
        ? warnings
        : Stream.concat(
                warnings.stream().limit(MAX_WARNINGS), Stream.of(hidden + " more: see --json"))
            .toList();
  }

  private static String lines(String label, List<String> messages) {
    return messages.stream()
        .map(message -> LineWrapper.words(label, label.length(), TerminalEscapes.text(message)))
        .collect(Collectors.joining());
  }
}
