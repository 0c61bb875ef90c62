package io.kringle.pubsub.protocol.durable;

import io.kringle.Retention;
import io.kringle.common.Async;
import io.kringle.pubsub.messages.TreeMessage.TakenOver;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerName;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Tracks the durable subscriptions of this node's subscribers; each has one subscriber at most.
 *
 * <p>Each subscription has its own ledger.
 */
public final class DurableSubscriptions {

  /** Lets the ledger of a deleted subscription expire. */
  private static final Retention NOTHING = new Retention(1, 1, Duration.ofMillis(1));

  private final TopicsContext context;
  private final Map<LedgerName, DurableSubscription> held = new LinkedHashMap<>();

  public DurableSubscriptions(TopicsContext context) {
    this.context = context;
  }

  public static LedgerName ledger(String topic, String name) {
    return LedgerName.of(topic, name);
  }

  /** Registers the new holder, and evicts any former local holder. */
  void hold(DurableSubscription durable) {
    DurableSubscription former = held.put(durable.ledger(), durable);
    if (former != null) {
      former.takenOver(durable.term());
    }
  }

  void letGo(DurableSubscription durable) {
    held.remove(durable.ledger(), durable);
  }

  void notifyHolder(Peer peer, TakenOver notice) {
    if (context.isSelf(peer.id())) {
      context.later(() -> takenOver(notice));
    } else {
      context.world().send(peer, notice);
    }
  }

  public void takenOver(TakenOver notice) {
    DurableSubscription here = held.get(ledger(notice.topic(), notice.name()));
    if (here != null) {
      here.takenOver(notice.term());
    }
  }

  /** Deletes a subscription and notifies its holder. The result is whether it existed. */
  public Async<Boolean> forget(String topic, String name) {
    return context
        .read(ledger(topic, name), 0)
        .map(DurableState::of)
        .then(state -> state.offset().isEmpty() ? Async.of(false) : forget(topic, name, state));
  }

  private Async<Boolean> forget(String topic, String name, DurableState state) {
    LedgerName ledger = ledger(topic, name);
    DurableEntry entry =
        new DurableEntry(DurableEntry.ACQUIRE, DurableEntry.DELETED, 0, context.self());
    return context
        .append(ledger, entry.encode())
        .map(
            appended -> {
              TakenOver notice = new TakenOver(topic, name, appended.sequence());
              state.holder().ifPresent(peer -> notifyHolder(peer, notice));
              // If this fails, only one small entry remains.
              context.retain(ledger, NOTHING).start(kept -> {});
              return true;
            });
  }
}
