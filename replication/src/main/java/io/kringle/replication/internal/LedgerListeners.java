package io.kringle.replication.internal;

import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;

/** Notifies the listeners of append-only logs in registration order, and sums their subscribers. */
final class LedgerListeners implements Ledgers.Listener {
  private final List<Ledgers.Listener> listeners = new ArrayList<>();

  void add(Ledgers.Listener listener) {
    listeners.add(listener);
  }

  @Override
  public int onAppended(Id ledger, List<Ledgers.Item> items) {
    int audience = 0;
    for (Ledgers.Listener listener : listeners) {
      audience += listener.onAppended(ledger, items);
    }
    return audience;
  }

  @Override
  public int audience(Id ledger) {
    int audience = 0;
    for (Ledgers.Listener listener : listeners) {
      audience += listener.audience(ledger);
    }
    return audience;
  }

  @Override
  public void onLeadershipChanged() {
    listeners.forEach(Ledgers.Listener::onLeadershipChanged);
  }
}
