package io.kringle.node;

import io.kringle.Health;
import io.kringle.Kringle;
import io.kringle.KringleClock;
import io.kringle.KringleException;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.Mailbox;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.spi.Frontend;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * What a node of the Java API runs on: the threads, sockets and files of this process, or a
 * simulation.
 */
public interface Platform {

  /** Returns the executor for tasks that must not run at the same time as a step of the node. */
  Executor loop();

  /** Returns the executor that completes stages. */
  Executor callbacks();

  /**
   * Makes a pool for the application's handlers. Each kind of handler has a pool of its own, so
   * that handlers that block take no threads from those of another kind.
   */
  Handlers handlers();

  /**
   * Begins no more handlers that must run in order, and waits for those that run.
   *
   * @param work is waited for as well
   * @return always completes, at the latest after half of {@code kringle.stop-timeout} and a second
   */
  CompletionStage<Void> quiesce(CompletionStage<Void> work);

  /** Adds the meters of the process, where the node is in a process. */
  void bind(MeterRegistry registry);

  /** Adds metrics of the threads. May be called from any thread. */
  void measure(MetricsSnapshot metrics);

  /**
   * Adds problems and warnings that only the platform sees. If the protocol layers do not answer,
   * because something blocks the event loop, the platform answers alone.
   *
   * @param ofTheLayers the health of the protocol layers
   */
  CompletionStage<Health> health(CompletionStage<Health> ofTheLayers);

  /** Returns the clock of the node. */
  KringleClock clock();

  /** Returns the same clock with tasks that run on the event loop, where no handler delays them. */
  KringleClock loopClock();

  /**
   * Makes the supervisor of the node.
   *
   * @param calls is connected to each instance of the node
   * @param begun gets the mailbox of each instance before anything else is sent there
   * @param restarted runs when a later instance has joined the ring
   */
  Supervisor supervisor(CallQueue calls, Consumer<Mailbox> begun, Runnable restarted);

  /** Starts the configured front ends, blocks until they listen, and returns them by name. */
  Map<String, Frontend.Server> startFrontends(Kringle node);

  /**
   * Checks that the current thread may wait for a stage of the node.
   *
   * @throws IllegalStateException if the node could not make progress meanwhile
   */
  void checkMayBlock();

  /** Called when an instance of the node has opened its ports, before it joins the ring. */
  default void started(Kringle node) {}

  /** Called after {@link #release}, with the failure that ended the node, if any. */
  default void ended(Optional<KringleException> failure) {}

  /** Frees everything when the node has ended. */
  CompletionStage<Void> release();
}
