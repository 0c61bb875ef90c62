package io.kringle.replication.service.collections;

import io.kringle.common.Failure;
import io.kringle.common.Timer;
import io.kringle.replication.Suspension;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.service.collections.CollectionMessage.CollectionRejected;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Takes a replicated service's data (a collection) out of service for a while if its code throws. A
 * suspension changes no item. It ends after a pause, and the handler then starts again from the
 * items; so a fault lasts only as long as its cause.
 *
 * <p>Invariant: a collection resumes only when none of its changes is pending, because the new
 * state of its handler would not see them.
 */
final class Suspensions {
  static final Duration PAUSE = Duration.ofSeconds(10);

  /** The time for which a resumed collection is reported, and can be deleted. */
  private static final Duration PROBATION = Duration.ofMinutes(5);

  private static final int MAX_REMEMBERED = 1_024;
  private static final int MAX_CAUSE_CHARACTERS = 300;

  private final Replica replica;
  private final ArcCollections service;
  private final RequestSlots slots;

  /** In the order of their latest failures. */
  private final Map<Id, Fault> faults = new LinkedHashMap<>();

  private static final class Fault {
    final String cause;
    String name = "a collection";
    Suspension.State state = Suspension.State.SUSPENDED;
    Timer timer = Timer.NONE;

    Fault(String cause) {
      this.cause = cause;
    }
  }

  Suspensions(Replica replica, ArcCollections service, RequestSlots slots) {
    this.replica = replica;
    this.service = service;
    this.slots = slots;
  }

  /** Suspends a collection, rejects its open requests, and makes its handler drop its state. */
  void suspend(Id collection, RuntimeException exception) {
    if (isSuspended(collection)) {
      return;
    }
    forget(collection);
    makeRoom();
    String cause = exception.toString().replaceAll("\\p{Cntrl}", " ");
    Fault fault = new Fault(cause.substring(0, Math.min(cause.length(), MAX_CAUSE_CHARACTERS)));
    faults.put(collection, fault);
    fault.timer = replica.node.world.after(PAUSE, () -> resume(collection, fault));
    fault.name = service.handlers.ask(collection, it -> it.describe(collection), fault.name);
    replica.node.counters.suspensions++;
    replica.node.world.report(
        Event.of("collection-suspended")
            .with("collection", collection)
            .with("name", fault.name)
            .with("reason", fault.cause));
    slots.answerAll(
        collection::equals,
        new CollectionRejected(Failure.Kind.OUTCOME_UNKNOWN, message(collection, fault)));
    service.handlers.leadershipChanged(collection);
  }

  /** Any client can name new collections. The changes that may be pending are bounded too. */
  private void makeRoom() {
    if (faults.size() >= MAX_REMEMBERED) {
      faults.keySet().stream()
          .filter(collection -> !service.hasPendingChange(collection))
          .findFirst()
          .ifPresent(this::forget);
    }
  }

  private void resume(Id collection, Fault fault) {
    if (service.hasPendingChange(collection)) {
      fault.timer = replica.node.world.after(PAUSE, () -> resume(collection, fault));
      return;
    }
    fault.state = Suspension.State.RESUMED;
    fault.timer = replica.node.world.after(PROBATION, () -> forget(collection));
    service.handlers.leadershipChanged(collection);
    if (replica.range().contains(collection)) {
      service.onItemsFound(collection);
    }
  }

  void forget(Id collection) {
    Optional.ofNullable(faults.remove(collection)).ifPresent(fault -> fault.timer.cancel());
  }

  boolean isSuspended(Id collection) {
    Fault fault = faults.get(collection);
    return fault != null && fault.state == Suspension.State.SUSPENDED;
  }

  /** Whether a collection is suspended, or was recently. */
  boolean hasFailed(Id collection) {
    return faults.containsKey(collection);
  }

  /** Returns the reply to a new request if the collection is suspended. */
  Optional<CollectionRejected> rejection(Id collection) {
    return Optional.ofNullable(faults.get(collection))
        .filter(fault -> isSuspended(collection))
        .map(fault -> new CollectionRejected(Failure.Kind.UNAVAILABLE, message(collection, fault)));
  }

  List<Suspension> all() {
    List<Suspension> all = new ArrayList<>();
    faults.forEach((id, fault) -> all.add(new Suspension(id, fault.state, message(id, fault))));
    all.removeIf(each -> !replica.range().contains(each.collection()));
    return all;
  }

  private static String message(Id collection, Fault fault) {
    String state =
        fault.state == Suspension.State.SUSPENDED
            ? "is suspended after a fault (%s). Its data is kept, and it is retried every %d s"
                .formatted(fault.cause, PAUSE.toSeconds())
            : "has resumed after a fault (%s)".formatted(fault.cause);
    return "%s %s; if it keeps failing, delete it with 'kringle collection delete %s'"
        .formatted(fault.name, state, collection);
  }

  /** Forgets all faults: the next term tries each collection again. */
  void end() {
    faults.values().forEach(fault -> fault.timer.cancel());
    faults.clear();
  }
}
