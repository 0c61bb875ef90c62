package io.kringle.replication.service;

import io.kringle.replication.service.CollectionView.Found;
import io.kringle.replication.service.CollectionView.WriteBatch;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;

/**
 * Remembers the keys by which a replicated service recognizes repeated requests, each until its
 * time. A key is an item under a prefix, and takes no heap, so no count ends it early. The only
 * limit is the store's space: a service {@linkplain WriteBatch#markAddsData marks} the batch that
 * admits new work, and that batch is rejected when space is low.
 *
 * <p>The state calls {@link #sweep} from its own, and must not be idle while that {@linkplain
 * #isSweeping runs}.
 *
 * @param <T> what is stored with a key
 */
public final class ExpiringKeys<T extends Message> {
  private static final int PAGE_ITEMS = 512;
  private static final Duration PAGE_PAUSE = Duration.ofMillis(5);

  /** Slows a sweep down to 4 000 keys a second where it finds nothing to remove. */
  private static final Duration PAUSE_PER_KEPT_KEY = Duration.ofNanos(250_000);

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  private final ServiceContext context;
  private final String prefix;
  private final Class<T> type;
  private final ToLongFunction<T> expires;
  private final BiFunction<String, T, List<String>> dependents;
  private boolean isSweeping;

  /**
   * Creates the view of the keys under a prefix.
   *
   * @param expires returns the last millisecond of a key, by {@link ServiceContext#time}
   * @param dependents returns the other items that are removed with a key. It must read no item
   */
  public ExpiringKeys(
      ServiceContext context,
      String prefix,
      Class<T> type,
      ToLongFunction<T> expires,
      BiFunction<String, T, List<String>> dependents) {
    this.context = context;
    this.prefix = prefix;
    this.type = type;
    this.expires = expires;
    this.dependents = dependents;
  }

  /** Returns what is stored with a key; empty if the key is unknown or has expired. */
  public Optional<T> find(String key) {
    return context.items().find(type, prefix + key).filter(this::isCurrent);
  }

  /** As {@link #find(String)}, once a batch is accepted. */
  public Optional<T> find(String key, WriteBatch batch) {
    return context.items().find(type, prefix + key, batch).filter(this::isCurrent);
  }

  private boolean isCurrent(T item) {
    return expires.applyAsLong(item) >= context.time();
  }

  /** Adds a key to a batch. */
  public void put(WriteBatch batch, String key, T item) {
    batch.put(prefix + key, item);
  }

  /**
   * Adds the removal of a stored key to a batch, expired or not. A request that reuses the key must
   * call this first, or a sweep would remove the dependents that it stores.
   */
  public void remove(WriteBatch batch, String key) {
    context.items().find(type, prefix + key).ifPresent(item -> remove(batch, key, item));
  }

  private void remove(WriteBatch batch, String key, T item) {
    batch.remove(prefix + key);
    dependents.apply(key, item).forEach(batch::remove);
  }

  public boolean isSweeping() {
    return isSweeping;
  }

  /** Starts to remove the expired keys, a page at a time, unless that is under way. */
  public void sweep() {
    if (!isSweeping) {
      isSweeping = true;
      sweepFrom(prefix);
    }
  }

  private void sweepFrom(String from) {
    context.whenLoaded(() -> page(from), () -> removeExpired(from));
  }

  private List<Found<T>> page(String from) {
    return context.items().from(type, prefix, from, PAGE_ITEMS);
  }

  private void removeExpired(String from) {
    List<Found<T>> page = page(from);
    WriteBatch batch = context.items().batch();
    int visited = 0;
    int kept = 0;
    while (visited < page.size() && batch.hasCapacity()) {
      Found<T> found = page.get(visited++);
      if (isCurrent(found.item())) {
        kept++;
      } else {
        remove(batch, found.key().substring(prefix.length()), found.item());
      }
    }
    if (!batch.isEmpty() && context.items().change(batch).isPresent()) {
      // To start over would never reach the last keys of a busy collection.
      context.after(RETRY_PAUSE, () -> sweepFrom(from));
    } else if (visited == page.size() && visited < PAGE_ITEMS) {
      isSweeping = false;
    } else {
      String last = page.get(visited - 1).key();
      Duration pause = PAGE_PAUSE.plus(PAUSE_PER_KEPT_KEY.multipliedBy(kept));
      context.items().whenCommitted(() -> context.after(pause, () -> sweepFrom(last)));
    }
  }
}
