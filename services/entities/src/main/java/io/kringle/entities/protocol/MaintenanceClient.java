package io.kringle.entities.protocol;

import io.kringle.EntityBacklog;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Failed;
import io.kringle.entities.messages.EntityMetadata.Outgoing;
import io.kringle.entities.messages.MaintenanceMessage.Backlog;
import io.kringle.entities.messages.MaintenanceMessage.Inspect;
import io.kringle.entities.messages.MaintenanceMessage.ListEntities;
import io.kringle.entities.messages.MaintenanceMessage.Page;
import io.kringle.entities.messages.MaintenanceMessage.Removal;
import io.kringle.entities.messages.MaintenanceMessage.Removed;
import io.kringle.entities.messages.Receiver;
import io.kringle.node.spi.Envelope;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.Comparator;
import java.util.function.Consumer;

/** Sends the requests of operators to the owners of entities. Each callback runs exactly once. */
public record MaintenanceClient(Routing routing) {
  /** Outlasts a read and a write of the owner. */
  private static final AskOptions OPTIONS =
      AskOptions.within(EntityRecords.MAX_TIMEOUT.multipliedBy(3));

  public void inspect(Inspect request, Consumer<Result<EntityBacklog>> done) {
    ask(
        request.entity().position(),
        request,
        Backlog.class,
        result -> done.accept(result.map(MaintenanceClient::describe)));
  }

  public void remove(Removal request, Consumer<Result<Boolean>> done) {
    ask(
        request.entity().position(),
        request,
        Removed.class,
        result -> done.accept(result.map(Removed::wasPresent)));
  }

  /** Purges the entities of a type, from the first page on, and counts them. */
  public void purgeType(ListEntities first, Consumer<Result<Long>> done) {
    new TypePurge(this, first.type()).start(first.from(), done);
  }

  /** Any member can list; the prefix only picks one. */
  void list(ListEntities request, Consumer<Result<Page>> done) {
    ask(Id.ofKey(EntityId.recordPrefix(request.type())), request, Page.class, done);
  }

  private <T> void ask(Id to, Message request, Class<T> expected, Consumer<Result<T>> done) {
    routing.ask(
        to, request, OPTIONS, result -> done.accept(result.then(reply -> as(expected, reply))));
  }

  private static <T> Result<T> as(Class<T> expected, Message response) {
    if (response instanceof Failed failed) {
      return Result.failed(failed.kind(), failed.reason());
    }
    return expected.isInstance(response)
        ? Result.ok(expected.cast(response))
        : Result.failed(Failure.Kind.OUTCOME_UNKNOWN, "unexpected response from an entity's node");
  }

  private static EntityBacklog describe(Backlog backlog) {
    long now = backlog.time();
    return new EntityBacklog(
        backlog.timers().stream()
            .sorted(Comparator.comparingLong(timer -> timer.due()))
            .map(timer ->
                new EntityBacklog.Timer(
                    timer.name(),
                    between(now, timer.due()),
                    Envelope.open(timer.command()).payload()))
            .toList(),
        backlog.outbox().stream().map(message -> describe(message, now)).toList());
  }

  private static EntityBacklog.Message describe(Outgoing message, long now) {
    Duration age = between(message.time(), now);
    byte[] command = Envelope.open(message.command()).payload();
    if (message.to() instanceof EntityId entity) {
      return new EntityBacklog.Message(
          message.id(), "entity", entity.type(), entity.key(), age, command);
    }
    return message.to() instanceof Receiver.ToQueue queue
        ? new EntityBacklog.Message(message.id(), "queue", queue.name(), "", age, command)
        : new EntityBacklog.Message(
            message.id(), "topic", ((Receiver.ToTopic) message.to()).name(), "", age, command);
  }

  private static Duration between(long fromMillis, long toMillis) {
    return Duration.ofMillis(Math.max(0, toMillis - fromMillis));
  }
}
