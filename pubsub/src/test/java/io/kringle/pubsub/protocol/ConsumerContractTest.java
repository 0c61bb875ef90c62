package io.kringle.pubsub.protocol;

import io.kringle.pubsub.messages.ConsumerMessage;
import io.kringle.pubsub.messages.ConsumerMessage.Commit;
import io.kringle.pubsub.messages.ConsumerMessage.CommitResult;
import io.kringle.pubsub.messages.ConsumerMessage.DeleteConsumer;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.Kind;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.testing.ServiceContract;
import java.util.Optional;

final class ConsumerContractTest extends ServiceContract<CommitResult> {
  private static final IndexEntry CONSUMER = new IndexEntry(Kind.DURABLE, "news", "mail");

  @Override
  protected Id collection() {
    return ConsumerMessage.collection(CONSUMER);
  }

  @Override
  protected LeaderRequest<CommitResult> command(Peer sender) {
    return new Commit(
        "news", "mail", sender, 7, ConsumerMessage.NOBODY, 0, 0, Optional.empty(), "");
  }

  @Override
  protected LeaderRequest<?> cleanup(Peer sender, CommitResult response) {
    return new DeleteConsumer(CONSUMER, false);
  }
}
