package io.kringle.spring;

import static io.kringle.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.Kringle;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests ShedLock's contract for providers on a real node. */
@Tag("integration")
final class KringleLockProviderTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration MONTH = Duration.ofDays(30);
  private static final Kringle NODE = Kringle.builder().set("store.timeout", "1m").startAndWait();

  @AfterAll
  static void stop() {
    NODE.close();
  }

  private static Optional<SimpleLock> lock(String name, Duration atMost, Duration atLeast) {
    return new KringleLockProvider(NODE)
        .lock(new LockConfiguration(ClockProvider.now(), name, atMost, atLeast));
  }

  private static Duration expiry(String name) {
    return NODE.store().get(".shedlock/" + name).await().timeToLive().orElseThrow();
  }

  @Test
  void aLockIsExclusiveUntilItIsUnlocked() {
    SimpleLock first = lock("plain", MONTH, Duration.ZERO).orElseThrow();
    assertThat(lock("plain", HOUR, Duration.ZERO)).isEmpty();
    assertThat(expiry("plain")).isBetween(MONTH.minus(HOUR), MONTH.plus(HOUR));

    first.unlock();
    assertThat(lock("plain", Duration.ofDays(100_000), Duration.ZERO)).isPresent();
  }

  @Test
  void theLockOfAHungJobExpiresAndCannotAffectItsSuccessor() {
    SimpleLock hung = lock("hung", Duration.ofMillis(50), Duration.ZERO).orElseThrow();
    await().until(() -> lock("hung", HOUR, Duration.ZERO).isPresent());

    hung.unlock();
    assertThat(lock("hung", HOUR, Duration.ZERO)).isEmpty();
  }

  @Test
  void anEarlyUnlockKeepsTheLockForTheMinimumTime() {
    lock("short", MONTH, HOUR).orElseThrow().unlock();

    assertThat(expiry("short")).isBetween(HOUR.dividedBy(2), HOUR.multipliedBy(2));
  }

  @Test
  void onlyALockThatHasNotExpiredCanBeExtended() {
    SimpleLock first = lock("long", HOUR, Duration.ZERO).orElseThrow();
    SimpleLock extended = first.extend(MONTH, Duration.ZERO).orElseThrow();
    assertThat(expiry("long")).isGreaterThan(MONTH.minus(HOUR));

    SimpleLock brief = extended.extend(Duration.ofMillis(50), Duration.ZERO).orElseThrow();
    await().until(() -> !NODE.store().get(".shedlock/long").await().isPresent());
    assertThat(brief.extend(HOUR, Duration.ZERO)).isEmpty();
  }

  @Test
  void anInterruptedCallerLeavesNoLockBehind() {
    Thread.currentThread().interrupt();
    try {
      // The write may win the race with the interrupt.
      lock("interrupted", MONTH, Duration.ZERO).orElseThrow().unlock();
    } catch (LockException expected) {
      assertThat(expected).hasMessageContaining("interrupted while waiting");
    }
    assertThat(Thread.interrupted()).isTrue();

    await().until(() -> lock("interrupted", HOUR, Duration.ZERO).isPresent());
  }

  @Test
  void aFailureOfTheStoreIsALockException() {
    assertThatExceptionOfType(LockException.class)
        .isThrownBy(() -> lock("x".repeat(2_000), HOUR, Duration.ZERO))
        .withMessageContaining("cannot write the lock");
  }
}
