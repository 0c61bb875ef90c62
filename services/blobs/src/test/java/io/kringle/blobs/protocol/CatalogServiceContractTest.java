package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Pending;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Bytes;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.testing.ServiceContract;
import java.util.Optional;

class CatalogServiceContractTest extends ServiceContract<Pending> {
  private static final Manifest BLOB = Manifest.of(1, new byte[Manifest.HASH_BYTES]);

  @Override
  protected Id collection() {
    return CatalogTable.COLLECTION;
  }

  @Override
  protected LeaderRequest<Pending> command(Peer sender) {
    return begin(sender, BLOB);
  }

  /** The first entry expires during the outage, so only another put has a visible effect. */
  @Override
  protected LeaderRequest<?> cleanup(Peer sender, Pending response) {
    return begin(sender, Manifest.of(2, new byte[Manifest.HASH_BYTES]));
  }

  private static LeaderRequest<Pending> begin(Peer sender, Manifest blob) {
    BlobMessage.Put put =
        new BlobMessage.Put(sender, blob.id(), 1, Optional.empty(), Optional.empty());
    return new BlobMessage.BeginPut(put, Bytes.of(blob.encode()), 1);
  }
}
