package io.kringle.tasks.protocol;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WORK;

import io.kringle.common.access.Role;
import io.kringle.replication.CollectionKind;
import io.kringle.ring.Message;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.messages.QueueMessage;
import io.kringle.tasks.messages.ScheduleMessage;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.messages.TaskMessage.OfQueue;
import io.kringle.tasks.protocol.support.Partitions;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Declares which permissions a client needs for the requests of task queues and schedules. */
public final class TaskPermissions {
  private final Schema schema;
  private final CollectionKind kind;
  private final UnaryOperator<String> owner;

  private TaskPermissions(Schema schema, CollectionKind kind, UnaryOperator<String> owner) {
    this.schema = schema;
    this.kind = kind;
    this.owner = owner;
  }

  /** Declares the requests for the queues of the application. */
  public static void declare(Schema schema) {
    TaskPermissions queues = new TaskPermissions(schema, Partitions.KIND, queue -> queue);
    queues.allowRunning();
    queues.allowManaging();
  }

  /**
   * Lets clients run and find the tasks of {@linkplain Tasks#isolated isolated} queues.
   *
   * @param owner returns the name that a token must permit for a queue
   */
  public static void declareIsolated(
      Schema schema, CollectionKind kind, UnaryOperator<String> owner) {
    new TaskPermissions(schema, kind, owner).allowRunning();
  }

  private void allowRunning() {
    schema.allowFromClients(
        TaskMessage.PollRequest.class,
        poll -> Requirement.from(poll.node()).and(require(poll, WORK)));
    allow(TaskMessage.ReportResults.class, WORK);
    allow(TaskMessage.FindTask.class, READ);
  }

  private void allowManaging() {
    // A forged position would make the queue drop the tasks of an entity.
    schema.allowFromClients(
        TaskMessage.Enqueue.class,
        add ->
            require(add, PUBLISH)
                .and(Requirement.rule("without an outbox", sender -> add.positions().isEmpty())));
    allow(TaskMessage.CancelOrRetry.class, PUBLISH);
    allow(TaskMessage.RemoveDead.class, PUBLISH);
    allow(TaskMessage.ListTasks.class, READ);
    allow(QueueMessage.CountTasks.class, READ, MONITOR);
    allow(QueueMessage.GetLayout.class, READ, PUBLISH, MONITOR);
    allow(QueueMessage.CreateQueue.class, ADMIN);
    allow(QueueMessage.SetPaused.class, ADMIN);
    allow(QueueMessage.SetLimits.class, ADMIN);
    allow(QueueMessage.SetRetries.class, ADMIN);
    allow(QueueMessage.GetJob.class, PUBLISH);
    schema.allowFromClients(
        QueueMessage.StartJob.class,
        job -> require(job, job.action() == BulkAction.RETRY_DEAD ? PUBLISH : ADMIN));
    allow(ScheduleMessage.PutSchedule.class, PUBLISH);
    allow(ScheduleMessage.UpdateSchedule.class, PUBLISH);
    allow(ScheduleMessage.FindSchedule.class, READ);
    allow(ScheduleMessage.ListSchedules.class, READ, MONITOR);
  }

  private <M extends Message & OfQueue> void allow(Class<M> type, Role... roles) {
    schema.allowFromClients(type, request -> require(request, roles));
  }

  /**
   * The search for the partition takes a hash for each one before it. A token for all names is
   * spared that, since the leader rejects the request of another queue too.
   */
  private Requirement require(OfQueue request, Role... roles) {
    String queue = request.queue();
    Requirement isOfQueue =
        Requirement.in(collection -> Partitions.find(queue, collection).isPresent());
    return Requirement.in(collection -> CollectionKind.of(collection).equals(kind))
        .and(Requirement.name(owner.apply(queue), roles))
        .and(sender ->
            sender.grant().topics().contains("") ? Optional.empty() : isOfQueue.check(sender));
  }
}
