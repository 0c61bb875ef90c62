package io.kringle.cli.node;

import io.kringle.HostedName;
import io.kringle.cli.support.TextTable;
import io.kringle.http.model.HttpJson;
import java.util.List;
import java.util.stream.Collectors;

/** Formats the hosts of services and entities for {@link StatusCommand}. */
final class HostsTable {
  private static final int MAX_ROWS = 20;
  private static final int MAX_NAMED = 3;

  private HostsTable() {}

  /** Returns a paragraph with a line for each name; empty if there is none. */
  static String format(List<HostedName> names) {
    if (names.isEmpty()) {
      return "";
    }
    TextTable table = new TextTable("HOSTED", "KIND", "HOSTS", "VERSIONS", "ON");
    for (HostedName name : names.subList(0, Math.min(MAX_ROWS, names.size()))) {
      table.add(name.name(), HttpJson.name(name.kind()), name.count(), versions(name), hosts(name));
    }
    int hidden = names.size() - MAX_ROWS;
    return table + (hidden > 0 ? "\n" + hidden + " more: see --json" : "") + "\n\n";
  }

  private static String versions(HostedName name) {
    return name.hosts().stream()
        .map(HostedName.Host::version)
        .distinct()
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private static String hosts(HostedName name) {
    return name.hosts().stream()
        .limit(MAX_NAMED)
        .map(HostedName.Host::name)
        .collect(Collectors.joining(", ", "", name.count() > MAX_NAMED ? ", ..." : ""));
  }
}
