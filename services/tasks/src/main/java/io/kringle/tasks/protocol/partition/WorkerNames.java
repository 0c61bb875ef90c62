package io.kringle.tasks.protocol.partition;

import io.kringle.replication.service.ClientIdentities;
import io.kringle.replication.service.ClientProfile;
import io.kringle.replication.service.VerifiedClient;
import io.kringle.ring.Id;
import io.kringle.tasks.messages.TaskItem;
import java.util.HashMap;
import java.util.Map;

/**
 * Describes the workers of a partition for the status of their tasks. Nothing is stored, because a
 * new leader learns the names from the next polls.
 */
final class WorkerNames {
  private final ClientIdentities identities;

  /** The workers on clients, by session. */
  private final Map<Long, VerifiedClient> clients = new HashMap<>();

  WorkerNames(ClientIdentities identities) {
    this.identities = identities;
  }

  void learn(long session, Id node, ClientProfile profile) {
    clients.computeIfAbsent(session, absent -> identities.verify(node, profile));
  }

  void forget(long session) {
    clients.remove(session);
  }

  /** Describes the node that runs an attempt. */
  String of(TaskItem.Claim claim) {
    VerifiedClient client = clients.get(claim.session());
    return "node "
        + claim.node().brief()
        + (client == null ? "" : " (" + client.toApi().describe() + ")");
  }
}
