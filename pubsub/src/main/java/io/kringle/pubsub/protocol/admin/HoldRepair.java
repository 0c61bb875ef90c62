package io.kringle.pubsub.protocol.admin;

import io.kringle.common.Async;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.messages.ConsumerMessage.ReadConsumer;
import io.kringle.pubsub.messages.HoldNames;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.Kind;
import io.kringle.pubsub.protocol.support.ChunkLedger;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import java.time.Duration;
import java.util.Optional;

/**
 * Makes topics keep the messages of consumers that have an offset but no hold, as after a
 * migration. Only the index has the names that a hold needs, so its leader visits all consumers
 * once in each term. A visit is enough: the leader of an offset places a missing hold when it is
 * read. The walk also visits each topic's {@link ChunkLedger}, and is repeated while one has
 * chunks.
 */
final class HoldRepair {
  private static final Duration CHUNK_CHECK_INTERVAL = Duration.ofHours(1);

  private final TopicsContext context;
  private final TopicIndex index;

  /** The term in which the latest walk began; empty if that has failed. */
  private Optional<LeaderTerm> walked = Optional.empty();

  private boolean isWalking;
  private Timer repetition = Timer.NONE;

  HoldRepair(TopicsContext context, TopicIndex index) {
    this.context = context;
    this.index = index;
  }

  /** Begins a walk if this node has become the leader of the index. */
  void poll() {
    if (isWalking || !index.isRevisionLoaded()) {
      return;
    }
    Optional<LeaderTerm> term = index.revision().map(TopicIndex.Revision::term);
    if (term.isPresent() && !term.equals(walked)) {
      isWalking = true;
      repetition.cancel();
      visitAll("")
          .then(_ -> visitChunks(""))
          .start(result -> {
            isWalking = false;
            walked = term.filter(_ -> result.isOk());
            if (result.equals(Result.ok(true))) {
              repetition = context.after(CHUNK_CHECK_INTERVAL, () -> walked = Optional.empty());
            }
          });
    }
  }

  /** Returns whether a topic has chunks left. The holds must be in place, as they retain them. */
  private Async<Boolean> visitChunks(String after) {
    return index
        .topics("", after)
        .then(page ->
            Async.all(
                    page.entries(),
                    TopicInspector.CONCURRENCY,
                    entry -> context.chunks().chunkLedger(entry.topic()).keepOrClear())
                .map(kept -> kept.contains(true))
                .then(isKept ->
                    page.next().isEmpty()
                        ? Async.of(isKept)
                        : visitChunks(page.next()).map(later -> isKept || later)));
  }

  private Async<Boolean> visitAll(String after) {
    return index
        .allConsumers(after)
        .then(page ->
            Async.all(page.entries(), TopicInspector.CONCURRENCY, this::visit)
                .then(_ -> page.next().isEmpty() ? Async.of(true) : visitAll(page.next())));
  }

  private Async<Boolean> visit(IndexEntry consumer) {
    return context
        .call(consumer, new ReadConsumer(consumer))
        .then(_ -> consumer.kind() == Kind.GROUP ? keepDeadLetters(consumer) : Async.of(true));
  }

  private Async<Boolean> keepDeadLetters(IndexEntry group) {
    LedgerName ledger = LedgerName.of(new GroupName(group.topic(), group.name()).deadLetters());
    Async<Ledgers.HoldResult> keep =
        done ->
            context
                .ledgers()
                .hold(ledger, HoldNames.ALL_DEAD_LETTERS, context.ledgerTimeout(), done);
    return context
        .describe(ledger)
        .then(dead ->
            dead.first() <= dead.last() && dead.backlog().isEmpty()
                ? keep.map(_ -> true)
                : Async.of(true));
  }
}
