package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Pending;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Bytes;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.testing.ServiceContract;
import java.util.Optional;
import java.util.stream.IntStream;

class CatalogServiceContractTest extends ServiceContract<Pending> {
  private static final Manifest BLOB = Manifest.of(1, new byte[Manifest.HASH_BYTES]);

  @Override
  protected Id collection() {
    return CatalogShards.ALL.collection(CatalogShards.of(BLOB.id()));
  }

  @Override
  protected LeaderRequest<Pending> command(Peer sender) {
    return begin(sender, BLOB);
  }

  /** The first entry expires during the outage, so only another put has a visible effect. */
  @Override
  protected LeaderRequest<?> cleanup(Peer sender, Pending response) {
    return IntStream.range(2, 16_000)
        .mapToObj(length -> Manifest.of(length, new byte[Manifest.HASH_BYTES]))
        .filter(other -> CatalogShards.of(other.id()) == CatalogShards.of(BLOB.id()))
        .map(other -> begin(sender, other))
        .findFirst()
        .orElseThrow();
  }

  private static LeaderRequest<Pending> begin(Peer sender, Manifest blob) {
    BlobMessage.Put put = new BlobMessage.Put(sender, blob.id(), 1, false, Optional.empty());
    return new BlobMessage.BeginPut(put, Bytes.of(blob.encode()), 1);
  }
}
