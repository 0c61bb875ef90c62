package io.kringle.node.spi;

import io.kringle.Health;
import io.kringle.OnStop;
import io.kringle.RecoveryConsent;
import io.kringle.common.Result;
import io.kringle.replication.Backups;
import io.kringle.replication.Records;
import io.kringle.replication.Recovery;
import io.kringle.replication.SuspendedCollections;
import io.kringle.ring.Arc;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.RingView;
import io.kringle.ring.membership.Ring;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The protocol layers of a node: ring, routing, replication and the features. Called in steps of
 * the node, one at a time. Callbacks are called once, in a step.
 */
public interface ProtocolStack extends Inbound {

  /**
   * Starts a new ring that consists of this node.
   *
   * @param seeds the seeds that did not respond; if one appears in another ring, this node abandons
   *     its own
   */
  void create(Id ringId, List<Endpoint> seeds, Consumer<Result<Id>> done);

  /**
   * Joins a ring for the first time, through one of the seeds.
   *
   * @param done receives the ring id; after a failure the caller may retry
   */
  void join(List<Endpoint> seeds, Consumer<Result<Id>> done);

  /**
   * Joins a ring for the first time, or starts one together with the seeds: see {@link Ring#found}.
   */
  void found(Id newRingId, List<Endpoint> seeds, int expected, Consumer<Result<Id>> done);

  /**
   * Rejoins this node's previous ring. If no other node responds, this node serves its arcs alone.
   */
  void resume(Id ringId, List<Endpoint> seeds, Consumer<Result<Id>> done);

  /**
   * Makes the ring independent of this node, which still serves but is about to {@link #stop}. It
   * cancels {@link #leave}, and cannot be undone. Only the first call chooses the mode.
   *
   * @param done receives {@code LEAVE} if other nodes have taken everything over, otherwise {@code
   *     KEEP_PLACE}; or {@code TIMEOUT} with what is at risk
   */
  void prepareStop(OnStop mode, Consumer<Result<OnStop>> done);

  /** Leaves the ring, after {@link #prepareStop}, by default with {@code KEEP_PLACE}. */
  void stop(Runnable done);

  /**
   * Leaves the ring permanently, once other nodes have all records of this node.
   *
   * @param forced whether to leave even if arcs then have too few replicas
   * @param within the timeout, after which the node stays
   * @param done receives the number of replicas that no other node could take over, or the reason
   *     why this node stays
   */
  default void leave(boolean forced, Duration within, Consumer<Result<Integer>> done) {
    leave(forced, within, Runnable::run, done);
  }

  /**
   * Leaves the ring permanently, with a last chance to use it.
   *
   * @param handedOver called when the records are handed over and leaving can no longer fail. The
   *     node stays in the ring until the argument is run, in a step of the node
   */
  void leave(
      boolean forced,
      Duration within,
      Consumer<Runnable> handedOver,
      Consumer<Result<Integer>> done);

  /** Lets each layer {@linkplain Layer#stop finish its work}, as {@link #stop} does first. */
  void stopLayers(Runnable done);

  /** Lets each layer {@linkplain Layer#erase delete its files}, once all data is handed over. */
  void eraseLayers(Runnable done);

  /** Cancels {@link #leave}. */
  void stay();

  /** Returns the reasons why this node cannot leave permanently, one line each. */
  List<String> obstaclesToLeaving();

  /** Returns the id of the ring; empty until this node has joined. */
  Optional<Id> ringId();

  /** Returns a random id. */
  Id drawId();

  /** Returns the ring, as this node sees it. */
  RingView ring();

  Routing routing();

  Records records();

  Backups backups();

  SuspendedCollections suspended();

  /** Recovers an arc that has permanently lost its majority: see {@link Recovery}. */
  void recover(long arc, RecoveryConsent consent, Consumer<Result<Recovery>> done);

  /**
   * Asks all members which ranges cannot be served.
   *
   * @param acceptsRecent whether an answer from the last seconds will do, as for a further page
   */
  void unavailableRanges(boolean acceptsRecent, Consumer<List<Arc>> done);

  /** Returns the layer of a feature, or throws if the feature is not installed. */
  <L extends Layer> L layer(Class<L> type);

  /** Returns the {@link Layer#resources} of all layers. */
  Map<String, List<String>> resources();

  /** Returns the metrics of all layers. */
  MetricsSnapshot metrics();

  Health health();
}
