package io.kringle.pubsub.internal.tree;

import io.kringle.pubsub.internal.TopicsContext;
import io.kringle.pubsub.internal.cursor.RecentMessages;
import io.kringle.pubsub.internal.cursor.Subscribers;
import io.kringle.pubsub.internal.cursor.TopicLog;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.messages.TreeMessage.FetchRequest;
import io.kringle.pubsub.messages.TreeMessage.FetchResponse;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What flows through one node's place in the tree of a topic: messages come from the parent, or at
 * the root from the topic's ledger, and go on to the children and the subscribers, in order and
 * each once. What is missing is pulled from above; the root has all that is kept.
 */
final class TopicFlow {
  /** Bytes of messages in one answer to a pull, beyond the first message. */
  private static final int PULL_BYTES = 256 << 10;

  /** How often a pull is passed up before it is dropped; it is tried again. */
  private static final int MAX_HOPS = 64;

  /** For how many beats after its last message a topic counts as in use. */
  private static final int BUSY_BEATS = 5;

  private static final Duration PULL_PAUSE = Duration.ofMillis(200);

  private final TopicsContext context;
  private final String name;
  private final Id key;
  private final TopicLog log;
  private final ForwardQueue down;
  private final Subscribers subscribers;
  private final ParentLink up;
  private long usedAt;
  private long pulledAt;

  /** The last number that the parent is known to have. */
  private long target;

  TopicFlow(
      TopicsContext context,
      String name,
      Id key,
      TopicLog log,
      Children children,
      Subscribers subscribers,
      ParentLink up) {
    this.context = context;
    this.name = name;
    this.key = key;
    this.log = log;
    this.down = new ForwardQueue(context, name, children);
    this.subscribers = subscribers;
    this.up = up;
    this.usedAt = context.world().now();
    this.pulledAt = usedAt - PULL_PAUSE.toNanos();
  }

  /** The topic counts as in use from now on. */
  void used() {
    usedAt = context.world().now();
  }

  /** Whether messages came lately, so that a child that missed one must hear of it. */
  boolean isBusy() {
    return context.world().now() - usedAt <= BUSY_BEATS * context.config().tree().beat().toNanos();
  }

  /**
   * As the root: comes up to the ledger, of which this node has all that is decided.
   *
   * @return whether it could be read to its end
   */
  boolean readLedger() {
    Optional<Ledgers.Page> page = context.ledgers().readLocal(key, log.last());
    // A ledger that an operator has recovered from few replicas may have lost its end.
    page.filter(some -> !log.hasBegun() || log.last() > some.last())
        .ifPresent(some -> beginAgain(some.last()));
    while (page.filter(some -> log.last() < some.last()).isPresent()) {
      skipTo(page.get().first() - 1);
      page.get().items().forEach(item -> log.offer(numbered(item)));
      page = context.ledgers().readLocal(key, log.last());
    }
    down.send();
    return page.isPresent();
  }

  /**
   * What no node above remembers may still be in the ledger; subscribers that want it read it
   * there.
   */
  private void skipTo(long sequence) {
    log.skipTo(sequence);
    subscribers.advance();
  }

  private void beginAgain(long last) {
    log.begin(last);
    subscribers.rewind(last);
  }

  private static NumberedMessage numbered(Ledgers.Item item) {
    return new NumberedMessage(item.sequence(), item.payload());
  }

  /** As the root: items of the ledger were decided, in this order. */
  void appended(List<Ledgers.Item> items) {
    items.forEach(item -> log.offer(numbered(item)));
    down.send();
  }

  /** Messages from above. */
  void carried(List<NumberedMessage> messages) {
    messages.forEach(log::offer);
    down.send();
    pullIfBehind();
  }

  /** The parent, a new one or the one before, has everything up to {@code last}. */
  void setTarget(long last, boolean newParent) {
    target = newParent ? last : Math.max(target, last);
    if (!log.hasBegun()) {
      log.begin(last);
      down.send();
    }
  }

  long target() {
    return target;
  }

  /**
   * In order, once for each number: to this node's subscribers, and with all that this step brings
   * to the children.
   */
  void taken(NumberedMessage message) {
    usedAt = context.world().now();
    down.add(message);
    subscribers.deliver(message);
  }

  void checkInvariants() {
    down.checkInvariants();
  }

  /** Asks for what is missing, now and then. */
  void pullIfBehind() {
    Peer parent = up.parent();
    boolean behind = log.hasGap() || log.hasBegun() && log.last() < target;
    if (parent != null && behind && context.world().now() - pulledAt >= PULL_PAUSE.toNanos()) {
      pull(parent);
    }
  }

  private void pull(Peer parent) {
    pulledAt = context.world().now();
    context.counters().pulled++;
    context.world().send(parent, new FetchRequest(name, log.last(), context.self(), 0));
  }

  /** Answers if it remembers all that is asked for; else asks further up. */
  void pulled(FetchRequest pull, boolean isRoot) {
    RecentMessages history = log.history();
    Peer parent = up.parent();
    boolean remembers =
        log.hasBegun() && pull.after() >= history.base() && pull.after() < log.last();
    if (remembers) {
      List<NumberedMessage> found = history.after(pull.after(), PULL_BYTES);
      boolean more = found.get(found.size() - 1).sequence() < log.last();
      context.world().send(pull.requester(), new FetchResponse(name, pull.after(), found, more));
    } else if (isRoot) {
      context.ledgers().readLocal(key, pull.after()).ifPresent(page -> answer(pull, page));
    } else if (parent != null && pull.hops() < MAX_HOPS) {
      context
          .world()
          .send(parent, new FetchRequest(name, pull.after(), pull.requester(), pull.hops() + 1));
    }
  }

  private void answer(FetchRequest pull, Ledgers.Page page) {
    List<NumberedMessage> found = page.items().stream().map(TopicFlow::numbered).toList();
    boolean more = !found.isEmpty() && found.get(found.size() - 1).sequence() < page.last();
    context.world().send(pull.requester(), new FetchResponse(name, page.first() - 1, found, more));
  }

  /** What was asked for has come. */
  void caughtUp(FetchResponse pulled) {
    if (!log.hasBegun()) {
      return;
    }
    skipTo(pulled.base());
    pulled.messages().forEach(log::offer);
    down.send();
    Peer parent = up.parent();
    if (pulled.more() && parent != null) {
      pull(parent);
    }
  }
}
