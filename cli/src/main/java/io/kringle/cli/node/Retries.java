package io.kringle.cli.node;

import io.kringle.DurationText;
import io.kringle.MemberList;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.testkit.Pause;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** Lets {@code rebalance} wait out faults, until a timeout has passed without progress. */
final class Retries {
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  private final Duration timeout;
  private final Consumer<String> progress;
  private long since = System.nanoTime();
  private boolean hasReachedNode;
  private int members;

  /** A failure that may pass by itself. */
  static final class TransientFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TransientFailure(String reason) {
      super(reason, null, false, false);
    }
  }

  Retries(Duration timeout, Consumer<String> progress) {
    this.timeout = timeout;
    this.progress = progress;
  }

  /** Starts the timeout again. */
  void renew() {
    since = System.nanoTime();
  }

  /** Adapts the pauses to the size of the ring, since each attempt asks all members. */
  void pace(int ringSize) {
    members = ringSize;
  }

  /** Pauses before the next attempt, or ends the command if the timeout has passed. */
  void await(TransientFailure failure) throws InterruptedException {
    if (System.nanoTime() - since >= timeout.toNanos()) {
      throw CommandFailure.failed(
          "cannot rebalance the ring within %s: %s; run this command again when 'kringle status' shows no problem"
              .formatted(DurationText.of(timeout), failure.getMessage()));
    }
    progress.accept("waiting: " + failure.getMessage());
    Pause.of(Collections.max(List.of(RETRY_INTERVAL, MemberList.pollInterval(members))));
  }

  /**
   * Sends a request. An address at which no node has ever responded is probably wrong, and ends the
   * command.
   *
   * @throws TransientFailure if the node or its ring does not respond
   */
  NodeResponse exchange(NodeRequest request) {
    try {
      NodeResponse response = request.exchange();
      hasReachedNode = true;
      return response;
    } catch (CommandFailure unreachable) {
      if (!hasReachedNode || unreachable.exit() == Exit.USAGE) {
        throw unreachable;
      }
      throw new TransientFailure(String.valueOf(unreachable.getMessage()));
    }
  }

  /** Like {@link #exchange}, and reads the result. A member that is not found may be cut off. */
  <T> T read(NodeRequest request, Class<T> type) {
    NodeResponse response = exchange(request);
    if (response.status() >= 500 || response.status() == 404 || response.status() == 429) {
      throw new TransientFailure(response.problem());
    }
    return response.requireSuccess().as(type);
  }
}
