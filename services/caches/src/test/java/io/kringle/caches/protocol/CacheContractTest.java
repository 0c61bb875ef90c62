package io.kringle.caches.protocol;

import io.kringle.caches.messages.CacheKey;
import io.kringle.caches.messages.CacheMessage;
import io.kringle.common.Bytes;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.testing.ServiceContract;

final class CacheContractTest extends ServiceContract<CacheMessage.Written> {

  private static final CacheKey KEY = new CacheKey("prices", "apple");

  @Override
  protected Id collection() {
    return CacheLayout.shardOf(KEY);
  }

  @Override
  protected LeaderRequest<CacheMessage.Written> command(Peer sender) {
    return new CacheMessage.Put(
        KEY, Bytes.utf8("5"), new CacheMessage.Retention(600_000, 0), true, 0);
  }

  @Override
  protected LeaderRequest<?> cleanup(Peer sender, CacheMessage.Written response) {
    return new CacheMessage.Invalidate(KEY, 0);
  }
}
