package io.kringle.tasks.protocol.partition;

import io.kringle.replication.service.ClientIdentities;
import io.kringle.replication.service.ClientProfile;
import io.kringle.ring.Id;
import io.kringle.tasks.messages.TaskItem;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Describes the workers of a partition for the status of their tasks. Nothing is stored, because a
 * new leader learns the names from the next polls.
 */
final class WorkerNames {
  private final ClientIdentities identities;

  /** The workers on clients, by session. */
  private final Map<Long, String> clients = new HashMap<>();

  WorkerNames(ClientIdentities identities) {
    this.identities = identities;
  }

  void learn(long session, Id node, ClientProfile profile) {
    clients.computeIfAbsent(session, absent -> identities.describe(node, Optional.of(profile)));
  }

  void forget(long session) {
    clients.remove(session);
  }

  /** Describes the node that runs an attempt. */
  String of(TaskItem.Claim claim) {
    return of(claim.session(), claim.node());
  }

  String of(long session, Id node) {
    String client = clients.get(session);
    return client == null ? identities.describe(node, Optional.empty()) : client;
  }
}
