package io.kringle.spring.cache;

import io.kringle.CacheLookup.Miss;
import io.kringle.KringleException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The changes of one Spring transaction to one cache. Holds the text of each key and a copy of each
 * value, because the caller may go on to change them. Confined to the transaction's thread, apart
 * from {@link OpenCall}.
 */
final class PendingChanges implements TransactionSynchronization {
  /** Beyond this, the changes are forgotten and the cache is cleared, which is always safe. */
  private static final int MAX_KEYS = 10_000;

  private final RingCache shared;

  /** An empty value evicts. Applied after the commit, and after the clearing. */
  private final Map<String, Optional<Cached>> changes = new LinkedHashMap<>();

  /** The misses for which values of {@link #changes} were loaded. Invariant: has no other keys. */
  private final Map<String, Miss<Cached>> misses = new HashMap<>();

  /** The keys whose shared entries may hold uncommitted data. */
  private final Set<String> loaded = new HashSet<>();

  /** The changes from other threads, at most one for each {@link OpenCall}. Guarded by this. */
  private final List<Runnable> handedOver = new ArrayList<>();

  /** Guarded by this. */
  private boolean hasEnded;

  /** Counts the rollbacks, also to a savepoint. Guarded by this. */
  private int rollbacks;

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
        pending.takeOver();
        return pending;
      }
    }
    PendingChanges pending = new PendingChanges(shared);
    TransactionSynchronizationManager.registerSynchronization(pending);
    return pending;
  }

  synchronized OpenCall newCall() {
    return new OpenCall(rollbacks);
  }

  private synchronized void takeOver() {
    handedOver.forEach(Runnable::run);
    handedOver.clear();
  }

  /** Returns whether the transaction has changed the key, and so must not use the shared entry. */
  boolean covers(Object key) {
    return coversText(CacheKeys.of(key));
  }

  private boolean coversText(String text) {
    return clears || changes.containsKey(text);
  }

  /** Returns whether the transaction keeps no more values, and is going to clear the cache. */
  boolean hasOverflowed() {
    return hasOverflowed;
  }

  @Nullable Cached valueOf(Object key) {
    return changes.getOrDefault(CacheKeys.of(key), Optional.empty()).orElse(null);
  }

  void put(Object key, Cached copy) {
    add(CacheKeys.of(key), Optional.of(copy));
  }

  void evict(Object key) {
    add(CacheKeys.of(key), Optional.empty());
  }

  void add(String text, Optional<Cached> value) {
    if (!hasOverflowed) {
      changes.put(text, value);
      misses.remove(text);
      limit();
    }
  }

  /** Adds a loaded value, unless the transaction has changed the key during the load. */
  void fill(String text, Miss<Cached> miss, Cached copy) {
    if (!coversText(text)) {
      changes.put(text, Optional.of(copy));
      misses.put(text, miss);
      limit();
    }
  }

  void clear() {
    changes.clear();
    misses.clear();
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

  private synchronized void distrustValues() {
    rollbacks++;
    changes.keySet().removeAll(misses.keySet());
    misses.clear();
    changes.replaceAll((text, change) -> Optional.empty());
    loaded.forEach(text -> changes.put(text, Optional.empty()));
  }

  /**
   * Applies the changes here, because Spring only logs an exception of {@link #afterCompletion}.
   */
  @Override
  public void afterCommit() {
    takeOver();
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
    synchronized (this) {
      hasEnded = true;
      takeOver();
    }
    try {
      apply();
    } catch (KringleException failure) {
      changes.keySet().forEach(shared.stale::evict);
      throw failure;
    }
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
      Miss<Cached> miss = misses.get(text);
      if (miss != null) {
        shared.fill(miss, change.getValue().orElseThrow());
        misses.remove(text);
      } else {
        change
            .getValue()
            .ifPresentOrElse(value -> shared.putText(text, value), () -> shared.evictText(text));
      }
    }
  }

  /** A call that began in this transaction, and may end elsewhere or later. Thread-safe. */
  final class OpenCall {
    private final int rollbacksAtStart;

    private OpenCall(int rollbacksAtStart) {
      this.rollbacksAtStart = rollbacksAtStart;
    }

    boolean beganIn(@Nullable PendingChanges transaction) {
      return transaction == PendingChanges.this;
    }

    boolean isRolledBack() {
      synchronized (PendingChanges.this) {
        return rollbacks != rollbacksAtStart;
      }
    }

    /** Has the transaction's thread make a change. Returns false if the transaction has ended. */
    boolean handOver(Consumer<PendingChanges> change) {
      synchronized (PendingChanges.this) {
        if (!hasEnded) {
          handedOver.add(() -> change.accept(PendingChanges.this));
        }
        return !hasEnded;
      }
    }
  }
}
