package io.kringle.replication.internal;

import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import java.util.List;

/** Ignores ledger events while no listener is registered. */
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
