package io.kringle.tasks;

import io.kringle.EnqueuedTask;
import io.kringle.KringleFuture;
import io.kringle.KringleQueue;
import io.kringle.TaskRequest;
import io.kringle.common.RequestKey;
import java.util.List;

/** Enqueues tasks for the HTTP gateway, whose clients repeat requests. */
public interface KeyedEnqueues {
  /**
   * Enqueues like {@link KringleQueue#enqueueAll}. A task that was added under the key before gets
   * its earlier result, whatever has become of it; or {@code INVALID} if that was another request.
   */
  List<KringleFuture<EnqueuedTask>> enqueueAll(
      String queue, List<TaskRequest<byte[]>> tasks, RequestKey key);
}
