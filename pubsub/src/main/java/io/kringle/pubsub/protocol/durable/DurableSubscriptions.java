package io.kringle.pubsub.protocol.durable;

import io.kringle.Retention;
import io.kringle.common.Async;
import io.kringle.pubsub.messages.TreeMessage.TakenOver;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Tracks the durable subscriptions of this node's subscribers; each has one subscriber at most.
 *
 * <p>Each subscription has its own ledger. The id is the hash of topic and name, separated by a
 * byte that never occurs in UTF-8, so it cannot collide with a topic or another subscription.
 */
public final class DurableSubscriptions {
  private static final int BETWEEN = 0xFF;

  /** Lets the ledger of a deleted subscription expire. */
  private static final Retention NOTHING = new Retention(1, 1, Duration.ofMillis(1));

  private final TopicsContext context;
  private final Map<Id, DurableSubscription> held = new LinkedHashMap<>();

  public DurableSubscriptions(TopicsContext context) {
    this.context = context;
  }

  public static Id ledger(String topic, String name) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(topic.getBytes(StandardCharsets.UTF_8));
    bytes.write(BETWEEN);
    bytes.writeBytes(name.getBytes(StandardCharsets.UTF_8));
    return Id.hash(bytes.toByteArray());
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
      takenOver(notice);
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
    Id ledger = ledger(topic, name);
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
