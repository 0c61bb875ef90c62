package io.kringle.leases.protocol;

import io.kringle.common.Deduplication;
import io.kringle.leases.messages.LeaseItem;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceContext;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Remembers the idempotency keys of released leases, on disk. A late copy of such a request would
 * otherwise take the lease again, for a holder that no longer listens.
 */
final class ReleasedKeys {
  private static final String PREFIX = "e";
  private static final int PAGE_ITEMS = 256;
  private static final Duration PAGE_PAUSE = Duration.ofMillis(100);

  private final ServiceContext context;
  private boolean isSweeping;

  ReleasedKeys(ServiceContext context) {
    this.context = context;
  }

  private static Optional<String> itemOf(LeaseMessage.Acquire request) {
    return request
        .key()
        .map(key -> PREFIX + Id.ofKey(key.name() + request.kind() + request.name()));
  }

  static void prefetch(LeaderRequest<?> request, ItemPrefetcher items) {
    if (request instanceof LeaseMessage.Acquire acquire) {
      itemOf(acquire).ifPresent(items::item);
    }
  }

  boolean contains(LeaseMessage.Acquire request) {
    return itemOf(request)
        .flatMap(item -> context.items().find(LeaseItem.Released.class, item))
        .filter(released -> released.expires() >= context.time())
        .isPresent();
  }

  /** Adds the key of a request, if it has one, to the batch that releases its lease. */
  void add(LeaseMessage.Acquire request, CollectionView.WriteBatch batch) {
    long expires = context.time() + Deduplication.MIN_WINDOW.toMillis();
    itemOf(request).ifPresent(item -> batch.put(item, new LeaseItem.Released(expires)));
  }

  /** Removes the expired keys, page by page. */
  void sweep() {
    if (!isSweeping) {
      isSweeping = true;
      sweepFrom(PREFIX);
    }
  }

  private void sweepFrom(String from) {
    context.whenLoaded(() -> page(from), () -> removeExpired(page(from)));
  }

  private List<CollectionView.Found<LeaseItem.Released>> page(String from) {
    return context.items().from(LeaseItem.Released.class, PREFIX, from, PAGE_ITEMS);
  }

  private void removeExpired(List<CollectionView.Found<LeaseItem.Released>> page) {
    CollectionView.WriteBatch batch = context.items().batch();
    page.stream()
        .filter(each -> each.item().expires() < context.time())
        .forEach(each -> batch.remove(each.key()));
    boolean isAccepted = batch.isEmpty() || context.items().change(batch).isEmpty();
    isSweeping = isAccepted && page.size() == PAGE_ITEMS;
    if (isSweeping) {
      context.after(PAGE_PAUSE, () -> sweepFrom(page.get(PAGE_ITEMS - 1).key()));
    }
  }
}
