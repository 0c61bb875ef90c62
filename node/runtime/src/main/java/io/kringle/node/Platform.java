package io.kringle.node;

import io.kringle.Health;
import io.kringle.Kringle;
import io.kringle.KringleClock;
import io.kringle.KringleException;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Completer;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.Mailbox;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.Waiter;
import io.kringle.ring.Id;
import io.kringle.spi.Frontend;
import io.kringle.transport.tcp.SideConnections;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The environment of a node: real threads, sockets and files, or a simulation of them. */
public interface Platform extends Waiter {

  /** Returns the executor for tasks that must not run at the same time as a step of the node. */
  Executor loop();

  /** Returns the means to complete stages. */
  Completer callbacks();

  /** Returns the threads on which application code runs. */
  Handlers handlers();

  /**
   * Stops starting ordered handlers, and waits for the running handlers and for {@code work}.
   *
   * @return always completes, at the latest after half of {@code kringle.stop-timeout} plus a
   *     second
   */
  CompletionStage<Void> quiesce(CompletionStage<Void> work);

  /** Returns whether the current thread runs a handler, for which {@link #quiesce} would wait. */
  boolean isInHandler();

  /** Returns a copy of a stage whose callbacks cannot delay those of the other copies. */
  default CompletionStage<Void> isolate(CompletableFuture<Void> stage) {
    return stage.copy();
  }

  /** Like {@link #isolate}, but fails if application code keeps the node from stopping. */
  default CompletionStage<Void> limitStop(CompletableFuture<Void> stopped) {
    return isolate(stopped);
  }

  /**
   * Registers the JVM and process meters of a real node, before they are first read. Idempotent.
   */
  default void bindJvm(MeterRegistry registry) {}

  /** Registers the meters that a real node records in. */
  default void bind(MeterRegistry registry) {}

  /** Adds the metrics of a real node's threads, sockets and files. Called in a step. */
  default void measure(MetricsSnapshot metrics) {}

  /**
   * Adds the platform's problems and warnings to the health of the layers. If a blocked event loop
   * keeps the layers from responding, the platform responds alone.
   */
  CompletionStage<Health> health(CompletionStage<Health> ofTheLayers);

  KringleClock clock();

  /** Returns the side connections of a node that has real sockets. */
  default Optional<SideConnections> sideConnections() {
    return Optional.empty();
  }

  /** Returns the data directory of a node that has a real one. */
  default Optional<Path> dataDirectory() {
    return Optional.empty();
  }

  /** Returns the keys of the authorities that a real node trusts. Thread-safe. */
  default List<PublicKey> ringKeys() {
    return List.of();
  }

  /** Returns the means to change the node's id. */
  Relocation relocation();

  /** Returns the same clock with tasks that run on the event loop, where no handler delays them. */
  KringleClock loopClock();

  /**
   * Creates the supervisor of the node.
   *
   * @param calls is connected to each instance of the node
   * @param begun receives the mailbox of each instance before any other step is sent
   * @param restarted runs when a restarted instance has joined the ring
   */
  Supervisor supervisor(CallQueue calls, Consumer<Mailbox> begun, Runnable restarted);

  /** Starts the configured front ends, blocks until they listen, and returns them by name. */
  Map<String, Frontend.Server> startFrontends(Kringle node);

  /** Called when an instance of the node has opened its ports, before it joins the ring. */
  default void started(Kringle node) {}

  /** Called after {@link #release}, with the failure that ended the node, if any. */
  default void ended(Optional<KringleException> failure) {}

  /** Releases all resources after the node has ended. */
  CompletionStage<Void> release();

  /** Changes the id that a node starts with. Thread-safe. */
  interface Relocation {

    /** Returns why the node can never change its id, as the end of a sentence about the node. */
    Optional<String> obstacle();

    /**
     * Checks a change, and returns the action that makes it. The action discards the records, and
     * must run between two instances of the node.
     *
     * @throws IllegalArgumentException if the node could not prove the new id
     */
    Runnable prepare(Id current, Id target);
  }
}
