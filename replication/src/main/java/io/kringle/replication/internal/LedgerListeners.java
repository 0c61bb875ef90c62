package io.kringle.replication.internal;

import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;

/**
 * Notifies all listeners of ledgers, in the order of registration, and adds up their subscribers.
 */
final class LedgerListeners implements Ledgers.Desk {
  private final List<Ledgers.Desk> listeners = new ArrayList<>();

  void add(Ledgers.Desk listener) {
    listeners.add(listener);
  }

  @Override
  public int appended(Id ledger, List<Ledgers.Item> items) {
    int audience = 0;
    for (Ledgers.Desk listener : listeners) {
      audience += listener.appended(ledger, items);
    }
    return audience;
  }

  @Override
  public int audience(Id ledger) {
    int audience = 0;
    for (Ledgers.Desk listener : listeners) {
      audience += listener.audience(ledger);
    }
    return audience;
  }

  @Override
  public void changed() {
    listeners.forEach(Ledgers.Desk::changed);
  }
}
