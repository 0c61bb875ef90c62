package io.kringle.replication.ledgers;

import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;

/** Notifies the listeners of append-only logs in registration order, and sums their subscribers. */
public final class LedgerListeners {
  private final List<Ledgers.Listener> listeners = new ArrayList<>();

  public void add(Ledgers.Listener listener) {
    listeners.add(listener);
  }

  public int onAppended(Id ledger, List<Ledgers.Item> items) {
    int audience = 0;
    for (Ledgers.Listener listener : listeners) {
      audience += listener.onAppended(ledger, items);
    }
    return audience;
  }

  public int audience(Id ledger) {
    return listeners.stream().mapToInt(listener -> listener.audience(ledger)).sum();
  }

  public void onLeadershipChanged() {
    listeners.forEach(Ledgers.Listener::onLeadershipChanged);
  }
}
