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
 * (see {@link ChunkManifest#items}). Nothing is appended to it, and most topics have none.
 */
public record ChunkLedger(Ledgers ledgers, String topic, Duration timeout) {
  private static final Retention UNLIMITED = Retention.ofAge(Retention.MAX_AGE);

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
  private Async<Optional<Ledgers.Summary>> summary() {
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

  /**
   * Keeps the chunks while the topic has a message that needs them, and removes them otherwise.
   * Limits of their own would ignore the topic's backlog. Returns whether chunks are left.
   */
  public Async<Boolean> keepOrClear() {
    return summary()
        .then(found ->
            found.isEmpty()
                ? Async.of(false)
                : liftLimits(found.get())
                    .then(_ -> isNeededAfter(0))
                    .then(isNeeded -> isNeeded ? Async.of(true) : clear().map(_ -> false)));
  }

  private Async<Retention> liftLimits(Ledgers.Summary chunks) {
    return chunks.retention().equals(UNLIMITED)
        ? Async.of(UNLIMITED)
        : done -> ledgers.retain(name(topic), UNLIMITED, timeout, done);
  }

  private Async<Boolean> isNeededAfter(long sequence) {
    Async<Ledgers.Page> read = done -> ledgers.read(LedgerName.of(topic), sequence, timeout, done);
    return read.then(page -> {
      boolean isNeeded =
          page.items().stream().map(Ledgers.Item::payload).anyMatch(ChunkManifest::hasItems);
      return isNeeded || page.items().isEmpty() || page.items().getLast().sequence() >= page.last()
          ? Async.of(isNeeded)
          : isNeededAfter(page.items().getLast().sequence());
    });
  }

  /** Removes all chunks. */
  public Async<Boolean> clear() {
    return summary().then(found -> found.map(this::trim).orElse(Async.of(true)));
  }

  /** One request removes only so many. */
  private Async<Boolean> trim(Ledgers.Summary chunks) {
    Async<Retention> step =
        done -> ledgers.trim(name(topic), chunks.last() + 1, UNLIMITED, timeout, done);
    return step.then(_ -> clear());
  }
}
