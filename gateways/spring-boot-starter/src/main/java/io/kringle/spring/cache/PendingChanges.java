package io.kringle.spring.cache;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The changes of one Spring transaction to one cache. Confined to the transaction's thread. */
final class PendingChanges implements TransactionSynchronization {
  /** Beyond this, the changes are forgotten and the cache is cleared, which is always safe. */
  private static final int MAX_KEYS = 10_000;

  /** A null value evicts. */
  private record Change(Object key, @Nullable Cached value) {}

  private final Cache shared;

  /** By the text of the key. Applied after the commit, and after the clearing. */
  private final Map<String, Change> changes = new LinkedHashMap<>();

  /** The keys whose shared entries may hold uncommitted data. */
  private final Map<String, Object> loaded = new HashMap<>();

  private boolean clears;
  private boolean hasOverflowed;

  private PendingChanges(Cache shared) {
    this.shared = shared;
  }

  /** Returns null unless the thread is in a transaction that may write. */
  static @Nullable PendingChanges ofCurrentTransaction(Cache shared) {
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
    Change change = changes.get(CacheKeys.of(key));
    return change == null ? null : change.value();
  }

  void put(Object key, Cached value) {
    add(new Change(key, value));
  }

  void evict(Object key) {
    add(new Change(key, null));
  }

  private void add(Change change) {
    String text = CacheKeys.of(change.key());
    if (!hasOverflowed) {
      changes.put(text, change);
      limit();
    }
  }

  void clear() {
    changes.clear();
    clears = true;
  }

  void evictUnlessCommitted(Object key) {
    loaded.put(CacheKeys.of(key), key);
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
    changes.replaceAll((text, change) -> new Change(change.key(), null));
    loaded.forEach((text, key) -> changes.put(text, new Change(key, null)));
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
    for (Iterator<Change> rest = changes.values().iterator(); rest.hasNext(); rest.remove()) {
      Change change = rest.next();
      if (change.value() == null) {
        shared.evict(change.key());
      } else {
        shared.put(change.key(), change.value().get());
      }
    }
  }
}
