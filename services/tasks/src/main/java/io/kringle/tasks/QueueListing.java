package io.kringle.tasks;

import io.kringle.KringleFuture;
import io.kringle.QueueStatus;
import java.util.List;

/** Lists queues on behalf of a token, for the HTTP gateway. Thread-safe. */
public interface QueueListing {
  /**
   * As {@link io.kringle.KringleTasks#queues}, in a ring that has only names with these prefixes.
   */
  KringleFuture<List<QueueStatus>> queues(List<String> prefixes);
}
