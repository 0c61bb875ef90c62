package io.kringle;

import akka.actor.typed.ActorSystem;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletionStage;

/**
 * A node of a ring, in this process.
 *
 * <pre>{@code
 * try (Kringle node = Kringle.builder().seeds("10.0.0.1:7400").startAndWait()) {
 * node.store().put("greeting", "hello").toCompletableFuture().join();
 * }
 * }</pre>
 *
 * <p><b>Threads.</b> All methods may be called from any thread. Only {@link #close} blocks; all
 * other methods return at once, and give their answer by a stage.
 *
 * <p><b>Stages</b> complete on the node's event loop, or on {@link KringleBuilder#callbackExecutor}
 * if one is set. A callback on the event loop must not block: the node does nothing else meanwhile.
 * A callback that is added to a stage which is complete already runs at once, on the thread that
 * adds it. Stages fail with a {@link KringleException}.
 *
 * <p>On an event loop, {@code join} and {@code get} of an incomplete stage of a node, or of a stage
 * derived from one, throw {@link IllegalStateException} at once. The operation itself goes on.
 * Waits for other objects, such as a latch or the future of {@code CompletableFuture.allOf}, cannot
 * be refused: the log and {@link #health} report the blocked event loop.
 *
 * <p><b>Handlers</b> are the application's code that a node calls: services, subscribers, members
 * of groups, watchers, listeners of broadcasts, changes of an update, and tasks of the clock. They
 * may block, as they run on threads of their own: virtual threads on JDK 21 and later. The settings
 * {@code kringle.handlers} limit how many run at a time. Calls of one subscriber, watcher or
 * listener run one after the other, in order. The logger {@code io.kringle.handlers} reports their
 * exceptions at WARN, at a limited rate; that of an update's change goes to its caller instead.
 *
 * <p>Handlers that are registered through an {@code onLoop()} run on the node's event loop instead.
 * That saves the change of threads, but they must not block. When a handler holds the event loop
 * for more than 50 ms, the log and {@link #health} name it.
 */
public interface Kringle extends AutoCloseable {

  /**
   * Gives a builder, which takes the settings of a node and starts it.
   *
   * @throws IllegalStateException if kringle-node is not on the class path
   */
  static KringleBuilder builder() {
    return ServiceLoader.load(KringleBuilder.class, Kringle.class.getClassLoader())
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "no node can run here: kringle-node is not on the class path"));
  }

  /** Returns the id of this node: 40 hexadecimal digits. */
  String id();

  /** Returns the address at which other nodes reach this node, as {@code host:port}. */
  String endpoint();

  /**
   * Returns the address at which this node serves HTTP, as {@code host:port}; empty if it serves
   * none.
   */
  Optional<String> httpEndpoint();

  /** Returns the replicated key-value store. */
  KringleStore store();

  /** Returns the topics: publish, subscribe and anycast. */
  KringleTopics topics();

  /** Returns the broadcasts: messages to every node of the ring. */
  KringleBroadcasts broadcasts();

  /** Returns the services: requests to the node that owns a key. */
  KringleServices services();

  /** Returns the task queues: work that is kept until it is done. */
  KringleTasks tasks();

  /** Returns topics and services for the actors of the application's actor system. */
  default KringleActors actors(ActorSystem<?> system) {
    return new KringleActors(system, topics(), services());
  }

  /**
   * Returns the clock of this node. A service that uses no other clock also runs in the virtual
   * time of a simulation.
   */
  KringleClock clock();

  /** Describes this node: its address, its neighbours and the replicas that it keeps. */
  CompletionStage<NodeInfo> describe();

  /**
   * Describes the nodes of the ring, up to 1 000. This node asks one node after the other,
   * clockwise.
   *
   * @param timeout positive; when it is over, the stage completes with the nodes that have answered
   *     until then
   */
  CompletionStage<RingNodes> nodes(Duration timeout);

  /** Finds the nodes that keep a key. The leader of the key's arc answers. */
  CompletionStage<KeyLocation> locate(String key);

  /**
   * Recovers an arc that has lost most of its replicas for good: this node's replica goes on
   * without the other members. Writes that only the other members have are lost. Without consent
   * nothing changes, and the answer says what a recovery would do.
   *
   * @param arc the number of the arc, {@link NodeInfo.Replica#number}
   * @param consent which losses the caller accepts
   * @return what was found and done; fails with {@code INVALID} if this node keeps no such arc
   */
  CompletionStage<ArcRecovery> recover(String arc, RecoveryConsent consent);

  /**
   * Returns the health of this node, as HTTP does at {@code /healthz}. The stage never fails, also
   * when the node is closed, overloaded, or does not answer.
   */
  CompletionStage<Health> health();

  /** Returns all metrics of this node, in Prometheus' text format. */
  CompletionStage<String> metrics();

  /** Returns a registry for the application's own meters. {@link #metrics} includes them. */
  MeterRegistry meters();

  /**
   * Returns a stage that completes when the node has stopped. It fails if the node broke down and
   * could not start again.
   */
  CompletionStage<Void> ended();

  /**
   * Stops the node in order, so that it can come back. For {@code kringle.keep-place}, 5 minutes
   * unless set, the other nodes keep its place in the replica groups.
   *
   * <p>The node begins no more handlers, and waits for those that run, also at clients of its HTTP
   * server; after half of {@code kringle.stop-timeout} it interrupts them. Then it stops that
   * server. New requests to its services go to the next owner of their key at once, and the node
   * waits as long for the answers to the service calls that it has made. Last, other nodes take
   * over the arcs that this node leads.
   *
   * @return completes when the node has stopped, at the latest after one and a half times {@code
   *     kringle.stop-timeout} and a few seconds. A second call only returns such a stage
   */
  CompletionStage<Void> stop();

  /**
   * Leaves the ring for good, and stops the node. First, other nodes copy the records that this
   * node keeps, and take over the arcs that it leads. If that takes more than ten minutes, the node
   * stays.
   *
   * @return completes when the node has stopped. Fails with {@code REFUSED}, and nothing is
   *     changed, if arcs would have too few copies; with {@code TIMEOUT} if the node stays because
   *     time is over; with {@code CLOSED} if {@link #cancelLeave} was called
   */
  default CompletionStage<Void> leave() {
    return leave(false, Duration.ofMinutes(10));
  }

  /**
   * Leaves the ring for good, as {@link #leave()} does.
   *
   * @param forced whether the node leaves although arcs then have too few copies, or are lost
   * @param timeout the time for it, positive; when it is over, the node stays
   */
  CompletionStage<Void> leave(boolean forced, Duration timeout);

  /**
   * Begins to {@link #leave(boolean, Duration) leave}, and does not wait for the end. {@link
   * #leaveProgress} tells the progress.
   *
   * @return the progress at the beginning; fails with {@code REFUSED}
   */
  CompletionStage<LeaveProgress> startLeave(boolean forced, Duration timeout);

  /** Returns the progress of {@link #leave}. */
  CompletionStage<LeaveProgress> leaveProgress();

  /**
   * Cancels {@link #leave}, unless the node has left already. The node gets back what it has handed
   * over.
   *
   * @return the progress when it was cancelled
   */
  CompletionStage<LeaveProgress> cancelLeave();

  /**
   * Stops the node as {@link #stop} does, and waits until it has stopped.
   *
   * @throws IllegalStateException on an event loop; the node then keeps running
   */
  @Override
  void close();
}
