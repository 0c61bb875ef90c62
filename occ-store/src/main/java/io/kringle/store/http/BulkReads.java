package io.kringle.store.http;

import io.kringle.common.HeapShares;
import io.kringle.http.route.ReadWindow;
import io.kringle.http.route.Request;
import io.kringle.http.server.Response;
import io.kringle.replication.Records;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Bounds the memory of the HTTP batches and transactions that read values. They share a window,
 * each weighted by the most that it may read.
 */
final class BulkReads {
  private final ReadWindow window = new ReadWindow(HeapShares.HTTP_BULK_READS.bytes());

  private BulkReads() {}

  /** Calls a handler that reads this number of values, once there is memory for them. */
  static CompletionStage<Response> run(
      Request request, long reads, Supplier<CompletionStage<Response>> handler) {
    if (reads == 0) {
      return handler.get();
    }
    long bytes =
        Math.min(Records.MAX_BATCH_BYTES, reads * request.context().settings().maxValueBytes());
    ReadWindow window = request.context().frontend().shared(BulkReads.class, BulkReads::new).window;
    return request.inWindow(window, bytes, handler);
  }
}
