package io.kringle.entities.protocol;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Acknowledged;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMessage.Notify;
import io.kringle.entities.messages.EntityMessage.Rejected;
import io.kringle.entities.messages.EntityMetadata;
import io.kringle.entities.messages.EntityMetadata.Outgoing;
import io.kringle.entities.messages.Receiver;
import io.kringle.node.spi.Envelope;
import io.kringle.replication.Effect;
import io.kringle.replication.Effect.Destination;
import io.kringle.replication.OutboxPosition;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Notifies the receivers of a durable entity's committed messages, and collects their
 * acknowledgements. It has no timer: the alarm of the record causes the retries.
 */
final class Outbox {
  private static final int MAX_CONCURRENCY = 32;
  private static final AskOptions OPTIONS = AskOptions.within(Duration.ofSeconds(5));

  /** Slightly less than the shortest alarm, so that each alarm causes a retry. */
  private static final long RETRY_NANOS = Duration.ofMillis(900).toNanos();

  /**
   * A receiver gets an excerpt if the outbox has this many times as many messages as are its own.
   */
  private static final int EXCERPT_RATIO = 32;

  private static final int MAX_EXCERPT_BYTES = 16 * 1024;

  private final EntityId entity;
  private final HostContext host;
  private final Runnable onChange;
  private final Set<Receiver> notifying = new HashSet<>();
  private final Map<Receiver, Long> acknowledged = new LinkedHashMap<>();

  /** The receivers that have failed, with the time of that, oldest first. */
  private final Map<Receiver, Long> failedAt = new LinkedHashMap<>();

  private long version;
  private int size;
  private HeaderTable headers = new HeaderTable(List.of());
  private Map<Receiver, List<Outgoing>> byReceiver = Collections.emptyMap();

  /** The receivers that {@link #send} has not considered since the last update. */
  private Iterator<Receiver> unvisited = Collections.emptyIterator();

  Outbox(EntityId entity, HostContext host, Runnable onChange) {
    this.entity = entity;
    this.host = host;
    this.onChange = onChange;
  }

  boolean isIdle() {
    return notifying.isEmpty() && acknowledged.isEmpty();
  }

  /** Takes over the outbox of a committed version. */
  void update(long committedVersion, EntityMetadata metadata) {
    List<Outgoing> committed = metadata.outbox();
    headers = new HeaderTable(metadata.headers());
    version = committedVersion;
    size = committed.size();
    byReceiver =
        committed.isEmpty()
            ? Collections.emptyMap()
            : committed.stream()
                .collect(
                    Collectors.groupingBy(Outgoing::to, LinkedHashMap::new, Collectors.toList()));
    failedAt.keySet().retainAll(byReceiver.keySet());
    unvisited = byReceiver.keySet().iterator();
  }

  /** Notifies the receivers that are not being notified. Those that have failed go last. */
  void send() {
    while (hasCapacity() && unvisited.hasNext()) {
      Receiver receiver = unvisited.next();
      if (!failedAt.containsKey(receiver) && isWaiting(receiver)) {
        notifyReceiver(receiver);
      }
    }
    if (hasCapacity() && !failedAt.isEmpty()) {
      long now = host.world().now();
      failedAt.entrySet().stream()
          .takeWhile(failure -> now - failure.getValue() >= RETRY_NANOS)
          .map(Map.Entry::getKey)
          .filter(this::isWaiting)
          .limit(MAX_CONCURRENCY - notifying.size())
          .toList()
          .forEach(this::notifyReceiver);
    }
  }

  private boolean hasCapacity() {
    return notifying.size() < MAX_CONCURRENCY;
  }

  private boolean isWaiting(Receiver receiver) {
    return !notifying.contains(receiver) && !acknowledged.containsKey(receiver);
  }

  /** Returns the messages to a receiver if they spare it the read of a far larger outbox. */
  private List<Outgoing> excerpt(Receiver receiver) {
    List<Outgoing> own = byReceiver.getOrDefault(receiver, List.of());
    boolean isWorthwhile =
        size >= EXCERPT_RATIO * own.size()
            && own.stream().mapToInt(headers::completeBytes).sum() <= MAX_EXCERPT_BYTES;
    return isWorthwhile ? own.stream().map(headers::complete).toList() : List.of();
  }

