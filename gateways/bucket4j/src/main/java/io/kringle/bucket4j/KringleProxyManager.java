package io.kringle.bucket4j;

import io.github.bucket4j.BucketExceptions;
import io.github.bucket4j.TimeMeter;
import io.github.bucket4j.distributed.proxy.AbstractProxyManager;
import io.github.bucket4j.distributed.proxy.AbstractProxyManagerBuilder;
import io.github.bucket4j.distributed.proxy.ClientSideConfig;
import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.Request;
import io.kringle.Kringle;
import io.kringle.KringleClock;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleMap;
import io.kringle.Registration;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Keeps Bucket4j's buckets in the store, so that all nodes of a ring share them. Thread-safe.
 * Create one manager for each name, and reuse it.
 *
 * <pre>{@code
 * ProxyManager<String> buckets =
 *     KringleProxyManager.builder(node, "limits").requestTimeout(Duration.ofSeconds(10)).build();
 * boolean isAdmitted = buckets.getProxy("ada", () -> configuration).tryConsume(1);
 * }</pre>
 *
 * <p>A request that returns a result has taken effect exactly once, also if a node failed
 * meanwhile. A request that fails with Bucket4j's {@link io.github.bucket4j.TimeoutException} or
 * with {@code OUTCOME_UNKNOWN} takes effect at most once. Other failures are {@link
 * KringleException}s as for {@link io.kringle.KringleStore#update}, including {@code OVERLOADED} if
 * 10 000 requests of this manager are in flight.
 *
 * <p>Synchronous buckets block like {@link KringleFuture#await}. The futures of asynchronous
 * buckets complete on the thread that {@link Kringle} describes, so their callbacks must not block.
 */
public final class KringleProxyManager extends AbstractProxyManager<String> {
  private final KringleMap<byte[]> records;
  private final KringleClock clock;
  private final Optional<Long> timeoutNanos;
  private final RequestQueues queues;

  /**
   * Has Bucket4j's common options. {@code maxRetries} and {@code retryStrategy} have no effect,
   * because the store retries conflicts itself.
   */
  public static final class Builder
      extends AbstractProxyManagerBuilder<String, KringleProxyManager, Builder> {
    private final KringleMap<byte[]> records;
    private final KringleClock clock;

    private Builder(KringleMap<byte[]> records, KringleClock clock) {
      this.records = records;
      this.clock = clock;
    }

    @Override
    public boolean isExpireAfterWriteSupported() {
      return true;
    }

    @Override
    public KringleProxyManager build() {
      return new KringleProxyManager(records, clock, getClientSideConfig());
    }
  }

  /**
   * Returns a builder. By default, buckets refill by the node's {@linkplain KringleClock#now time
   * of day}, and requests have only the timeouts of the store.
   *
   * <p>Without {@code expirationAfterWrite}, a bucket expires a minute after it is full again, or a
   * day after if it starts with fewer tokens than its capacity. It stays if it has or starts with
   * more than its capacity, or {@code replaceConfiguration} has changed its limits.
   *
   * @param node a member or a client
   * @param name the {@linkplain io.kringle.KringleStore#map(String, Class) map} that holds the
   *     buckets, and nothing else
   * @throws IllegalArgumentException if the name is malformed
   */
  public static Builder builder(Kringle node, String name) {
    return new Builder(node.store().map(name, byte[].class), node.clock());
  }

  private KringleProxyManager(
      KringleMap<byte[]> records, KringleClock clock, ClientSideConfig config) {
    super(config);
    this.records = records;
    this.clock = clock;
    this.timeoutNanos = config.getRequestTimeoutNanos();
    Optional<TimeMeter> meter = config.getClientSideClock();
    LongSupplier time =
        meter.isPresent()
            ? meter.get()::currentTimeNanos
            : () -> ChronoUnit.NANOS.between(Instant.EPOCH, clock.now());
    this.queues =
        new RequestQueues(
            new BucketWriter(
                records,
                time,
                config
                    .getExpirationAfterWriteStrategy()
                    .<BucketExpiry>map(strategy -> strategy::calculateTimeToLiveMillis)
                    .orElse(BucketExpiry::whenFull)));
  }

  @Override
  public boolean isAsyncModeSupported() {
    return true;
  }

  @Override
  public boolean isExpireAfterWriteSupported() {
    return true;
  }

  @Override
  protected <T> CommandResult<T> execute(String key, Request<T> request) {
    BucketRequest<T> call = new BucketRequest<>(request);
    try {
      return await(queues.submit(key, call));
    } finally {
      call.end();
    }
  }

  @Override
  protected <T> CompletableFuture<CommandResult<T>> executeAsync(String key, Request<T> request) {
    BucketRequest<T> call = new BucketRequest<>(request);
    try {
      CompletableFuture<CommandResult<T>> result = withTimeout(queues.submit(key, call));
      var _ = result.whenComplete((value, failure) -> call.end());
      return result;
    } catch (KringleException overloaded) {
      return CompletableFuture.failedFuture(overloaded);
    }
  }

  @Override
  public void removeProxy(String key) {
    await(records.delete(key));
  }

  @Override
  protected CompletableFuture<Void> removeAsync(String key) {
    return withTimeout(records.delete(key).thenAccept(result -> {}));
  }

  private <T> T await(KringleFuture<T> future) {
    if (timeoutNanos.isEmpty()) {
      return future.await();
    }
    long nanos = timeoutNanos.get();
    try {
      return future.await(Duration.ofNanos(nanos));
    } catch (KringleException failure) {
      throw failure.kind() == KringleException.Kind.TIMEOUT
          ? BucketExceptions.timeoutReached(nanos, nanos)
          : failure;
    }
  }

  /** Uses the node's clock rather than {@code orTimeout}, so that it works in virtual time too. */
  private <T> CompletableFuture<T> withTimeout(KringleFuture<T> future) {
    CompletableFuture<T> result = future.toCompletableFuture();
    if (timeoutNanos.isPresent()) {
      long nanos = timeoutNanos.get();
      Registration timer =
          clock.after(
              Duration.ofNanos(nanos),
              () -> result.completeExceptionally(BucketExceptions.timeoutReached(nanos, nanos)));
      var _ = result.whenComplete((value, failure) -> timer.close());
    }
    return result;
  }
}
