package io.kringle.pubsub.protocol.durable;

import io.kringle.Retention;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.messages.TreeMessage.TakenOver;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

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

  /** Deletes a subscription and notifies its holder; {@code done} receives whether it existed. */
  public void forget(String topic, String name, Consumer<Result<Boolean>> done) {
    Id ledger = ledger(topic, name);
    context.read(
        ledger,
        0,
        read -> read.proceed(done, page -> forget(topic, name, DurableState.of(page), done)));
  }

  private void forget(
      String topic, String name, DurableState state, Consumer<Result<Boolean>> done) {
    if (state.offset().isEmpty()) {
      done.accept(Result.ok(false));
      return;
    }
    Id ledger = ledger(topic, name);
    DurableEntry entry =
        new DurableEntry(DurableEntry.ACQUIRE, DurableEntry.DELETED, 0, context.self());
    context.append(
        ledger,
        entry.encode(),
        appended -> {
          if (appended instanceof Result.Ok<Ledgers.Appended> ok) {
            TakenOver notice = new TakenOver(topic, name, ok.value().sequence());
            state.holder().ifPresent(peer -> notifyHolder(peer, notice));
            // If this fails, only one small entry remains.
            context.retain(ledger, NOTHING, kept -> {});
          }
          done.accept(appended.map(sequence -> true));
        });
  }

  static Failure lost(String topic, String name) {
    return Failure.of(
        Failure.Kind.REFUSED,
        "the durable subscription '"
            + name
            + "' to '"
            + topic
            + "' was taken over by another subscriber, or deleted");
  }
}
