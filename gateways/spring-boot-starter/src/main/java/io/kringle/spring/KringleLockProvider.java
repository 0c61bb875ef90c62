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
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Keeps ShedLock's locks in the replicated store, as records under {@code .shedlock/} that expire.
 * Thread-safe. Locking, extending and unlocking block, and throw {@link LockException} if the store
 * fails or the thread is interrupted. A lock that may then be left behind is removed in the
 * background.
 *
 * <p>A lease would not fit: it lasts as long as its node, whereas a ShedLock lock must expire on a
 * live node and outlast a dead one.
 */
public final class KringleLockProvider implements ExtensibleLockProvider {

  private static final String PREFIX = ".shedlock/";
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final Duration MIN_EXPIRY = Duration.ofMillis(1);
  private static final Duration MAX_EXPIRY = Duration.ofDays(36_500);

  private final Kringle node;
  private final String keyPrefix;

  /** Creates a provider whose lock names have no prefix, and so hold in the whole ring. */
  public KringleLockProvider(Kringle node) {
    this(node, "");
  }

  /**
   * Creates a provider that uses the store of the given node.
   *
   * @param prefix precedes the name of each lock; providers with one prefix share their locks
   */
  public KringleLockProvider(Kringle node, String prefix) {
    this.node = node;
    keyPrefix = PREFIX + prefix;
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration lock) {
    // Unique, so that a cleanup cannot remove the lock of another thread on this node.
    byte[] owner = (node.id() + "/" + UUID.randomUUID()).getBytes(UTF_8);
    KringleFuture<WriteResult> write =
        node.store()
            .put(key(lock), owner, WriteCondition.ABSENT, expiryAt(lock.getLockAtMostUntil()));
    try {
      return hold(lock, owner, write);
    } catch (LockException unknown) {
      Instant now = ClockProvider.now();
      var _ =
          write.whenComplete((late, failure) -> free(lock, owner, now, lock.getLockAtMostUntil()));
      throw unknown;
    }
  }

  private Optional<SimpleLock> hold(
      LockConfiguration lock, byte[] owner, KringleFuture<WriteResult> write) {
    WriteResult result = await(lock, write);
    return result.written()
        ? Optional.of(new Held(lock, owner, result.version()))
        : Optional.empty();
  }

  /** Ends a lock at the given version, but not before {@code earliest}. */
  private KringleFuture<WriteResult> end(LockConfiguration lock, long version, Instant earliest) {
    return earliest.isAfter(ClockProvider.now())
        ? expire(lock, version, earliest)
        : node.store().deleteIfVersion(key(lock), version);
  }

  private KringleFuture<WriteResult> expire(LockConfiguration lock, long version, Instant end) {
    return node.store().setExpiry(key(lock), WriteCondition.version(version), expiryAt(end));
  }

  /** Ends an owner's lock in the background, and retries until it has expired anyway. */
  private void free(LockConfiguration lock, byte[] owner, Instant earliest, Instant latest) {
    var _ =
        node.store()
            .get(key(lock))
            .thenCompose(entry ->
                entry.value().filter(value -> Arrays.equals(value, owner)).isPresent()
                    ? end(lock, entry.version(), earliest).thenApply(WriteResult::written)
                    : CompletableFuture.completedFuture(true))
            .whenComplete((isFree, failure) -> {
              if ((failure != null || !isFree) && ClockProvider.now().isBefore(latest)) {
                node.clock().after(RETRY_DELAY, () -> free(lock, owner, earliest, latest));
              }
            });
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

  private String key(LockConfiguration lock) {
    return keyPrefix + lock.getName();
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

    private final byte[] owner;
    private final long version;

    /** The latest expiry that may have been written. */
    private Instant latest;

    Held(LockConfiguration lock, byte[] owner, long version) {
      super(lock);
      this.owner = owner;
      this.version = version;
      latest = lock.getLockAtMostUntil();
    }

    @Override
    protected void doUnlock() {
      Instant earliest = lockConfiguration.getLockAtLeastUntil();
      boolean isUnlocked = false;
      try {
        isUnlocked = await(lockConfiguration, end(lockConfiguration, version, earliest)).written();
      } finally {
        // An extension with an unknown outcome may have changed the version.
        if (!isUnlocked) {
          free(lockConfiguration, owner, earliest, latest);
        }
      }
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
      Instant end = extended.getLockAtMostUntil();
      latest = end.isAfter(latest) ? end : latest;
      return hold(extended, owner, expire(lockConfiguration, version, end));
    }
  }
}
