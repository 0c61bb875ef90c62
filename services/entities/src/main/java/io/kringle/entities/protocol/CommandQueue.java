package io.kringle.entities.protocol;

import io.kringle.common.BoundedMap;
import io.kringle.entities.messages.EntityMessage.Invoke;
import io.kringle.node.spi.admission.Backlog;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Bounds the time that commands wait in an entity's mailbox, by the rule of {@link Backlog}. It
 * exists only while the entity has unanswered commands. Times are in nanoseconds.
 *
 * <p>A sender pipelines its commands, so some name a predecessor that was just rejected. They
 * follow the last accepted command instead, or one rejection would take all later commands along.
 */
final class CommandQueue {
  /** A forgotten sender only has a few more commands rejected. */
  private static final int MAX_SENDERS = 256;

  final Backlog backlog = new Backlog();
  private final Set<QueuedCommand> open = new LinkedHashSet<>(2);
  private final BoundedMap<Long, Gap> gaps = BoundedMap.lru(MAX_SENDERS);

  /**
   * The commands of a sender after {@code after}, up to {@code last}, have ended or been rejected.
   */
  private record Gap(long after, long last) {}

  /** Returns a command that has just arrived, and is not in the queue yet. */
  QueuedCommand arrived(Invoke request, long now) {
    Gap gap = gaps.get(request.session());
    boolean passes =
        gap != null && request.previous() > gap.after() && request.previous() <= gap.last();
    return new QueuedCommand(
        gap != null && passes ? request.following(gap.after()) : request, passes, now);
  }

  /** A repeated command may only need its receipt, and its sender would not accept a rejection. */
  boolean isTooLongFor(QueuedCommand command) {
    return !command.request.mayRepeat() && backlog.isTooLong(open.size(), 1, command.within());
  }

  void rejected(QueuedCommand command) {
    Invoke request = command.request;
    if (!request.mayRepeat()) {
      gaps.put(request.session(), new Gap(request.previous(), request.sequence()));
    }
  }

  void add(QueuedCommand command) {
    command.limitWait(backlog);
    open.add(command);
  }

  void remove(QueuedCommand command) {
    open.remove(command);
    if (command.isOverdue()) {
      backlog.timedOut();
    }
  }

  void cancel(long session, long sequence, long now) {
    open.stream()
        .filter(each -> each.request.session() == session && each.request.sequence() == sequence)
        .forEach(each -> each.cancel(now));
  }

  boolean isEmpty() {
    return open.isEmpty();
  }
}
