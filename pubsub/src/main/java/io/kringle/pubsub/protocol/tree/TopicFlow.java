package io.kringle.pubsub.protocol.tree;

import io.kringle.common.Result;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.messages.TreeMessage.FetchRequest;
import io.kringle.pubsub.messages.TreeMessage.FetchResponse;
import io.kringle.pubsub.protocol.cursor.RecentMessages;
import io.kringle.pubsub.protocol.cursor.TopicLog;
import io.kringle.pubsub.protocol.cursor.TreeCursors;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Passes a topic's messages to local subscribers and to child nodes in the multicast tree, in order
 * and once. They come from the parent or, at the root, from the ledger. Missing messages are
 * fetched from the ancestors; the root has every retained message.
 */
final class TopicFlow {
  /** The maximum payload of a fetch response with more than one message. */
  private static final int PULL_BYTES = 256 << 10;

  /** The maximum number of hops of a fetch request; it is then dropped and retried. */
  private static final int MAX_HOPS = 64;

  /** The number of beats between the two heartbeats that follow a topic's last message. */
  private static final int LATER_BEAT = 4;

  private static final Duration PULL_PAUSE = Duration.ofMillis(200);

  private final TopicsContext context;
  private final String name;
  private final Id key;
  private final TopicLog log;
  private final ForwardQueue down;
  private final TreeCursors cursors;
  private final ParentLink up;
  private long usedAt;
  private long pulledAt;
  private boolean isReadingLedger;

  /** The last sequence number that the parent is known to have. */
  private long target;

  TopicFlow(
      TopicsContext context,
      String name,
      Id key,
      TopicLog log,
      Children children,
      TreeCursors cursors,
      ParentLink up) {
    this.context = context;
    this.name = name;
    this.key = key;
    this.log = log;
    this.down = new ForwardQueue(context, name, children);
    this.cursors = cursors;
    this.up = up;
    this.usedAt = context.world().now();
    this.pulledAt = usedAt - PULL_PAUSE.toNanos();
  }

  void used() {
    usedAt = context.world().now();
  }

  /**
   * Returns whether children need a heartbeat to detect the loss of a recent message: the next one,
   * and a later one in case the cause of the loss lasts.
   */
  boolean needsBeat() {
    long beats = (context.world().now() - usedAt) / TopicsConfig.BEAT.toNanos();
    return beats == 0 || beats == LATER_BEAT;
  }

  /**
   * Returns the number after which {@link #readLedger} starts. A new root begins at the end, and so
   * has no use for the oldest messages, which may be on disk.
   */
  long readFrom() {
    return log.hasBegun() ? log.last() : Long.MAX_VALUE;
  }

  /**
   * Takes the next page of the local ledger, as its leader.
   *
   * @return the number of further messages; empty if the ledger is damaged
   */
  OptionalLong readLedger() {
    Optional<Ledgers.Page> found = context.ledgers().readLocal(key, readFrom());
    if (found.isEmpty()) {
      return OptionalLong.empty();
    }
    Ledgers.Page page = found.get();
    enter(page.epochs());
    if (!log.hasBegun()) {
      log.begin(page.last());
    }
    if (log.last() < page.last()) {
      skipTo(page.first() - 1);
      page.items().forEach(item -> log.offer(numbered(item)));
    }
    down.send();
    return OptionalLong.of(Math.max(0, page.last() - log.last()));
  }

  /**
   * Skips messages that no ancestor has in memory. Subscribers can still read them from the ledger.
   */
  private void skipTo(long sequence) {
    log.skipTo(sequence);
    cursors.advance();
  }

  /** Forgets the messages that the topic has lost, and returns whether the epoch is a new one. */
  boolean enter(LedgerEpochs epochs) {
    int former = log.epochs().current();
    if (epochs.current() <= former) {
      return false;
    }
    target = Math.min(target, epochs.lastKeptOf(former));
    log.enter(epochs);
    cursors.advance();
    return true;
  }

  private static NumberedMessage numbered(Ledgers.Item item) {
    return new NumberedMessage(item.sequence(), item.payload(), item.time());
  }

  /** Forwards committed ledger items as the root. */
  void appended(List<Ledgers.Item> items) {
    items.forEach(item -> log.offer(numbered(item)));
    down.send();
  }

  /** Forwards messages from the parent. */
  void carried(List<NumberedMessage> messages) {
    messages.forEach(log::offer);
    down.send();
    pullIfBehind();
  }

  /** Records that the parent has all messages up to {@code last}. */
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

  /** Delivers an accepted message locally, and queues it for the children. */
  void taken(NumberedMessage message) {
    used();
    down.add(message);
    cursors.deliver(message);
  }

  void checkInvariants() {
    down.checkInvariants();
  }

  /** Fetches missing messages, at a limited rate. */
  void pullIfBehind() {
    Peer parent = up.parent();
    boolean behind = log.hasGap() || log.hasBegun() && log.last() < target;
    if (parent != null && behind && context.world().now() - pulledAt >= PULL_PAUSE.toNanos()) {
      pull(parent);
    }
  }

  private void pull(Peer parent) {
    pulledAt = context.world().now();
    if (!context.self().isClient()) {
      context.counters().pulled++;
      context.world().send(parent, new FetchRequest(name, log.last(), context.self(), 0));
    } else if (log.hasBegun() && !isReadingLedger) {
      // An ancestor would have to dial the client to respond, so the client asks the root itself.
      context.counters().pulled++;
      isReadingLedger = true;
      context.pages().read(LedgerName.of(name), log.last(), this::onPage);
    }
  }

  private void onPage(Result<Ledgers.Page> result) {
    isReadingLedger = false;
    if (result instanceof Result.Ok<Ledgers.Page> page
        && page.value().epochs().current() == log.epochs().current()) {
      caughtUp(toResponse(page.value()));
    }
  }

  /** Serves a fetch request from memory or, at the root, from the ledger; otherwise forwards it. */
  void pulled(FetchRequest pull, boolean isRoot) {
    RecentMessages history = log.history();
    Peer parent = up.parent();
    boolean remembers =
        log.hasBegun() && pull.after() >= history.base() && pull.after() < log.last();
    if (remembers) {
      List<NumberedMessage> found = history.after(pull.after(), PULL_BYTES);
      boolean more = found.getLast().sequence() < log.last();
      context.world().send(pull.requester(), new FetchResponse(name, pull.after(), found, more));
    } else if (isRoot) {
      context.ledgers().prefetchLocal(key, pull.after(), () -> respondFromLedger(pull));
    } else if (parent != null && pull.hops() < MAX_HOPS) {
      context
          .world()
          .send(parent, new FetchRequest(name, pull.after(), pull.requester(), pull.hops() + 1));
    }
  }

  private void respondFromLedger(FetchRequest pull) {
    context
        .ledgers()
        .readLocal(key, pull.after())
        .ifPresent(page -> context.world().send(pull.requester(), toResponse(page)));
  }

  private FetchResponse toResponse(Ledgers.Page page) {
    List<NumberedMessage> found = page.items().stream().map(TopicFlow::numbered).toList();
    boolean more = !found.isEmpty() && found.getLast().sequence() < page.last();
    return new FetchResponse(name, page.first() - 1, found, more);
  }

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
