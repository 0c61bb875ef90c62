package io.kringle.cli.topics;

import io.kringle.cli.client.NodeClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Acknowledges printed topic messages cumulatively, one request at a time. The node redelivers
 * messages that are unacknowledged when the stream ends. Thread-safe.
 */
final class StreamAcknowledger {
  private static final Executor AFTER_BACKOFF =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private final NodeClient client;

  /** The path for acknowledgements; empty if the stream needs none. */
  private String path = "";

  private String printed = "";
  private String acknowledged = "";
  private boolean isInFlight;

  StreamAcknowledger(NodeClient client) {
    this.client = client;
  }

  synchronized void reset(String newPath) {
    path = newPath;
    printed = "";
    acknowledged = "";
  }

  synchronized void printed(String id) {
    printed = id;
    send();
  }

  private synchronized void send() {
    if (isInFlight || path.isEmpty() || printed.equals(acknowledged)) {
      return;
    }
    isInFlight = true;
    String target = path;
    String upTo = printed;
    var _ =
        client
            .post(target + "/" + upTo)
            .flag("upto", true)
            .exchangeAsync()
            .whenComplete((response, failure) ->
                completed(target, upTo, failure != null || response.status() >= 500));
  }

  private synchronized void completed(String target, String upTo, boolean shouldRetry) {
    isInFlight = false;
    if (shouldRetry) {
      // The node may hold back the next message until it has this acknowledgement.
      AFTER_BACKOFF.execute(this::send);
      return;
    }
    if (target.equals(path)) {
      acknowledged = upTo;
    }
    send();
  }
}
