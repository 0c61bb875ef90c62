package io.kringle.replication.watches;

import io.kringle.common.Result;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.requests.OperationClient;
import io.kringle.replication.watches.WatchMessage.WatchRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Sends the polls of a node's watches. Watches of the same keys that have come equally far share
 * one poll, and so stay in step: a leader serves any number of them as it serves one.
 *
 * <p>Invariant: a watch joins only a poll that was sent after it was opened, so its first state has
 * every write that was acknowledged before.
 */
final class SharedPolls {
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final OperationClient client;
  private final Map<WatchRequest, Poll> inFlight = new HashMap<>();

  /** When a poll was sent, on both clocks, and whether the leader may hold it. */
  record Sent(long now, long clock, boolean isHeld) {
    long validUntil() {
      return clock + TIMEOUT.toNanos();
    }
  }

  /** A watch that waits for a poll. */
  record Waiter(long openedAt, BooleanSupplier isClosed, BiConsumer<Sent, Result<Reply>> done) {}

  private record Poll(Sent sent, List<Waiter> waiters) {}

  SharedPolls(OperationClient client) {
    this.client = client;
  }

  void send(WatchRequest request, Sent sent, Waiter waiter) {
    WatchRequest same = request.withoutLag();
    Poll running = inFlight.get(same);
    if (running != null && running.sent().clock() - waiter.openedAt() > 0 && isWanted(running)) {
      running.waiters().add(waiter);
      return;
    }
    Poll poll = new Poll(sent, new ArrayList<>(List.of(waiter)));
    // Without an index of its own, a range is placed by its lag, which differs between watches.
    if (request.after() > WatchRequest.LOG_START) {
      inFlight.put(same, poll);
    }
    client.execute(
        request.at(),
        request,
        client.node.deadline(TIMEOUT),
        () -> !isWanted(poll),
        result -> {
          inFlight.remove(same, poll);
          poll.waiters().forEach(each -> each.done().accept(sent, result));
        });
  }

  private static boolean isWanted(Poll poll) {
    return !poll.waiters().stream().allMatch(each -> each.isClosed().getAsBoolean());
  }
}
