package io.kringle.entities.protocol;

import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMetadata;
import io.kringle.entities.messages.EntityMetadata.Outgoing;
import io.kringle.entities.messages.MaintenanceMessage.Backlog;
import io.kringle.entities.messages.MaintenanceMessage.DropMessage;
import io.kringle.entities.messages.MaintenanceMessage.DropTimer;
import io.kringle.entities.messages.MaintenanceMessage.Inspect;
import io.kringle.entities.messages.MaintenanceMessage.ListEntities;
import io.kringle.entities.messages.MaintenanceMessage.Page;
import io.kringle.entities.messages.MaintenanceMessage.Purge;
import io.kringle.entities.messages.MaintenanceMessage.Removal;
import io.kringle.entities.messages.MaintenanceMessage.Removed;
import io.kringle.entities.protocol.EntityRecords.Stored;
import io.kringle.replication.Records;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Serves an operator's requests to inspect, list and purge durable entities. It works on the
 * records of durable entities, and so needs neither their types nor their handlers.
 *
 * <p>Invariant: a removal keeps the receipts and cursors, so no command or message is handled
 * twice.
 */
final class Maintenance {
  /** Each request holds up to one record. Readers have their own limit, so they stop no removal. */
  static final int MAX_REQUESTS = 16;

  private static final int MAX_CONFLICTS = 4;

  private final HostContext host;
  private final EntityRecords records;

  /** The entities with removals in progress, with one element for each removal. */
  private final List<EntityId> changing = new ArrayList<>();

  private final FairShare listings = new FairShare(MAX_REQUESTS, Integer.MAX_VALUE);
  private final FairShare removals = new FairShare(MAX_REQUESTS, Integer.MAX_VALUE);

  Maintenance(HostContext host) {
    this.host = host;
    this.records = host.records();
  }

  /**
   * Whether an entity must stay passive, because its writes would keep a removal from committing.
   */
  boolean isChanging(EntityId entity) {
    return changing.contains(entity);
  }

  void inspect(Inspect request, Consumer<Message> respond) {
    admit(
        listings,
        request.entity().type(),
        respond,
        done -> read(request.entity(), done, stored -> done.accept(backlog(stored))));
  }

  private static Backlog backlog(Stored stored) {
    EntityMetadata metadata = draft(stored).snapshot().metadata();
    return new Backlog(stored.time(), metadata.timers(), metadata.outbox());
  }

  void list(ListEntities request, Consumer<Message> respond) {
    admit(
        removals,
        request.type(),
        respond,
        done ->
            records.list(
                request.type(), request.from(), Maintenance.<Page>then(done, done::accept)));
  }

  void remove(Removal request, Consumer<Message> respond) {
    EntityId entity = request.entity();
    admit(
        removals,
        entity.type(),
        respond,
        done -> {
          changing.add(entity);
          host.table().stopIf(entity, DurableActivation.class::isInstance);
          attempt(
              request,
              0,
              response -> {
                changing.remove(entity);
                done.accept(response);
              });
        });
  }

  private static void admit(
      FairShare share, String type, Consumer<Message> respond, Consumer<Consumer<Message>> serve) {
    if (!share.tryTake(type, 0)) {
      respond.accept(
          new Failed(
              Failure.Kind.OVERLOADED,
              "the node is inspecting or changing too many entities; retry"));
      return;
    }
    serve.accept(response -> {
      share.release(type, 0);
      respond.accept(response);
    });
  }

  private void attempt(Removal request, int conflicts, Consumer<Message> done) {
    read(
        request.entity(),
        done,
        stored -> {
          Draft draft = draft(stored);
          // A purge also ends the alarm by which a deleted entity would clean up.
          if (request instanceof Purge && !stored.snapshot().metadata().isEmpty()) {
            draft.requireWrite();
          }
          Message response = apply(request, draft);
          if (!draft.needsWrite()) {
            done.accept(response);
            return;
          }
          write(
              request,
              stored,
              draft.snapshot(),
              then(
                  done,
                  outcome -> {
                    if (outcome instanceof WriteOutcome.Written) {
                      host.warnings().clear(request.entity());
                      done.accept(response);
                    } else if (conflicts < MAX_CONFLICTS) {
                      attempt(request, conflicts + 1, done);
                    } else {
                      String reason = "others keep changing " + request.entity() + "; retry";
                      done.accept(new Failed(Failure.Kind.UNAVAILABLE, reason));
                    }
                  }));
        });
  }

  private static Message apply(Removal request, Draft draft) {
    if (request instanceof DropMessage drop) {
      return dropMessage(drop.id(), draft);
    }
    if (request instanceof DropTimer drop) {
      draft.removeTimer(drop.name());
      return new Removed(draft.needsWrite());
    }
    return new Removed(draft.clear());
  }

  /**
   * Only the oldest message to a receiver may go. The receiver's cursor may point to a later one,
   * and without that message the receiver would handle the earlier ones again.
   */
  private static Message dropMessage(long id, Draft draft) {
    List<Outgoing> outbox = draft.snapshot().metadata().outbox();
    Outgoing message = outbox.stream().filter(each -> each.id() == id).findFirst().orElse(null);
    if (message == null) {
      return new Removed(false);
    }
    Outgoing oldest =
        outbox.stream().filter(each -> each.to().equals(message.to())).findFirst().orElseThrow();
    if (oldest.id() != id) {
      return new Failed(
          Failure.Kind.REFUSED,
          "only the oldest message to %s can be dropped, which is %d"
              .formatted(message.to(), oldest.id()));
    }
    draft.acknowledge(Collections.singletonMap(message.to(), id));
    return new Removed(true);
  }

  /**
   * A purged entity gets no alarm, because its type may be gone; the store collects its record.
   * After a drop, the entity wakes at once, and delivers the messages that were held up.
   */
  private void write(
      Removal request, Stored before, EntitySnapshot after, Consumer<Result<WriteOutcome>> done) {
    Optional<Duration> alarm =
        request instanceof Purge
            ? Optional.empty()
            : after.alarm(before.time()).map(later -> Duration.ZERO);
    records.write(
        request.entity(),
        before.version(),
        after,
        before.contentType(),
        alarm,
        EntityRecords.MAX_TIMEOUT,
        done);
  }

  private void read(EntityId entity, Consumer<Message> respond, Consumer<Stored> next) {
    records.read(entity, Records.Parts.VALUE, EntityRecords.MAX_TIMEOUT, then(respond, next));
  }

  private static Draft draft(Stored stored) {
    return new Draft(stored.snapshot(), stored::time, 0);
  }

  /** Returns a callback that continues after a success, and responds with a failure. */
  private static <T> Consumer<Result<T>> then(Consumer<Message> respond, Consumer<T> next) {
    return result -> result.ifOkOrElse(next, failure -> respond.accept(Failed.of(failure)));
  }
}
