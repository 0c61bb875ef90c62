package io.kringle.http.model;

import io.kringle.ClientList;
import io.kringle.HostedName;
import io.kringle.RingClient;
import java.util.List;
import java.util.Optional;

/** The JSON documents that describe the nodes that use a ring without storing data. */
public final class ClientJson {
  /** The maximum number of clients in a page. */
  public static final int MAX_PAGE = 1_000;

  /** Clients choose their versions, so the number of groups needs a limit. */
  private static final int MAX_GROUPS = 100;

  private ClientJson() {}

  /**
   * The response of {@code GET /v1/ring/clients}.
   *
   * @param total the number of clients in all pages
   * @param groups the largest groups of the clients in all pages
   * @param next present if another page follows
   */
  public record ClientPage(
      int total,
      List<ClientList.Group> groups,
      List<RingClient> clients,
      Optional<String> next,
      boolean partial) {
    /** Returns the page that follows a cursor, or the first page for an empty cursor. */
    public static ClientPage of(ClientList all, String after, int limit) {
      List<RingClient> rest =
          all.clients().stream().filter(client -> cursor(client).compareTo(after) > 0).toList();
      return new ClientPage(
          all.clients().size(),
          all.groups().stream().limit(MAX_GROUPS).toList(),
          rest.stream().limit(limit).toList(),
          rest.size() > limit ? Optional.of(cursor(rest.get(limit - 1))) : Optional.empty(),
          all.partial());
    }
  }

  /** The comma sorts before all characters of a name, so cursors have the order of the list. */
  private static String cursor(RingClient client) {
    return client.name() + "," + client.id();
  }

  /** The services and types of entities, with their hosts. */
  public record HostList(List<HostedName> names) {}
}
