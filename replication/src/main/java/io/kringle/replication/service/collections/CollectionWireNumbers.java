package io.kringle.replication.service.collections;

import io.kringle.replication.CommandId;
import io.kringle.ring.Schema;

/** Assigns the numbers that identify the messages of collections on the wire. */
public final class CollectionWireNumbers {
  private CollectionWireNumbers() {}

  public static void register(Schema schema) {
    schema
        .addCarried(166, CollectionMessage.CollectionRejected.class)
        .addCarried(168, CollectionMessage.DeleteCollection.class)
        .addCarried(309, CollectionMessage.CollectionRequest.class)
        .addCarried(310, CollectionMessage.CollectionReply.class)
        .add(501, CommandId.class);
    // The feature that owns a collection declares what its requests require.
    schema.allowFromAllClients(CollectionMessage.CollectionRequest.class);
  }
}
