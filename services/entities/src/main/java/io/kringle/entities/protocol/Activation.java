package io.kringle.entities.protocol;

import io.kringle.common.Failure;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Cancel;
import io.kringle.entities.messages.EntityMessage.Invoke;
import io.kringle.entities.messages.EntityMessage.Rejected;
import io.kringle.node.spi.admission.Backlog;
import io.kringle.replication.timing.Timing;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory instance of an entity (a keyed actor) while it is active on this node. The base
 * class bounds its mailbox, which counts each request from its arrival until its response.
 */
abstract class Activation {
  static final int MAX_MESSAGES = 1_024;
  private static final long MAX_BYTES = 8 << 20;

  final ActivationTable table;
  final EntityId entity;
  final Id position;

  /** Maintained by the table, like {@link #isStopping} and {@link #cachedBytes}. */
  long usedAt;

  boolean isStopping;
  long cachedBytes;

  /** Null while no command is unanswered. */
  private @Nullable CommandQueue commands;

  private int messages;
  private long bytes;

  Activation(ActivationTable table, EntityId entity, Id position) {
    this.table = table;
    this.entity = entity;
    this.position = position;
  }

  /** Handles a command, and calls {@code respond} exactly once. */
  abstract void invoke(QueuedCommand command, Consumer<Message> respond);

  /** Ends the activation, and removes it from the table now or later. Called at most once. */
  abstract void stop();

  /** Whether it can stop without disturbing any work. */
  boolean isIdle() {
    return messages == 0;
  }

  /** Whether a durable entity is waiting for its handler. */
  boolean isRunningBatch() {
    return false;
  }

  /** Whether it has been waiting for the application's handler for seconds. */
  boolean isBlocked() {
    return false;
  }

  /** Returns the {@link ActorProxy} for which it runs; 0 if this node owns its key. */
  long proxy() {
    return 0;
  }

  /** Whether it is the right activation for a command that reaches this node as the owner. */
  boolean isPlaced() {
    return proxy() == 0;
  }

  final int messages() {
    return messages;
  }

  /** Passes a command on, unless the mailbox is full or the command would wait too long. */
  final void admit(Invoke request, long now, Consumer<Message> respond, Consumer<Timing> ended) {
    CommandQueue queue = commands == null ? new CommandQueue() : commands;
    QueuedCommand command = queue.arrived(request, now);
    int size = request.bytes();
    Optional<Rejected> rejection =
        queue.isTooLongFor(command)
            ? overloaded(entity + " gets more commands than it can handle in time")
            : reserve(size);
    if (rejection.isPresent()) {
      queue.rejected(command);
      respond.accept(rejection.get());
      return;
    }
    commands = queue;
    queue.add(command);
    invoke(
        command,
        response -> {
          release(size);
          queue.remove(command);
          commands = queue.isEmpty() ? null : queue;
          ended.accept(command.timing);
          respond.accept(response);
        });
  }

  void cancel(Cancel request, long now) {
    if (commands != null) {
      commands.cancel(request.session(), request.sequence(), now);
    }
  }

  /** Returns the estimate of the wait. Call it only while a command is unanswered. */
  final Backlog backlog() {
    return Objects.requireNonNull(commands).backlog;
  }

  /** Takes room in the mailbox for a request, or rejects it. */
  final void admit(int size, Consumer<Message> respond, Consumer<Consumer<Message>> handle) {
    Optional<Rejected> rejection = reserve(size);
    if (rejection.isPresent()) {
      respond.accept(rejection.get());
    } else {
      handle.accept(response -> {
        release(size);
        respond.accept(response);
      });
    }
  }

  /** Takes room in the mailbox and in the node's fair share, or returns why there is none. */
  final Optional<Rejected> reserve(int size) {
    if (messages >= MAX_MESSAGES || bytes + size > MAX_BYTES) {
      return overloaded(
          "the mailbox of %s is full, with %d messages of %d bytes"
              .formatted(entity, messages, bytes));
    }
    if (!table.mailboxes.tryTake(entity.type(), entity.key(), size)) {
      return overloaded(
          "the node is overloaded: " + table.mailboxes.describe(entity.type(), entity.key()));
    }
    messages++;
    bytes += size;
    return Optional.empty();
  }

  final void release(int size) {
    messages--;
    bytes -= size;
    table.mailboxes.release(entity.type(), entity.key(), size);
  }

  private static Optional<Rejected> overloaded(String reason) {
    return Optional.of(new Rejected(Failure.Kind.OVERLOADED, reason));
  }
}
