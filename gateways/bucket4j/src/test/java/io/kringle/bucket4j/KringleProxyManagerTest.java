package io.kringle.bucket4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.TimeoutException;
import io.github.bucket4j.distributed.AsyncBucketProxy;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.remote.RemoteBucketState;
import io.github.bucket4j.distributed.serialization.SerializationHandle;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.StoreEntry;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Buckets in a simulated ring. */
@Tag("long")
final class KringleProxyManagerTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final int LIMIT = 300;
  private static final String RECORD = "limits/ada";
  private static final BucketConfiguration DAILY = limit(LIMIT, Duration.ofDays(1));

  private static BucketConfiguration limit(long tokens, Duration period) {
    return BucketConfiguration.builder()
        .addLimit(limit -> limit.capacity(tokens).refillIntervally(tokens, period))
        .build();
  }

  private static KringleProxyManager.Builder limits(SimulatedRing<Kringle> ring, int node) {
    return KringleProxyManager.builder(ring.node(node), "limits");
  }

  private static AsyncBucketProxy daily(KringleProxyManager.Builder builder) {
    return builder
        .build()
        .asAsync()
        .getProxy("ada", () -> CompletableFuture.completedFuture(DAILY));
  }

  private static int client(SimulatedRing<Kringle> ring) {
    int client = ring.addClient();
    ring.joined(client).await();
    return client;
  }

  private static StoreEntry record(SimulatedRing<Kringle> ring) {
    return ring.node(0).store().get(RECORD).await();
  }

  /** Takes one token after the other, and returns their number once the bucket is empty. */
  private static CompletableFuture<Integer> drain(AsyncBucketProxy bucket, int taken) {
    return bucket
        .tryConsume(1)
        .thenCompose(admitted ->
            admitted ? drain(bucket, taken + 1) : CompletableFuture.completedFuture(taken));
  }

  @Test
  void aBucketRefillsByTheClockOfItsNodeAndARefusalWritesNothing() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      KringleProxyManager buckets = limits(ring, 0).build();
      Bucket bucket = buckets.getProxy("ada", () -> limit(2, MINUTE));
      assertThat(bucket.tryConsume(2)).isTrue();
      assertThat(bucket.tryConsume(1)).isFalse();
      assertThat(record(ring).version()).isOne();
      ring.run(MINUTE);
      assertThat(bucket.tryConsume(1)).isTrue();

      assertThat(buckets.getProxyConfiguration("ada")).contains(limit(2, MINUTE));
      buckets.removeProxy("ada");
      assertThat(buckets.getProxyConfiguration("ada")).isEmpty();
      assertThat(bucket.getAvailableTokens()).isEqualTo(2);
      ring.get(buckets.asAsync().removeProxy("ada"), MINUTE);
      assertThat(record(ring).isPresent()).isFalse();
    }
  }

  @Test
  void theExpirationStrategyGivesTheTimeToLive() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      Bucket bucket =
          limits(ring, 0)
              .expirationAfterWrite(
                  ExpirationAfterWriteStrategy.basedOnTimeForRefillingBucketUpToMax(MINUTE))
              .build()
              .getProxy("ada", () -> limit(2, MINUTE));
      bucket.tryConsume(1);
      ring.run(Duration.ofSeconds(119));
      assertThat(record(ring).isPresent()).isTrue();
      ring.run(Duration.ofSeconds(2));
      assertThat(record(ring).isPresent()).isFalse();
      assertThat(bucket.tryConsume(2)).isTrue();
    }
  }

  @Test
  void anotherValueIsLeftAlone() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      ring.node(0).store().put(RECORD, "Ada Lovelace").await();
      Bucket bucket = limits(ring, 0).build().getProxy("ada", () -> DAILY);
      assertThatThrownBy(() -> bucket.tryConsume(1)).hasMessageContaining("is not a bucket");
      assertThat(record(ring).version()).isOne();
    }
  }

  @Test
  void aBurstTakesFewWritesAndItsExcessIsRejected() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      AsyncBucketProxy bucket = daily(limits(ring, 0));
      ring.get(bucket.tryConsume(1), MINUTE);
      List<CompletableFuture<Boolean>> burst =
          Stream.generate(() -> bucket.tryConsume(1)).limit(RequestQueues.MAX_CALLS).toList();
      assertThatThrownBy(bucket.tryConsume(1)::join)
          .cause()
          .hasFieldOrPropertyWithValue("kind", KringleException.Kind.OVERLOADED);
      assertThat(burst.stream().filter(each -> ring.get(each, MINUTE))).hasSize(LIMIT - 1);
      assertThat(record(ring).version()).isEqualTo(3);
      assertThat(ring.get(bucket.tryConsume(1), MINUTE)).isFalse();
    }
  }

  /** Each member crashes in one run, so one of the runs loses the leader of the key. */
  @Test
  void threeInstancesAdmitExactlyTheLimitWhileAMemberCrashes() {
    for (int victim = 0; victim < 3; victim++) {
      try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start()) {
        List<Integer> clients = List.of(client(ring), client(ring), client(ring));
        ring.run(MINUTE);
        List<CompletableFuture<Integer>> callers = new ArrayList<>();
        for (int client : clients) {
          AsyncBucketProxy bucket = daily(limits(ring, client));
          IntStream.range(0, 3).forEach(caller -> callers.add(drain(bucket, 0)));
        }
        ring.await(() -> record(ring).version() >= 20, MINUTE);
        assertThat(callers).noneMatch(CompletableFuture::isDone);
        ring.crash(victim);
        List<Integer> taken = callers.stream().map(each -> ring.get(each, MINUTE)).toList();
        assertThat(taken.stream().mapToInt(each -> each).sum()).isEqualTo(LIMIT);
        assertThat(taken).as("no caller starves").allMatch(each -> each >= LIMIT / 9 / 3);
      }
    }
  }

  @Test
  void aWriteWhoseResponseIsLostCountsOnce() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      AsyncBucketProxy other = daily(limits(ring, 0));
      CompletableFuture<Boolean> inDoubt = consumeAndCut(ring, other, true);
      assertThat(ring.get(other.tryConsumeAsMuchAsPossible(), MINUTE)).isEqualTo(LIMIT - 2);
      ring.heal();
      assertThat(ring.get(inDoubt, MINUTE)).isTrue();
    }
  }

  @Test
  void aWriteThatIsLostIsNotMistakenForThatOfAnotherInstance() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      AsyncBucketProxy other = daily(limits(ring, 0));
      CompletableFuture<Boolean> inDoubt = consumeAndCut(ring, other, false);
      assertThat(ring.get(other.tryConsumeAsMuchAsPossible(), MINUTE)).isEqualTo(LIMIT - 1);
      ring.heal();
      assertThat(ring.get(inDoubt, MINUTE)).isFalse();
    }
  }

  @Test
  void aWriteWhoseReceiptIsDroppedIsNotRepeated() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      AsyncBucketProxy other = daily(limits(ring, 0));
      CompletableFuture<Boolean> inDoubt = consumeAndCut(ring, other, true);
      for (int i = 0; i < StoredBucket.MAX_RECEIPTS; i++) {
        ring.get(daily(limits(ring, 0)).tryConsume(1), MINUTE);
      }
      ring.heal();
      assertThatThrownBy(inDoubt::join)
          .cause()
          .hasFieldOrPropertyWithValue("kind", KringleException.Kind.OUTCOME_UNKNOWN);
      assertThat(ring.get(other.getAvailableTokens(), MINUTE))
          .isEqualTo(LIMIT - 2 - StoredBucket.MAX_RECEIPTS);
    }
  }

  /**
   * Takes a token, and lets a client ask for another. Cuts the client off between its read and its
   * write, when the expiry is computed, until the store has given up on the write.
   */
  private static CompletableFuture<Boolean> consumeAndCut(
      SimulatedRing<Kringle> ring, AsyncBucketProxy first, boolean writeArrives) {
    ring.get(first.tryConsume(1), MINUTE);
    int client = client(ring);
    AtomicBoolean isCut = new AtomicBoolean();
    ExpirationAfterWriteStrategy cutting =
        new ExpirationAfterWriteStrategy() {
          @Override
          public long calculateTimeToLiveMillis(RemoteBucketState state, long nowNanos) {
            if (!isCut.getAndSet(true)) {
              ring.cut(writeArrives ? 0 : client, writeArrives ? client : 0);
            }
            return -1;
          }

          @Override
          public SerializationHandle<ExpirationAfterWriteStrategy> getSerializationHandle() {
            throw new UnsupportedOperationException();
          }
        };
    CompletableFuture<Boolean> result =
        daily(limits(ring, client).expirationAfterWrite(cutting)).tryConsume(1);
    ring.run(Duration.ofSeconds(6));
    assertThat(result).isNotDone();
    return result;
  }

  @Test
  void requestsTimeOutAndThoseThatStillWaitTakeNoTokens() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      int client = client(ring);
      KringleProxyManager.Builder builder =
          limits(ring, client).requestTimeout(Duration.ofMillis(200));
      Bucket bucket = builder.build().getProxy("ada", () -> DAILY);
      assertThat(bucket.tryConsume(1)).isTrue();
      ring.cut(client, 0);
      Duration start = ring.now();
      assertThatThrownBy(() -> bucket.tryConsume(1)).isInstanceOf(TimeoutException.class);
      assertThatThrownBy(daily(builder).tryConsume(1)::join)
          .hasCauseInstanceOf(TimeoutException.class);
      assertThat(ring.now().minus(start)).isLessThan(Duration.ofMillis(500));
      ring.heal();
      ring.run(MINUTE);
      assertThat(bucket.getAvailableTokens()).isEqualTo(LIMIT - 1);
    }
  }
}
