package io.kringle.entities.protocol;

import io.kringle.common.Bytes;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMetadata;
import io.kringle.entities.messages.EntityMetadata.Cursor;
import io.kringle.entities.messages.EntityMetadata.Outgoing;
import io.kringle.entities.messages.HostingMessage.Send;
import io.kringle.entities.messages.HostingMessage.TimerChange;
import io.kringle.entities.messages.Receiver;
import io.kringle.entities.protocol.HostedType.Transition;
import io.kringle.ring.UnknownFields;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The uncommitted state of a durable entity, while an {@link EntityBatch} changes it.
 *
 * <p>Invariant: the metadata has at most {@link #MAX_BYTES}, so it fits a record with any state.
 */
final class Draft {
  static final int MAX_BYTES = 680 * 1024;

  /** Callers cannot fill the rest, so timers and messages can still drain a full entity. */
  static final int MAX_CALLER_BYTES = 512 * 1024;

  final ReceiptTable receipts;
  private final LongSupplier clock;
  private final UnknownFields unknown;
  private final HeaderTable headers;
  private final List<Outgoing> outbox;
  private final Map<EntityId, Cursor> cursors = new LinkedHashMap<>();
  private final Map<String, EntityMetadata.Timer> timers = new LinkedHashMap<>();
  private Optional<Bytes> state;
  private long nextId;

  /** Without the receipts. */
  private long bytes;

  private boolean needsWrite;

  /** For whom the record counts. A token that is out of space can still delete it. */
  private Optional<String> payer = Optional.empty();

  private boolean hasSent;

  /** Creates a draft whose messages get ids from {@code firstId} on. */
  Draft(EntitySnapshot snapshot, LongSupplier clock, long firstId) {
    EntityMetadata metadata = snapshot.metadata();
    this.clock = clock;
    nextId = firstId;
    state = snapshot.state();
    unknown = metadata.unknown();
    receipts = new ReceiptTable(metadata, clock.getAsLong());
    headers = new HeaderTable(metadata.headers());
    outbox = new ArrayList<>(metadata.outbox().size());
    bytes = unknown.bytes();
    metadata.outbox().forEach(this::add);
    metadata.cursors().forEach(cursor -> setCursor(cursor.sender(), cursor.last()));
    // A deletion through the store keeps the attachment, whose timers would recreate the state.
    if (!snapshot.wasDeleted()) {
      metadata.timers().forEach(this::put);
    }
    needsWrite = false;
  }

  Optional<Bytes> state() {
    return state;
  }

  long bytes() {
    return bytes + receipts.bytes();
  }

  Optional<String> payer() {
    return payer;
  }

  boolean needsWrite() {
    return needsWrite;
  }

  void requireWrite() {
    needsWrite = true;
  }

  boolean hasEffect(Transition transition) {
    return !transition.state().equals(state)
        || (transition.isDeleted() && !timers.isEmpty())
        || !transition.messages().isEmpty()
        || !transition.timers().isEmpty();
  }

  /** Returns the most that a transition adds to the size. */
  long growth(Transition transition) {
    long growth = 0;
    Map<Long, Integer> references = new HashMap<>();
    long ofMessages = headers.idOf(transition.headers().messages());
    for (Send send : transition.messages()) {
      growth +=
          new Outgoing(
                  0,
                  0,
                  send.to(),
                  send.command(),
                  ofMessages,
                  payerOf(send, transition),
                  send.terms())
              .bytes();
      references.merge(ofMessages, 1, Integer::sum);
    }
    Set<String> replaced = new HashSet<>();
    long ofTimers = headers.idOf(transition.headers().timers());
    for (TimerChange change : transition.timers()) {
      Optional<EntityMetadata.Timer> started = started(change, ofTimers);
      growth += started.map(EntityMetadata.Timer::bytes).orElse(0);
      started.ifPresent(timer -> references.merge(timer.headers(), 1, Integer::sum));
      EntityMetadata.Timer earlier = timers.get(change.name());
      if (earlier != null && replaced.add(change.name())) {
        growth -= earlier.bytes();
        references.merge(earlier.headers(), -1, Integer::sum);
      }
    }
    for (Map.Entry<Long, Integer> change : references.entrySet()) {
      growth += headers.growth(change.getKey(), change.getValue());
    }
    return growth;
  }

  private Optional<EntityMetadata.Timer> started(TimerChange change, long shared) {
    return change
        .command()
        .map(command ->
            new EntityMetadata.Timer(
                change.name(), clock.getAsLong() + change.delayMillis(), command, shared));
  }

  void apply(Transition transition) {
    needsWrite |= hasEffect(transition);
    hasSent |= !transition.messages().isEmpty();
    if (hasEffect(transition)) {
      boolean onlyShrinks = transition.isDeleted() && !hasSent && transition.timers().isEmpty();
      payer = onlyShrinks ? Optional.empty() : transition.payer();
    }
    state = transition.state();
    if (transition.isDeleted()) {
      removeTimers();
    }
    long ofMessages = headers.idOf(transition.headers().messages());
    for (Send send : transition.messages()) {
      add(
          new Outgoing(
              nextId++,
              clock.getAsLong(),
              send.to(),
              send.command(),
              ofMessages,
              payerOf(send, transition),
              send.terms()));
    }
    long ofTimers = headers.idOf(transition.headers().timers());
    for (TimerChange change : transition.timers()) {
      removeTimer(change.name());
      started(change, ofTimers).ifPresent(this::put);
    }
  }

  /** A message to an entity counts for the host of that entity, when it has an effect. */
  private static Optional<String> payerOf(Send send, Transition transition) {
    return send.to() instanceof EntityId ? Optional.empty() : transition.payer();
  }

  private void add(Outgoing message) {
    outbox.add(message);
    bytes += message.bytes() + headers.refer(message.headers(), 1);
  }

  private void release(Outgoing message) {
    bytes += headers.refer(message.headers(), -1) - message.bytes();
  }

  /** Returns the command of a timer, with its headers. */
  Bytes command(EntityMetadata.Timer timer) {
    return headers.complete(timer.command(), timer.headers());
  }

  /** Returns the timers that are due, earliest first. */
  List<EntityMetadata.Timer> dueTimers(long now) {
    return timers.isEmpty()
        ? List.of()
        : timers.values().stream()
            .filter(timer -> timer.due() <= now)
            .sorted(Comparator.comparingLong(EntityMetadata.Timer::due))
            .toList();
  }

  boolean has(EntityMetadata.Timer timer) {
    return timer.equals(timers.get(timer.name()));
  }

  /** Adds a timer whose name is free. */
  void put(EntityMetadata.Timer timer) {
    timers.put(timer.name(), timer);
    bytes += timer.bytes() + headers.refer(timer.headers(), 1);
    needsWrite = true;
  }

  /** Removes the state, the timers and the outbox, and returns whether there were any. */
  boolean clear() {
    boolean hasAny = state.isPresent() || !timers.isEmpty() || !outbox.isEmpty();
    state = Optional.empty();
    removeTimers();
    outbox.forEach(this::release);
    outbox.clear();
    needsWrite |= hasAny;
    return hasAny;
  }

  private void removeTimers() {
    List.copyOf(timers.keySet()).forEach(this::removeTimer);
  }

  void removeTimer(String name) {
    EntityMetadata.Timer removed = timers.remove(name);
    if (removed != null) {
      bytes += headers.refer(removed.headers(), -1) - removed.bytes();
      needsWrite = true;
    }
  }

  /** Sets the last handled message of a sender; 0 removes the cursor. */
  void setCursor(EntityId sender, long last) {
    Cursor before =
        last == 0 ? cursors.remove(sender) : cursors.put(sender, new Cursor(sender, last));
    Cursor after = cursors.get(sender);
    bytes += (after == null ? 0 : after.bytes()) - (before == null ? 0 : before.bytes());
    needsWrite |= !Objects.equals(before, after);
  }

  /** Removes the messages to each receiver up to one of them, if that is still in the outbox. */
  void acknowledge(Map<Receiver, Long> lastHandled) {
    if (lastHandled.isEmpty()) {
      return;
    }
    Set<Receiver> reached = new HashSet<>();
    Deque<Outgoing> kept = new ArrayDeque<>();
    for (int i = outbox.size() - 1; i >= 0; i--) {
      Outgoing message = outbox.get(i);
      if (Objects.equals(lastHandled.get(message.to()), message.id())) {
        reached.add(message.to());
      }
      if (reached.contains(message.to())) {
        release(message);
        needsWrite = true;
      } else {
        kept.addFirst(message);
      }
    }
    outbox.clear();
    outbox.addAll(kept);
  }

  EntitySnapshot snapshot() {
    return new EntitySnapshot(
        state,
        new EntityMetadata(
            clock.getAsLong(),
            receipts.sessions(),
            receipts.keyedReplies(),
            receipts.archive(),
            outbox,
            List.copyOf(cursors.values()),
            List.copyOf(timers.values()),
            headers.referenced(),
            unknown),
        false);
  }
}
