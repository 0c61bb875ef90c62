package io.kringle.tasks;

import io.kringle.KringleFuture;
import io.kringle.QueueStatus;
import java.util.List;

/** Lists the task queues that an access token may see, for the HTTP gateway. Thread-safe. */
public interface QueueListing {
  /**
   * As {@link io.kringle.KringleTasks#queues}, in a ring that has only names with these prefixes.
   */
  KringleFuture<List<QueueStatus>> queues(List<String> prefixes);
}
