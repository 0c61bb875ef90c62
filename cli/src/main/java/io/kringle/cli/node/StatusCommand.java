package io.kringle.cli.node;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.support.LineWrapper;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.cli.support.TextTable;
import io.kringle.http.model.RingJson;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows one line for each node of the ring, and then what is wrong. */
@Command(
    name = "status",
    description = {
      "Show all nodes, and what is wrong with the ring.",
      "Exits with 0 if there are at most warnings, with 1 if there is a problem, and with 5 if some"
          + " keys are unavailable or no node can be reached."
    })
final class StatusCommand implements Callable<Integer> {
  private static final String NONE = "-";

  /** Keeps the text to about one screen; an outage causes a problem for each arc. */
  private static final int MAX_MESSAGES = 5;

  @Mixin private final ClientOptions node = new ClientOptions();

  @Override
  public Integer call() {
    RingStatus status =
        RingStatus.of(node.client().get("/v1/ring/nodes").read(RingJson.Ring.class));
    node.print(status, format(status));
    return status.exitCode();
  }

  static String format(RingStatus status) {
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
    for (RingStatus.Row row : status.nodes()) {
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
    return table
        + "\n\n"
        + lines("problem: ", status.problems())
        + lines("risk: ", status.risks())
        + lines("warning: ", status.warnings())
        + lines("hint: ", status.hints())
        + status.health()
        + ": "
        + Plural.of(status.nodes().size(), "node")
        + ", "
        + Plural.of(status.problems().size(), "problem")
        + ", "
        + Plural.of(status.warnings().size(), "warning");
  }

  private static String percent(Optional<Double> share) {
    return share.map(part -> String.format(Locale.ROOT, "%.0f%%", 100 * part)).orElse(NONE);
  }

  private static String size(OptionalLong bytes) {
    return bytes.isPresent() ? TextTable.size(bytes.getAsLong()) : NONE;
  }

  private static String lines(String label, List<String> messages) {
    int hidden = messages.size() - MAX_MESSAGES;
    return messages.stream()
        .limit(MAX_MESSAGES)
        .map(message -> LineWrapper.words(label, label.length(), TerminalEscapes.text(message)))
        .collect(
            Collectors.joining("", "", hidden > 0 ? label + hidden + " more: see --json\n" : ""));
  }
}
