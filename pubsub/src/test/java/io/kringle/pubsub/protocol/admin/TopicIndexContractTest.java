package io.kringle.pubsub.protocol.admin;

import io.kringle.pubsub.messages.IndexMessage;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.IndexUpdated;
import io.kringle.pubsub.messages.IndexMessage.UpdateIndex;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.testing.ServiceContract;

final class TopicIndexContractTest extends ServiceContract<IndexUpdated> {
  private static final IndexEntry ENTRY = new IndexEntry(IndexMessage.Kind.DURABLE, "news", "mail");

  @Override
  protected Id collection() {
    return TopicIndex.CONSUMERS;
  }

  @Override
  protected LeaderRequest<IndexUpdated> command(Peer sender) {
    return new UpdateIndex(ENTRY, true);
  }

  @Override
  protected LeaderRequest<?> cleanup(Peer sender, IndexUpdated response) {
    return new UpdateIndex(ENTRY, false);
  }
}
