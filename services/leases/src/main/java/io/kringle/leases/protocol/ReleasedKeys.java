package io.kringle.leases.protocol;

import io.kringle.common.Deduplication;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.leases.messages.LeaseItem;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.ExpiringKeys;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceContext;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;

/**
 * Remembers the idempotency keys of released leases, on disk. A late copy of such a request would
 * otherwise take the lease again, for a holder that no longer listens.
 */
final class ReleasedKeys {
  private static final String PREFIX = "e";

  private static final Failure RELEASED =
      Failure.of(
          Failure.Kind.NOT_HELD,
          "the lease of this idempotency key was released; acquire it with a new key");

  private static final Failure REUSED = Failure.of(Failure.Kind.INVALID, RequestKey.REUSED);

  private final ServiceContext context;
  private final ExpiringKeys<LeaseItem.Released> keys;

  ReleasedKeys(ServiceContext context) {
    this.context = context;
    keys =
        new ExpiringKeys<>(
            context,
            PREFIX,
            LeaseItem.Released.class,
            LeaseItem.Released::expires,
            (key, released) -> List.of());
  }

  private static String nameOf(LeaseMessage.Acquire request, RequestKey key) {
    return Id.ofKey(key.name() + request.kind() + request.name()).toString();
  }

  static void prefetch(LeaderRequest<?> request, ItemPrefetcher items) {
    if (request instanceof LeaseMessage.Acquire acquire) {
      acquire.key().ifPresent(key -> items.item(PREFIX + nameOf(acquire, key)));
    }
  }

  /** Returns why a request is rejected; empty unless the lease of its key was released. */
  Optional<Failure> rejection(LeaseMessage.Acquire request) {
    return request
        .key()
        .flatMap(key ->
            keys.find(nameOf(request, key))
                .map(known ->
                    RequestKey.differ(known.fingerprint(), key.fingerprint()) ? REUSED : RELEASED));
  }

  /** Adds the key of a request, if it has one, to the batch that releases its lease. */
  void add(LeaseMessage.Acquire request, CollectionView.WriteBatch batch) {
    long expires = context.time() + Deduplication.MIN_WINDOW.toMillis();
    request
        .key()
        .ifPresent(key ->
            keys.put(
                batch, nameOf(request, key), new LeaseItem.Released(expires, key.fingerprint())));
  }

  void sweep() {
    keys.sweep();
  }
}