  private void notifyReceiver(Receiver receiver) {
    notifying.add(receiver);
    if (receiver instanceof EntityId other) {
      host.routing()
          .ask(
              other.position(),
              new Notify(other, entity, version, excerpt(other)),
              OPTIONS,
              result -> ended(receiver, result));
    } else {
      List<Outgoing> own = byReceiver.getOrDefault(receiver, List.of());
      push(receiver, own.stream().limit(OutboxPosition.MAX_MESSAGES).map(this::effect).toList());
    }
  }

  private Bytes withKey(Bytes publication) {
    Envelope opened = Envelope.open(publication);
    return Envelope.seal(
        opened.headers().withDefaultOrderingKey(entity.key()), Bytes.of(opened.payload()));
  }

  private Effect effect(Outgoing stored) {
    Bytes command = headers.complete(stored).command();
    String payer = stored.payer().orElse(FairShare.ANONYMOUS);
    return stored.to() instanceof Receiver.ToQueue(String queue)
        ? new Effect(new Destination(true, queue), stored.id(), command, stored.terms(), payer)
        : new Effect(
            new Destination(false, ((Receiver.ToTopic) stored.to()).name()),
            stored.id(),
            withKey(command),
            Optional.empty(),
            payer);
  }

  private void push(Receiver receiver, List<Effect> window) {
    host.sinks()
        .push(
            entity.position(),
            version,
            window,
            window.size(),
            pushed -> {
              long reached = pushed.count() == 0 ? 0 : window.get(pushed.count() - 1).id();
              Optional<Failed> lasting =
                  pushed
                      .failure()
                      .filter(cause -> cause.kind() != Failure.Kind.UNAVAILABLE)
                      .map(Failed::of);
              ended(receiver, Result.ok(new Acknowledged(reached, lasting)));
            });
  }

  private void ended(Receiver receiver, Result<Message> result) {
    notifying.remove(receiver);
    failedAt.remove(receiver);
    if (!answered(receiver, result) && byReceiver.containsKey(receiver)) {
      failedAt.put(receiver, host.world().now());
    }
    onChange.run();
  }

  /** Returns whether the receiver has handled messages, and none has failed. */
  private boolean answered(Receiver receiver, Result<Message> result) {
    if (!(result instanceof Result.Ok<Message> ok)) {
      return false;
    }
    // The type may be misspelled, and only this report names the entity that holds the message.
    if (ok.value() instanceof Rejected rejected
        && (rejected.isLasting() || rejected.kind() == Failure.Kind.NO_SERVICE)) {
      report(receiver, rejected.reason());
    }
    if (!(ok.value() instanceof Acknowledged response)) {
      return false;
    }
    response.failure().ifPresent(failure -> report(receiver, failure.reason()));
    if (response.last() != 0) {
      acknowledged.put(receiver, response.last());
    }
    return response.last() != 0 && response.failure().isEmpty();
  }

  private void report(Receiver receiver, String reason) {
    host.warnings().report(entity, "its message to " + receiver + " fails: " + reason);
  }

  /**
   * Returns whether the acknowledgements are worth a batch of their own. A batch rewrites the whole
   * outbox, so while the notifications are at their limit, it waits until half of the receivers
   * have answered. Acknowledgements that are lost meanwhile are repeated from the receivers'
   * cursors.
   */
  boolean needsBatch() {
    return !acknowledged.isEmpty()
        && (hasCapacity() || 2 * acknowledged.size() >= byReceiver.size());
  }

  /** Returns the acknowledgements for a new batch. */
  Map<Receiver, Long> acknowledgements() {
    return acknowledged.isEmpty() ? Collections.emptyMap() : new LinkedHashMap<>(acknowledged);
  }

  void committed(Map<Receiver, Long> acknowledgements) {
    acknowledged.keySet().removeAll(acknowledgements.keySet());
  }
}
