package io.kringle.entities.protocol;

import io.kringle.common.Result;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Acknowledged;
import io.kringle.entities.messages.EntityMessage.Notify;
import io.kringle.entities.messages.EntityMessage.Rejected;
import io.kringle.entities.messages.EntityMetadata.Outgoing;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Notifies the receivers of a durable entity's committed messages, and collects their
 * acknowledgements. It has no timer: the alarm of the record causes the retries.
 */
final class Outbox {
  private static final int MAX_CONCURRENCY = 32;
  private static final AskOptions OPTIONS = AskOptions.within(Duration.ofSeconds(5));

  /** Slightly less than the shortest alarm, so that each alarm causes a retry. */
  private static final long RETRY_NANOS = Duration.ofMillis(900).toNanos();

  private final EntityId entity;
  private final HostContext host;
  private final Runnable onChange;
  private final Set<EntityId> notifying = new HashSet<>();
  private final Map<EntityId, Long> acknowledged = new LinkedHashMap<>();

  /** The receivers that have failed, with the time of that, oldest first. */
  private final Map<EntityId, Long> failedAt = new LinkedHashMap<>();

  Outbox(EntityId entity, HostContext host, Runnable onChange) {
    this.entity = entity;
    this.host = host;
    this.onChange = onChange;
  }

  boolean isIdle() {
    return notifying.isEmpty() && acknowledged.isEmpty();
  }

  /** Notifies the receivers that are not being notified. Those that have failed go last. */
  void send(List<Outgoing> committed) {
    if (committed.isEmpty()) {
      failedAt.clear();
      return;
    }
    Set<EntityId> receivers = new LinkedHashSet<>();
    committed.forEach(message -> receivers.add(message.to()));
    failedAt.keySet().retainAll(receivers);
    long now = host.world().now();
    Stream.concat(
            receivers.stream().filter(receiver -> !failedAt.containsKey(receiver)),
            failedAt.entrySet().stream()
                .filter(failure -> now - failure.getValue() >= RETRY_NANOS)
                .map(Map.Entry::getKey))
        .filter(receiver -> !notifying.contains(receiver) && !acknowledged.containsKey(receiver))
        .limit(MAX_CONCURRENCY - notifying.size())
        .toList()
        .forEach(this::notifyReceiver);
  }

  private void notifyReceiver(EntityId receiver) {
    notifying.add(receiver);
    host.routing()
        .ask(
            receiver.position(),
            new Notify(receiver, entity),
            OPTIONS,
            result -> {
              notifying.remove(receiver);
              failedAt.remove(receiver);
              if (!answered(receiver, result)) {
                failedAt.put(receiver, host.world().now());
              }
              onChange.run();
            });
  }

  /** Returns whether the receiver has handled messages, and none has failed. */
  private boolean answered(EntityId receiver, Result<Message> result) {
    if (!(result instanceof Result.Ok<Message> ok)) {
      return false;
    }
    if (ok.value() instanceof Rejected rejected && rejected.isLasting()) {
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

  private void report(EntityId receiver, String reason) {
    host.warnings().report(entity, "its message to " + receiver + " fails: " + reason);
  }

  /** Returns the acknowledgements for a new turn. */
  Map<EntityId, Long> acknowledgements() {
    return acknowledged.isEmpty() ? Collections.emptyMap() : new LinkedHashMap<>(acknowledged);
  }

  void committed(Map<EntityId, Long> acknowledgements) {
    acknowledged.keySet().removeAll(acknowledgements.keySet());
  }
}
