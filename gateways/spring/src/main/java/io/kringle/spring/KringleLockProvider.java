package io.kringle.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.Names;
import io.kringle.WriteCondition;
import io.kringle.WriteResult;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Keeps ShedLock's locks in the replicated store, as records under {@code .shedlock/} that expire.
 * Thread-safe. Locking, extending and unlocking block, and throw {@link LockException} if the store
 * fails.
 *
 * <p>A lease would not fit: it lasts as long as its node, whereas a ShedLock lock must expire on a
 * live node and outlast a dead one.
 */
public final class KringleLockProvider implements ExtensibleLockProvider {

  private static final String PREFIX = ".shedlock/";
  private static final Duration MIN_EXPIRY = Duration.ofMillis(1);
  private static final Duration MAX_EXPIRY = Duration.ofDays(36_500);

  private final Kringle node;

  /** Creates a provider that uses the store of the given node. */
  public KringleLockProvider(Kringle node) {
    this.node = node;
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration lock) {
    return hold(
        lock,
        node.store()
            .put(
                key(lock),
                node.id().getBytes(UTF_8),
                WriteCondition.ABSENT,
                expiryAt(lock.getLockAtMostUntil())));
  }

  private Optional<SimpleLock> hold(LockConfiguration lock, KringleFuture<WriteResult> write) {
    WriteResult result = await(lock, write);
    return result.written() ? Optional.of(new Held(lock, result.version())) : Optional.empty();
  }

  private static WriteResult await(LockConfiguration lock, KringleFuture<WriteResult> write) {
    try {
      return write.await();
    } catch (KringleException failure) {
      throw new LockException(
          "cannot write the lock " + Names.abbreviate(lock.getName()) + ": " + failure.getMessage(),
          failure);
    }
  }

  private static String key(LockConfiguration lock) {
    return PREFIX + lock.getName();
  }

  /** Only durations leave this process, so the instances' clocks need not agree. */
  private static Optional<Duration> expiryAt(Instant end) {
    Duration left = Duration.between(ClockProvider.now(), end);
    return Optional.of(
        left.compareTo(MIN_EXPIRY) < 0
            ? MIN_EXPIRY
            : left.compareTo(MAX_EXPIRY) > 0 ? MAX_EXPIRY : left);
  }

  /** A key never repeats a version, so a lock that has expired cannot affect its successor. */
  private final class Held extends AbstractSimpleLock {

    private final long version;

    Held(LockConfiguration lock, long version) {
      super(lock);
      this.version = version;
    }

    @Override
    protected void doUnlock() {
      Instant earliest = lockConfiguration.getLockAtLeastUntil();
      await(
          lockConfiguration,
          earliest.isAfter(ClockProvider.now())
              ? expire(earliest)
              : node.store().deleteIfVersion(key(lockConfiguration), version));
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
      return hold(extended, expire(extended.getLockAtMostUntil()));
    }

    private KringleFuture<WriteResult> expire(Instant end) {
      return node.store()
          .setExpiry(key(lockConfiguration), WriteCondition.version(version), expiryAt(end));
    }
  }
}
