package io.kringle.spring.cache;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The changes of one Spring transaction to one cache. Holds the text of each key and a copy of each
 * value, because the caller may go on to change them. Confined to the transaction's thread.
 */
final class PendingChanges implements TransactionSynchronization {
  /** Beyond this, the changes are forgotten and the cache is cleared, which is always safe. */
  private static final int MAX_KEYS = 10_000;

  private final RingCache shared;

  /** An empty value evicts. Applied after the commit, and after the clearing. */
  private final Map<String, Optional<Cached>> changes = new LinkedHashMap<>();

  /** The keys whose shared entries may hold uncommitted data. */
  private final Set<String> loaded = new HashSet<>();

  private boolean clears;
  private boolean hasOverflowed;

  private PendingChanges(RingCache shared) {
    this.shared = shared;
  }

  /** Returns null unless the thread is in a transaction that may write. */
  static @Nullable PendingChanges ofCurrentTransaction(RingCache shared) {
    if (!TransactionSynchronizationManager.isSynchronizationActive()
        || !TransactionSynchronizationManager.isActualTransactionActive()
        || TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
      return null;
    }
    // Spring suspends synchronizations with their transaction, so an inner one gets its own.
    for (TransactionSynchronization each :
        TransactionSynchronizationManager.getSynchronizations()) {
      if (each instanceof PendingChanges pending && pending.shared == shared) {
        return pending;
      }
    }
    PendingChanges pending = new PendingChanges(shared);
    TransactionSynchronizationManager.registerSynchronization(pending);
    return pending;
  }

  /** Returns whether the transaction has changed the key, and so must not use the shared entry. */
  boolean covers(Object key) {
    return clears || changes.containsKey(CacheKeys.of(key));
  }

  @Nullable Cached valueOf(Object key) {
    return changes.getOrDefault(CacheKeys.of(key), Optional.empty()).orElse(null);
  }

  void put(Object key, Cached copy) {
    add(key, Optional.of(copy));
  }

  void evict(Object key) {
    add(key, Optional.empty());
  }

  private void add(Object key, Optional<Cached> value) {
    String text = CacheKeys.of(key);
    if (!hasOverflowed) {
      changes.put(text, value);
      limit();
    }
  }

  void clear() {
    changes.clear();
    clears = true;
  }

  void evictUnlessCommitted(Object key) {
    loaded.add(CacheKeys.of(key));
    limit();
  }

  private void limit() {
    if (changes.size() + loaded.size() > MAX_KEYS) {
      hasOverflowed = true;
      loaded.clear();
      clear();
    }
  }

  @Override
  public void savepointRollback(Object savepoint) {
    distrustValues();
  }

  private void distrustValues() {
    changes.replaceAll((text, change) -> Optional.empty());
    loaded.forEach(text -> changes.put(text, Optional.empty()));
  }

  /**
   * Applies the changes here, because Spring only logs an exception of {@link #afterCompletion}.
   */
  @Override
  public void afterCommit() {
    apply();
  }

  /** After a commit, applies what later callbacks have changed, and what a failure has left. */
  @Override
  public void afterCompletion(int status) {
    if (status == STATUS_ROLLED_BACK) {
      changes.clear();
      clears = hasOverflowed;
    }
    if (status != STATUS_COMMITTED) {
      distrustValues();
    }
    apply();
  }

  private void apply() {
    if (clears) {
      shared.clear();
      clears = false;
      hasOverflowed = false;
    }
    for (var rest = changes.entrySet().iterator(); rest.hasNext(); rest.remove()) {
      Map.Entry<String, Optional<Cached>> change = rest.next();
      String text = change.getKey();
      change
          .getValue()
          .ifPresentOrElse(value -> shared.putText(text, value), () -> shared.evictText(text));
    }
  }
}
