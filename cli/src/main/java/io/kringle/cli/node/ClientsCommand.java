package io.kringle.cli.node;

import io.kringle.ClientList;
import io.kringle.RingClient;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.cli.support.TextTable;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.ClientJson.ClientPage;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists the nodes that use a ring without storing data, also for {@link StatusCommand}. */
@Command(name = "clients", description = "List the clients, with their names, versions and tokens.")
public final class ClientsCommand implements Runnable {
  /** The maximum number of rows in a summary. */
  static final int SUMMARY_ROWS = 10;

  private static final String PARTIAL = "clients may be missing, because not all members responded";

  @Mixin private final ClientOptions node = new ClientOptions();

  @Option(
      names = "--credential",
      paramLabel = "TOKEN",
      description = "List only the clients of the token with this name or id.")
  private Optional<String> credential = Optional.empty();

  private boolean isPartial;

  @Override
  public void run() {
    NodeClient client = node.client();
    new Pager<>(
            () -> client.get(AdminPaths.CLIENTS).param("credential", credential),
            ClientPage.class,
            ClientPage::next)
        .noTimeout()
        .forEach(page -> {
          isPartial |= page.partial();
          page.clients().forEach(each -> node.print(each, format(each)));
        });
    if (isPartial) {
      Terminal.note("kringle: warning: " + PARTIAL);
    }
  }

  private static String format(RingClient client) {
    return TerminalEscapes.text(
        "%s: id %s, version %s, credential %s"
            .formatted(client.name(), client.id(), client.version(), format(client.credential())));
  }

  private static String format(Optional<RingClient.Credential> credential) {
    return credential.map(token -> token.name() + " (" + token.id() + ")").orElse("-");
  }

  /** Returns a paragraph that names a few clients, or counts many; empty if there are none. */
  static String summary(ClientPage first) {
    if (first.total() == 0) {
      return "";
    }
    String table = first.total() <= SUMMARY_ROWS ? names(first.clients()) : groups(first);
    return table + (first.partial() ? "\n" + PARTIAL : "") + "\n\n";
  }

  private static String names(List<RingClient> clients) {
    TextTable table = new TextTable("CLIENT", "VERSION", "CREDENTIAL");
    clients.forEach(each -> table.add(each.name(), each.version(), format(each.credential())));
    return table.toString();
  }

  private static String groups(ClientPage first) {
    TextTable table = new TextTable("CLIENTS", "VERSION", "CREDENTIAL");
    List<ClientList.Group> shown = first.groups().stream().limit(SUMMARY_ROWS).toList();
    shown.forEach(group -> table.add(group.count(), group.version(), format(group.credential())));
    int others = first.total() - shown.stream().mapToInt(ClientList.Group::count).sum();
    if (others > 0) {
      table.add(others, "(others)", "");
    }
    return table + "\n" + Plural.of(first.total(), "client") + ": see 'kringle clients'";
  }
}
