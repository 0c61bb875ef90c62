package io.kringle.node.spi;

import io.kringle.Health;
import io.kringle.RecoveryConsent;
import io.kringle.replication.Records;
import io.kringle.replication.Recovery;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Result;
import io.kringle.ring.RingView;
import io.kringle.ring.membership.Ring;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The protocol layers of a node: ring, routing, replication and the features. Called in steps of
 * the node, one at a time. Callbacks are called once, in a step.
 */
public interface ProtocolStack extends Inbound {

  /**
   * Starts a ring with this node alone.
   *
   * @param seeds the nodes through which it tried to join a ring. If one of them turns up in a
   *     ring, this node gives up its own
   */
  void create(Id ringId, List<Endpoint> seeds, Consumer<Result<Id>> done);

  /**
   * Joins a ring for the first time, through one of the seeds.
   *
   * @param done takes the id of the ring. After a failure, this or another way may be tried
   */
  void join(List<Endpoint> seeds, Consumer<Result<Id>> done);

  /**
   * Joins a ring for the first time, or starts one together with the seeds: see {@link Ring#found}.
   */
  void found(Id newRingId, List<Endpoint> seeds, int expected, Consumer<Result<Id>> done);

  /**
   * Returns to the ring of which this node was a member. If no other node answers, this node serves
   * its arcs alone.
   */
  void resume(Id ringId, List<Endpoint> seeds, Consumer<Result<Id>> done);

  /**
   * Leaves the ring for a while: other nodes take over what this node leads, and keep its place in
   * the replica groups.
   */
  void stop(Runnable done);

  /**
   * Leaves the ring for good, when other nodes have all records of this node.
   *
   * @param forced whether to leave although arcs then have too few copies
   * @param within after this time the node stays
   * @param done takes the number of replicas that no other node could take over; or the reason why
   *     this node stays
   */
  void leave(boolean forced, Duration within, Consumer<Result<Integer>> done);

  /** Cancels {@link #leave}. */
  void stay();

  /** Returns what speaks against leaving for good, one line each. */
  List<String> obstaclesToLeaving();

  /** Returns the id of the ring; empty until this node has joined. */
  Optional<Id> ringId();

  /** Draws an id for something that has none. */
  Id drawId();

  /** Returns the ring, as this node sees it. */
  RingView ring();

  /** Returns the routing layer. */
  Routing routing();

  /** Returns the replicated records. */
  Records records();

  /** Recovers an arc that has lost its majority for good: see {@link Recovery}. */
  void recover(long arc, RecoveryConsent consent, Consumer<Result<Recovery>> done);

  /** Returns the layer of a feature, or throws if the feature is not installed. */
  <L extends Layer> L layer(Class<L> type);

  /** Returns the {@link Layer#ledQueues} of all layers. */
  List<String> ledQueues();

  /** Returns the metrics of all layers. */
  MetricsSnapshot metrics();

  /** Returns the health of this node. */
  Health health();
}
