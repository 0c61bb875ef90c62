package io.kringle.node.clients;

import io.kringle.RingClient;
import io.kringle.common.BoundedMap;
import io.kringle.common.access.Grant;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.Optional;

/**
 * Remembers the access tokens with which the latest messages of clients have arrived. Asking the
 * transport instead would let a client hide its token by closing its connection behind a request.
 */
public final class RecentCredentials {
  /** A request is handled soon after it has arrived, so few entries suffice. */
  private static final int CAPACITY = 4_096;

  private final BoundedMap<Id, Grant> grants = BoundedMap.lru(CAPACITY);

  /** Notes the arrival of a message. */
  public void received(Peer from, Grant grant) {
    if (from.isClient()) {
      grants.put(from.id(), grant);
    }
  }

  /** Returns the {@linkplain Grant#label label} of a sender's token; empty for a member. */
  public Optional<String> labelOf(Id sender) {
    return grants.find(sender).map(Grant::label);
  }

  /** Returns the token of a client that has just sent a message; empty if it needs none. */
  public Optional<RingClient.Credential> of(Id client) {
    return grants
        .find(client)
        .filter(grant -> !grant.id().equals(Grant.OPEN.id()))
        .map(grant -> new RingClient.Credential(grant.id(), grant.name()));
  }
}
