package io.kringle.pubsub.protocol.durable;

import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.Result;
import io.kringle.pubsub.messages.ConsumerMessage.Commit;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Keeps a client from committing an offset that its topic has not reached, which would make the
 * next subscriber skip the messages up to there. Runs on the leader of the subscription, and asks
 * the leader of the topic. A position that was reached stays reached, so the response cannot become
 * stale.
 *
 * <p>Members are trusted. A client can send only commits that name it as their node.
 */
public final class CommitValidator {
  private static final int MAX_COMMITS = 4_096;

  /** Short, because the client retries. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final TopicsContext context;
  private final FairShare waiting = FairShare.ofStored(MAX_COMMITS, Long.MAX_VALUE);

  public CommitValidator(TopicsContext context) {
    this.context = context;
  }

  /** Passes on a valid commit, perhaps within this call. */
  public void check(Commit commit, Consumer<Result<Commit>> done) {
    if (!commit.node().isClient() || (commit.offset() == 0 && commit.epoch() == 0)) {
      done.accept(Result.ok(commit));
      return;
    }
    String token = context.tokenOf(commit.node());
    if (!waiting.tryTake(token, 0)) {
      done.accept(Result.failed(Failure.Kind.OVERLOADED, waiting.describe(token)));
      return;
    }
    context
        .ledgers()
        .describe(
            LedgerName.of(commit.topic()),
            TIMEOUT,
            summary -> {
              waiting.release(token, 0);
              done.accept(
                  summary.then(topic ->
                      hasReached(topic, commit)
                          ? Result.ok(commit)
                          : Result.failed(
                              Failure.Kind.REFUSED, "the topic has not reached this offset")));
            });
  }

  /** A reader limits an offset of an earlier epoch to the messages that the topic has kept. */
  private static boolean hasReached(Ledgers.Summary topic, Commit commit) {
    int epoch = topic.epochs().current();
    return commit.epoch() < epoch || (commit.epoch() == epoch && commit.offset() <= topic.last());
  }
}
