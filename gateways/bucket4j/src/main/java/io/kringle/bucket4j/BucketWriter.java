package io.kringle.bucket4j;

import io.github.bucket4j.distributed.remote.MutableBucketEntry;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleMap;
import io.kringle.Update;
import io.kringle.bucket4j.StoredBucket.Receipt;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Executes a batch of rate-limiting requests in one update of a token bucket's record. The store's
 * updates, unlike plain conditional writes, let the nodes that contend for a key take turns.
 *
 * <p>Each write leaves a receipt in the record. If the outcome of a write is unknown, another
 * update looks for the receipt, and executes the requests again only if it is missing. Should the
 * first write still be on its way, both expect the same version, so one of them fails.
 */
final class BucketWriter {
  /** The first update of a batch, and those that try to learn its outcome. */
  private static final int MAX_UPDATES = 3;

  private static final long MAX_TTL_MILLIS = Duration.ofDays(36_500).toMillis();

  private final KringleMap<byte[]> records;
  private final LongSupplier timeNanos;
  private final BucketExpiry expiration;
  private final long id = new SecureRandom().nextLong();
  private final AtomicLong attempts = new AtomicLong();

  /** One evaluation of a batch, the receipts that it found, and the receipt of its write. */
  private record Attempt(
      List<BucketRequest.Evaluation> results, List<Receipt> found, Receipt receipt) {}

  BucketWriter(KringleMap<byte[]> records, LongSupplier timeNanos, BucketExpiry expiration) {
    this.records = records;
    this.timeNanos = timeNanos;
    this.expiration = expiration;
  }

  /**
   * Gives each call its result, unless it has ended. Batches of one key must not overlap, because
   * the record has only one receipt of this writer.
   */
  KringleFuture<Void> execute(String key, List<BucketRequest<?>> calls) {
    return new Execution(key, calls).update(1);
  }

  private final class Execution {
    private final String key;
    private final List<BucketRequest<?>> calls;

    /** The attempts whose write has an unknown outcome. */
    private final List<Attempt> inDoubt = new CopyOnWriteArrayList<>();

    /** The attempt that the update function has chosen in its latest run. */
    private volatile Optional<Attempt> latest = Optional.empty();

    Execution(String key, List<BucketRequest<?>> calls) {
      this.key = key;
      this.calls = calls;
    }

    KringleFuture<Void> update(int number) {
      return records
          .update(key, this::decide)
          .onLoop()
          .thenRun(() -> latest.orElseThrow().results().forEach(each -> each.confirm().run()))
          .onLoop()
          .exceptionallyCompose(failure -> recover(failure, number));
    }

    private CompletionStage<Void> recover(Throwable thrown, int number) {
      Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
      if (failure instanceof KringleException known
          && known.kind() == KringleException.Kind.OUTCOME_UNKNOWN) {
        latest.ifPresent(inDoubt::add);
      }
      if (inDoubt.isEmpty()) {
        return CompletableFuture.failedFuture(thrown);
      }
      return number < MAX_UPDATES
          ? update(number + 1)
          : CompletableFuture.failedFuture(
              new KringleException(
                  KringleException.Kind.OUTCOME_UNKNOWN,
                  "the request may have changed the bucket: " + failure,
                  thrown));
    }

    private Update<byte[]> decide(Optional<byte[]> value) {
      StoredBucket bucket = value.map(StoredBucket::decode).orElse(StoredBucket.ABSENT);
      Optional<Attempt> written =
          inDoubt.stream().filter(each -> bucket.receipts().contains(each.receipt())).findAny();
      if (written.isPresent()) {
        latest = written;
        return Update.none();
      }
      if (inDoubt.stream().anyMatch(each -> bucket.mayHaveForgottenWriteAfter(each.found()))) {
        throw new IllegalStateException("too many other instances have written the bucket since");
      }
      return attempt(bucket);
    }

    private Update<byte[]> attempt(StoredBucket bucket) {
      long now = timeNanos.getAsLong();
      List<BucketRequest.Evaluation> results = new ArrayList<>();
      Optional<byte[]> changed = Optional.empty();
      for (BucketRequest<?> call : calls) {
        if (!call.hasEnded()) {
          BucketRequest.Evaluation result = call.evaluate(changed.or(bucket::state), now);
          changed = result.changed().isPresent() ? result.changed() : changed;
          results.add(result);
        }
      }
      Receipt receipt = new Receipt(id, attempts.incrementAndGet());
      latest = Optional.of(new Attempt(results, bucket.receipts(), receipt));
      if (changed.isEmpty()) {
        return Update.none();
      }
      Update<byte[]> write = Update.set(bucket.encodeNext(changed.get(), receipt));
      long millis = expiration.millis(new MutableBucketEntry(changed.get()).get(), now);
      return millis < 0 || millis > MAX_TTL_MILLIS
          ? write.withoutExpiry()
          : write.withTimeToLive(Duration.ofMillis(Math.max(1, millis)));
    }
  }
}
