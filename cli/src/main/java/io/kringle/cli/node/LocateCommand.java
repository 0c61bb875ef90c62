package io.kringle.cli.node;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.support.LineWrapper;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.RingJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows the nodes that store a key. */
@Command(
    name = "locate",
    description = "Show the id and arc of a key, its daddy node (the leader) and its replicas.")
final class LocateCommand implements Runnable {
  private static final String INDENT = " ".repeat(9);

  @Mixin private final ClientOptions node = new ClientOptions();

  @Parameters(paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Override
  public void run() {
    node.print(
        node.client().get(AdminPaths.LOCATE, key), RingJson.Location.class, LocateCommand::format);
  }

  static String format(RingJson.Location location) {
    RingJson.Range arc = location.arc();
    Optional<List<String>> leader =
        location.leader().map(peer -> List.of(peer.id(), peer.endpoint()));
    StringBuilder text = new StringBuilder();
    text.append(row("key      ", List.of(TerminalEscapes.text(location.key()))));
    text.append(row("id       ", List.of(location.id())));
    text.append(row("arc      ", List.of(arc.number().orElse(""), arc.from(), "to " + arc.to())));
    text.append(row("term     ", List.of(String.valueOf(location.term()))));
    text.append(row("daddy    ", leader.orElse(List.of("unknown"))));
    String label = "members  ";
    for (RingJson.Member member : location.members()) {
      text.append(row(label, fields(member)));
      label = INDENT;
    }
    for (RingJson.Member learner : location.learners()) {
      List<String> fields = fields(learner);
      fields.add("catching up");
      text.append(row(label, fields));
    }
    String health = ArcFormatter.health(location.health(), location.problems());
    return text + LineWrapper.words("health   ", INDENT.length(), health).stripTrailing();
  }

  private static String row(String label, List<String> fields) {
    return LineWrapper.lines(label, INDENT.length(), "  ", fields);
  }

  private static List<String> fields(RingJson.Member member) {
    List<String> fields = new ArrayList<>(List.of(member.id(), member.endpoint()));
    if (member.lag().orElse(0) > 0) {
      fields.add(member.lag().getAsLong() + " entries behind");
    }
    return fields;
  }
}
