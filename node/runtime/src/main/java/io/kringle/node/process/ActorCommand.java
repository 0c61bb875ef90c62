package io.kringle.node.process;

import io.kringle.common.Timer;
import io.kringle.node.spi.Step;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The messages of the Akka actor that runs a node. Each runs as one step of the node. */
sealed interface ActorCommand {

  /** Describes the command for the log line that reports a slow step. */
  default String description() {
    return "the node's internal work";
  }

  /**
   * Announces messages from other nodes, and other events of the network.
   *
   * @param events takes the events that have arrived so far, in order
   */
  record Inbound(Supplier<List<Step>> events) implements ActorCommand {}

  /** Runs calls from outside the protocols, such as a batch of calls of the Java API. */
  record ApiCalls(Step step) implements ActorCommand {}

  /** Runs the runtime's own work, such as the callback of a disk sync or of a name lookup. */
  record Task(Runnable action) implements ActorCommand {}

  /** Stops the actor, after the messages that are already queued. */
  enum Stop implements ActorCommand {
    INSTANCE
  }

  /**
   * Fires a timer. The message is also the timer's handle, and is used on the event loop only, so a
   * timer that is cancelled while it is in the mailbox does not fire.
   */
  final class Timeout implements ActorCommand, Timer {
    private @Nullable Runnable task;
    private @Nullable Future<?> scheduled;

    Timeout(Runnable task) {
      this.task = task;
    }

    @Override
    public String description() {
      return "a timer of the node";
    }

    /** Records the pending delivery of this message, which {@link #cancel} withdraws. */
    void scheduledAs(Future<?> delivery) {
      scheduled = delivery;
    }

    /** Runs the task, unless the timer has been cancelled. */
    void fire() {
      Runnable due = task;
      task = null;
      if (due != null) {
        due.run();
      }
    }

    @Override
    public void cancel() {
      task = null;
      if (scheduled != null) {
        scheduled.cancel(false);
      }
    }
  }
}
