package io.kringle.pubsub.protocol.durable;

import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.Result;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a client from committing an offset that its topic has not reached, which would make the
 * next subscriber skip the messages up to there. Runs on the leader of the subscription's ledger,
 * and asks the leader of the topic. A position that was reached stays reached, so the response
 * cannot become stale.
 *
 * <p>Members are trusted. A client can write only entries that name it as the holder.
 */
public final class CommitValidator {
  private static final int MAX_COMMITS = 4_096;
  private static final int MAX_BYTES = 8 << 20;

  /** Short, because the client retries, and other appends of its request wait for the reply. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final TopicsContext context;
  private final FairShare waiting = FairShare.ofStored(MAX_COMMITS, MAX_BYTES);

  public CommitValidator(TopicsContext context) {
    this.context = context;
  }

  /** Implements {@link Ledgers.Listener#validation}. */
  public Optional<Async<Boolean>> validation(LedgerName ledger, List<Bytes> items) {
    List<String> parts = ledger.parts();
    if (parts.size() != 2 || parts.get(0).isEmpty()) {
      return Optional.empty();
    }
    List<DurableEntry> commits =
        items.stream()
            .flatMap(item -> DurableEntry.of(item).stream())
            .filter(entry -> entry.holder().isClient())
            .filter(entry -> entry.offset() > 0 || entry.epoch() > 0)
            .toList();
    if (commits.isEmpty()) {
      return Optional.empty();
    }
    String token = context.tokenOf(commits.get(0).holder());
    long bytes = items.stream().mapToLong(Bytes::size).sum();
    return Optional.of(
        describe(parts.get(0), token, bytes)
            .map(topic -> commits.stream().allMatch(commit -> hasReached(topic, commit))));
  }

  private Async<Ledgers.Summary> describe(String topic, String token, long bytes) {
    return done -> {
      if (!waiting.tryTake(token, bytes)) {
        done.accept(Result.failed(Failure.Kind.OVERLOADED, waiting.describe(token)));
        return;
      }
      context
          .ledgers()
          .describe(
              LedgerName.of(topic),
              TIMEOUT,
              summary -> {
                waiting.release(token, bytes);
                done.accept(summary);
              });
    };
  }

  /** A reader limits an offset of an earlier epoch to the messages that the topic has kept. */
  private static boolean hasReached(Ledgers.Summary topic, DurableEntry commit) {
    int epoch = topic.epochs().current();
    return commit.epoch() < epoch || (commit.epoch() == epoch && commit.offset() <= topic.last());
  }
}
