package io.kringle.tasks.protocol;

import io.kringle.TaskOptions;
import io.kringle.common.Bytes;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.messages.TaskMessage.EnqueueResponse;
import io.kringle.tasks.protocol.origin.Producer;
import io.kringle.tasks.protocol.support.Partitions;
import io.kringle.testing.ServiceContract;
import java.util.List;

final class TasksContractTest extends ServiceContract<EnqueueResponse> {
  @Override
  protected Id collection() {
    return Partitions.collection("mail", 0);
  }

  @Override
  protected LeaderRequest<EnqueueResponse> command(Peer sender) {
    return new TaskMessage.Enqueue(
        "mail",
        QueueItem.Layout.DEFAULT.generation(),
        List.of(Producer.task(Bytes.utf8("hello"), TaskOptions.DEFAULT)));
  }

  @Override
  protected LeaderRequest<?> cleanup(Peer sender, EnqueueResponse response) {
    return new TaskMessage.CancelOrRetry(
        "mail", ((TaskMessage.Enqueued) response).tasks().get(0).id(), false);
  }
}
