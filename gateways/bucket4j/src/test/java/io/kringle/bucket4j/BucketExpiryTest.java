package io.kringle.bucket4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.TokensInheritanceStrategy;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.kringle.Kringle;
import io.kringle.StoreEntry;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When buckets expire under default settings. */
@Tag("integration")
final class BucketExpiryTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final TokensInheritanceStrategy AS_IS = TokensInheritanceStrategy.AS_IS;

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().seed(1).nodes(1).start();
  private final KringleProxyManager buckets =
      KringleProxyManager.builder(ring.node(0), "limits").build();

  @AfterEach
  void stop() {
    ring.close();
  }

  private static Bandwidth limit(long tokens, int minutes) {
    return Bandwidth.builder()
        .capacity(tokens)
        .refillGreedy(tokens, Duration.ofMinutes(minutes))
        .build();
  }

  private static BucketConfiguration of(Bandwidth... limits) {
    return new BucketConfiguration(List.of(limits));
  }

  private static BucketConfiguration startingWith(long tokens) {
    return of(
        Bandwidth.builder().capacity(10).refillGreedy(10, MINUTE).initialTokens(tokens).build());
  }

  private Bucket bucket(BucketConfiguration configuration) {
    return buckets.getProxy("ada", () -> configuration);
  }

  private StoreEntry record() {
    return ring.node(0).store().get("limits/ada").await();
  }

  private void assertExpiresIn(int minutes) {
    assertThat(record().timeToLive().orElseThrow())
        .isCloseTo(Duration.ofMinutes(minutes), Duration.ofSeconds(2));
  }

  private void assertStays() {
    assertThat(record().isPresent()).isTrue();
    assertThat(record().timeToLive()).isEmpty();
  }

  @Test
  void anIdleBucketGoesAwayAMinuteAfterItIsFull() {
    Bucket bucket = bucket(of(limit(10, 1)));
    bucket.tryConsume(10);

    ring.run(Duration.ofSeconds(118));
    assertThat(record().isPresent()).isTrue();
    ring.run(Duration.ofSeconds(4));
    assertThat(record().isPresent()).isFalse();
    assertThat(bucket.tryConsumeAsMuchAsPossible()).isEqualTo(10);
  }

  @Test
  void theSlowestLimitAndAnOverdraftDelayTheExpiry() {
    Bucket bucket = bucket(of(limit(10, 1), limit(100, 1_000)));

    bucket.tryConsume(10);
    assertExpiresIn(101);
    bucket.consumeIgnoringRateLimits(190);
    assertExpiresIn(2_001);
  }

  @Test
  void tokensAboveTheCapacityStayUntilTheyAreUsed() {
    Bucket bucket = bucket(of(limit(10, 1)));

    bucket.forceAddTokens(5);
    assertStays();
    bucket.tryConsume(15);
    assertExpiresIn(2);
  }

  @Test
  void aBucketThatWouldStartWithMoreThanItsCapacityStays() {
    bucket(startingWith(20)).tryConsume(20);

    assertStays();
  }

  @Test
  void aBucketThatWouldStartWithLessThanItsCapacityStaysForADay() {
    bucket(startingWith(0)).tryConsume(1);

    assertExpiresIn(24 * 60 + 1);
  }

  @Test
  void aReplacedConfigurationStays() {
    Bucket bucket = bucket(of(limit(10, 1)));

    bucket.replaceConfiguration(of(limit(2, 1)), AS_IS);
    assertStays();
    assertThat(bucket.tryConsumeAsMuchAsPossible()).isEqualTo(2);
    assertStays();
  }

  @Test
  void aConfigurationThatIsReplacedByAnEqualOneExpires() {
    Bucket bucket = bucket(of(limit(10, 1)));
    bucket.tryConsume(10);

    bucket.replaceConfiguration(of(limit(10, 1)), AS_IS);
    assertExpiresIn(2);
  }

  @Test
  void aConfigurationThatIsReplacedImplicitlyExpires() {
    bucket(of(limit(10, 1))).replaceConfiguration(of(limit(2, 1)), AS_IS);

    buckets
        .builder()
        .withImplicitConfigurationReplacement(1, AS_IS)
        .build("ada", () -> of(limit(2, 5)))
        .tryConsume(2);
    assertExpiresIn(6);
  }

  @Test
  void aStrategyOverridesTheDefault() {
    KringleProxyManager.builder(ring.node(0), "limits")
        .expirationAfterWrite(ExpirationAfterWriteStrategy.none())
        .build()
        .getProxy("ada", () -> of(limit(10, 1)))
        .tryConsume(1);

    assertStays();
  }
}
