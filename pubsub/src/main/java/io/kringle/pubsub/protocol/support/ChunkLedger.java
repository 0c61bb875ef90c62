package io.kringle.pubsub.protocol.support;

import io.kringle.Retention;
import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import java.time.Duration;
import java.util.Optional;

/**
 * A topic's second ledger, whose items are the chunks of those large messages that have no upload
 * (see {@link ChunkManifest#items}). Nothing is appended to it, and most topics have none. It has
 * the byte and age limits of its topic.
 */
public record ChunkLedger(Ledgers ledgers, String topic, Duration timeout) {
  private static final int MAX_ITEMS = 1_000_000;

  public static LedgerName name(String topic) {
    return LedgerName.of("", topic);
  }

  /** Reads a chunk; empty if it is no longer retained. */
  Async<Optional<Bytes>> read(long sequence) {
    Async<Ledgers.Page> read = done -> ledgers.read(name(topic), sequence - 1, timeout, done);
    return read.map(page ->
        page.items().stream()
            .findFirst()
            .filter(item -> item.sequence() == sequence)
            .map(Ledgers.Item::payload));
  }

  /** Describes the ledger; empty unless it has chunks. */
  public Async<Optional<Ledgers.Summary>> summary() {
    // During a rolling upgrade, a member of format 2 knows no such ledger, and denies the request.
    return done ->
        ledgers.describe(
            name(topic),
            timeout,
            result ->
                done.accept(
                    result.hasFailed(Failure.Kind.PERMISSION_DENIED)
                        ? Result.ok(Optional.empty())
                        : result.map(found ->
                            Optional.of(found).filter(it -> it.firstStored() <= it.last()))));
  }

  /** Gives the chunks the new limits of their topic, which it returns. */
  public Async<Retention> follow(Retention ofTopic) {
    Retention limits = new Retention(MAX_ITEMS, ofTopic.bytes(), ofTopic.age());
    Async<Retention> change = done -> ledgers.retain(name(topic), limits, timeout, done);
    return summary().then(found -> found.isEmpty() ? Async.of(ofTopic) : change.map(_ -> ofTopic));
  }
}
