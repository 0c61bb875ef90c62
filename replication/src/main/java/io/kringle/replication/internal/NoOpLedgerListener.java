package io.kringle.replication.internal;

import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import java.util.List;

/** Takes no notice of ledgers, for as long as nothing on this node listens to them. */
final class NoOpLedgerListener implements Ledgers.Desk {
  @Override
  public int appended(Id ledger, List<Ledgers.Item> items) {
    return 0;
  }

  @Override
  public int audience(Id ledger) {
    return 0;
  }

  @Override
  public void changed() {}
}
