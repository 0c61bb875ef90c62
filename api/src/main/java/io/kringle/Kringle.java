package io.kringle;

import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * A node of a ring that runs in this process, and the entry point to the API.
 *
 * <pre>{@code
 * try (Kringle node = Kringle.builder().seeds("10.0.0.1:7400").startAndWait()) {
 *   node.store().put("greeting", "hello").await();
 * }
 * }</pre>
 *
 * <p><b>Lifetime.</b> A node keeps the JVM alive until it has stopped. It adds no shutdown hook.
 *
 * <p><b>Threads.</b> All methods are thread-safe. Only {@link #close} blocks; all other methods
 * return immediately, and deliver asynchronous results through a {@link KringleFuture}, which also
 * states how errors are reported.
 *
 * <p><b>Futures</b> run their callbacks outside the node's event loop, unless you ask for it with
 * {@link KringleFuture#onLoop}. A callback on the event loop must not block, because it would stall
 * the whole node. Stages fail with a {@link KringleException}.
 *
 * <p>On an event loop, calling {@link KringleFuture#await} throws {@link IllegalStateException}.
 * Calling {@code join} or {@code get} on an incomplete future of a node, or on one derived from it,
 * also throws {@link IllegalStateException}. The operation itself continues. The node cannot
 * prevent waiting on other objects, such as a latch or the result of {@code
 * CompletableFuture.allOf}; the log and {@link #health} then report the blocked event loop.
 *
 * <p><b>Handlers</b> are application code that the node calls: services, subscribers, group
 * members, listeners, update functions and clock tasks. Handlers may block, because they run on
 * separate threads. Each registration has its own concurrency limit and gets threads up to that
 * limit, so none can starve another. Calls to one subscriber or listener are sequential and in
 * order. Exceptions thrown by handlers are logged to {@code io.kringle.handlers} at level WARN,
 * with a rate limit; an exception thrown by an update function goes to the caller instead.
 *
 * <p>Handlers registered through an {@code onLoop()} view run on the node's event loop. They avoid
 * a thread switch, but must not block. The log and {@link #health} name any handler that occupies
 * the event loop for more than 50 ms.
 */
public interface Kringle extends AutoCloseable {

  /**
   * Returns a new builder that configures and starts a node.
   *
   * @throws IllegalStateException if neither kringle-client nor kringle-node is on the class path
   */
  static KringleBuilder builder() {
    return ServiceLoader.load(KringleBuilder.class, Kringle.class.getClassLoader())
        .findFirst()
        .orElseThrow(() ->
            new IllegalStateException(
                "cannot start a node: add the dependency io.kringle:kringle-client for a"
                    + " client, or io.kringle:kringle-node for a member"));
  }

  /**
   * Returns the id of this node, as 40 hexadecimal digits. It changes if {@code kringle rebalance}
   * moves the node.
   */
  String id();

  /** Returns the address at which other nodes reach this node, as {@code host:port}. */
  String endpoint();

  /**
   * Returns the address of this node's HTTP server, as {@code host:port}, or empty if HTTP is
   * disabled.
   */
  Optional<String> httpEndpoint();

  /**
   * Returns the API of a feature. Methods such as {@link #store} are shortcuts for this one.
   *
   * @throws IllegalStateException if the module that provides the API is not on the class path
   */
  <T> T feature(Class<T> api);

  /** Returns the API that lists the nodes of the ring, and reports joins and departures. */
  default KringleMembers members() {
    return feature(KringleMembers.class);
  }

  /** Returns the API that tells which keys this node owns, and reports when that changes. */
  default KringleRing ring() {
    return feature(KringleRing.class);
  }

  /** Returns the replicated key-value store. */
  default KringleStore store() {
    return feature(KringleStore.class);
  }

  /** Returns the API for caches, whose entries are evicted to make room. */
  default KringleCaches caches() {
    return feature(KringleCaches.class);
  }

  /** Returns the API for entities: one actor for each key, optionally with durable state. */
  default KringleEntities entities() {
    return feature(KringleEntities.class);
  }

  /** Returns the API for topics: publish, subscribe, consumer groups and anycast. */
  default KringleTopics topics() {
    return feature(KringleTopics.class);
  }

  /** Returns the API for broadcasts, which send a message to every node of the ring. */
  default KringleBroadcasts broadcasts() {
    return feature(KringleBroadcasts.class);
  }

  /** Returns the API for services, which handle requests on the node that owns a key. */
  default KringleServices services() {
    return feature(KringleServices.class);
  }

  /** Returns the API for durable task queues. */
  default KringleTasks tasks() {
    return feature(KringleTasks.class);
  }

  /** Returns the API for leases and pools, which give a resource one holder at a time. */
  default KringleLeases leases() {
    return feature(KringleLeases.class);
  }

  /** Returns the API for singletons: jobs of which a fixed number of instances run in the ring. */
  default KringleSingletons singletons() {
    return feature(KringleSingletons.class);
  }

  /** Returns the API for sagas, whose steps are all completed or all compensated. */
  default KringleSagas sagas() {
    return feature(KringleSagas.class);
  }

  /** Returns the API for blobs: large files that nodes fetch from each other. */
  default KringleBlobs blobs() {
    return feature(KringleBlobs.class);
  }

  /** Returns the API for ordered messages and requests to another node, addressed by its id. */
  default KringlePeers peers() {
    return feature(KringlePeers.class);
  }

  /**
   * Returns this node's clock. Code that uses no other clock also runs in the virtual time of a
   * simulation.
   */
  KringleClock clock();

  /** Describes this node: its address, its neighbours and the replicas that it stores. */
  KringleFuture<NodeInfo> describe();

  /** Returns the nodes that store a key, as reported by the leader of the key's arc. */
  KringleFuture<KeyLocation> locate(String key);

  /**
   * Recovers an arc that has permanently lost the majority of its replicas. The local replica
   * continues without the other members, and writes that only those members have are lost. With
   * {@link RecoveryConsent#DRY_RUN}, nothing changes and the result describes what a recovery would
   * do.
   *
   * @param arc the {@linkplain NodeInfo.Replica#number number} of the arc
   * @param consent the data loss that the caller accepts
   * @return the state of the arc and whether it was recovered; fails with {@code INVALID} if this
   *     node has no replica of the arc
   */
  KringleFuture<ArcRecovery> recover(String arc, RecoveryConsent consent);

  /**
   * {@linkplain #recover Recovers} every unavailable arc of the ring, each from the best replica on
   * any responding member.
   *
   * @param consent the data loss that the caller accepts
   * @return the result for each such arc; fails with {@code INVALID} if this node is a client.
   *     After any other failure, some arcs may have been recovered, and the call may be repeated
   */
  KringleFuture<List<ArcRecovery>> recoverAll(RecoveryConsent consent);

  /**
   * Declares a range empty that has permanently lost all its replicas, so that it can be used
   * again. Its versions and fencing tokens continue far above those of all other arcs. If a replica
   * of the range returns later, its node sets the data aside and does not serve it.
   *
   * @param gap one of the {@link MemberList#gaps}
   * @param consent anything but {@link RecoveryConsent#LOSE_RECORDS} changes nothing
   * @return whether the range was declared empty, which is refused while a reachable node has a
   *     replica of any part; fails with {@code INVALID} if this node is a client. After any other
   *     failure, the call may be repeated
   */
  KringleFuture<GapRecovery> recoverGap(IdRange gap, RecoveryConsent consent);

  /**
   * Ends the finding {@link Finding#POSSIBLE_LOSS} in the whole ring. A later recovery is reported
   * again.
   *
   * @return fails with {@code INVALID} if this node is a client. After any other failure, such as
   *     an unavailable arc, the call may be repeated
   */
  KringleFuture<Void> dismissLoss();

  /**
   * Deletes a collection, such as a partition of a queue, that its leader has suspended after a
   * fault. Its data is lost. A deletion that has begun continues even if this call fails.
   *
   * @param id the 40 hexadecimal digits from a {@linkplain Health#problems problem} or an error
   * @return completes when the collection is deleted; fails with {@code NOT_FOUND} unless it was
   *     suspended within the last five minutes, and with {@code INVALID} if the id is malformed or
   *     this node is a client. The call may be repeated
   */
  KringleFuture<Void> deleteCollection(String id);

  /**
   * Returns the health of this node, as served at {@code /healthz}. The stage never fails, even if
   * the node is closed, overloaded or unresponsive.
   */
  KringleFuture<Health> health();

  /** Returns all metrics of this node in the Prometheus text format. */
  KringleFuture<String> metrics();

  /** Returns a registry for the application's own meters, which {@link #metrics} includes. */
  MeterRegistry meters();

  /**
   * Returns a stage that completes when the node has stopped. The stage fails if the node crashed
   * and could not restart.
   */
  KringleFuture<Void> ended();

  /**
   * Stops the node gracefully. It can rejoin later, but the ring does not depend on that.
   *
   * <p>The node stops starting handlers and waits for the running ones, including those in clients
   * of its HTTP server; it interrupts them after half of {@code kringle.stop-timeout}. It then
   * stops the HTTP server. New service requests immediately go to the next owner of their key, and
   * the node waits equally long for the responses to its own service calls. Finally, the node hands
   * its data over or keeps its place, as {@link OnStop} describes. If a record would lose the
   * majority of its replicas, the node waits until a spare node has replaced an absent one. If no
   * node can, as when the whole ring stops, it logs {@code stop-at-risk} and stops at once.
   *
   * @return a stage that completes when the node has stopped, at the latest a few seconds after 1.5
   *     times {@code kringle.stop-timeout}. It fails with {@code TIMEOUT}, and names what is at
   *     risk, if the node stopped before other nodes had taken over. Further calls only return an
   *     equivalent stage
   */
  KringleFuture<Void> stop();

  /**
   * Leaves the ring permanently and stops the node. Other nodes first copy this node's records and
   * take over the leadership of its arcs. If that takes more than ten minutes, the node stays in
   * the ring.
   *
   * @return a stage that completes when the node has stopped. It fails with {@code REFUSED},
   *     without any change, if an arc would be left with too few replicas; with {@code TIMEOUT} if
   *     the timeout expired and the node stays; and with {@code CLOSED} if {@link #cancelLeave} was
   *     called
   */
  default KringleFuture<Void> leave() {
    return leave(false, Duration.ofMinutes(10));
  }

  /**
   * Leaves the ring permanently, like {@link #leave()}.
   *
   * @param forced whether to leave even if data then has too few replicas. The node still stays if
   *     it has the last copy of anything
   * @param timeout positive; if it expires, the node stays in the ring
   */
  KringleFuture<Void> leave(boolean forced, Duration timeout);

  /**
   * Starts to {@linkplain #leave(boolean, Duration) leave} the ring without waiting for completion.
   * Use {@link #leaveProgress} to follow the progress.
   *
   * @return the initial progress; fails with {@code REFUSED} like {@link #leave()}
   */
  KringleFuture<LeaveProgress> startLeave(boolean forced, Duration timeout);

  /** Returns the progress of {@link #leave}. */
  KringleFuture<LeaveProgress> leaveProgress();

  /**
   * Cancels {@link #leave}, unless the node has already left. The node takes back the arcs that it
   * has handed over.
   *
   * @return the progress at the time of cancellation
   */
  KringleFuture<LeaveProgress> cancelLeave();

  /**
   * Stops the node like {@link #stop}, and blocks until it has stopped. If the stop puts data at
   * risk, this is only logged; wait for {@link #stop} to handle it. In a handler of this node, the
   * method only starts the stop, which then waits for that handler.
   *
   * @throws IllegalStateException if called on an event loop; the node then keeps running
   */
  @Override
  void close();
}
