package io.kringle;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lists the nodes that use a ring but store no data; see {@link KringleMembers#clients}.
 *
 * @param clients each client once, ordered by name and then by id
 * @param partial whether clients may be missing, because a member is unreachable, the timeout
 *     expired, or there are more than {@link KringleMembers#MAX_CLIENTS}
 */
public record ClientList(List<RingClient> clients, boolean partial) {
  /** Sorts and copies the list. */
  public ClientList {
    clients =
        clients.stream()
            .sorted(Comparator.comparing(RingClient::name).thenComparing(RingClient::id))
            .toList();
  }

  /** The number of clients that have the same credential and version. */
  public record Group(Optional<RingClient.Credential> credential, String version, int count) {}

  /** Returns the number of clients by credential and version, the largest group first. */
  public List<Group> groups() {
    Map<Group, Integer> counts = new LinkedHashMap<>();
    for (RingClient client : clients) {
      counts.merge(new Group(client.credential(), client.version(), 0), 1, Integer::sum);
    }
    return counts.entrySet().stream()
        .map(
            each -> new Group(each.getKey().credential(), each.getKey().version(), each.getValue()))
        .sorted(Comparator.comparingInt(Group::count).reversed())
        .toList();
  }
}
