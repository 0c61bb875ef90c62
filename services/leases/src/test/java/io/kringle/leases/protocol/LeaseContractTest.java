package io.kringle.leases.protocol;

import io.kringle.leases.messages.LeaseMessage.Applied;
import io.kringle.leases.messages.LeaseMessage.ChangePool;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.testing.ServiceContract;

/** Uses a pool, because the items of a lease that nobody renews change by themselves. */
final class LeaseContractTest extends ServiceContract<Applied> {
  @Override
  protected Id collection() {
    return LeaseShards.ALL.collectionOf("pool");
  }

  @Override
  protected LeaderRequest<Applied> command(Peer sender) {
    return new ChangePool("pool", "resource", true);
  }

  @Override
  protected LeaderRequest<?> cleanup(Peer sender, Applied response) {
    return new ChangePool("pool", "resource", false);
  }
}
