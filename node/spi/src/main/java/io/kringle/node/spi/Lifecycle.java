package io.kringle.node.spi;

import io.kringle.OnStop;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.membership.Ring;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Manages how a node joins, stops and leaves its ring. Members and clients have an implementation
 * each. Called in steps of the node. Callbacks are called once, in a step.
 */
public interface Lifecycle {
  /**
   * Starts a new ring that consists of this node. A client joins instead.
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
   * @param handedOver called when the records are handed over and leaving can no longer fail. The
   *     node stays in the ring until the argument is run, in a step of the node
   * @param done receives the number of replicas that no other node could take over, or the reason
   *     why this node stays
   */
  void leave(
      boolean forced,
      Duration within,
      Consumer<Runnable> handedOver,
      Consumer<Result<Integer>> done);

  /** Cancels {@link #leave}. */
  void stay();

  /** Returns the reasons why this node cannot leave permanently, one line each. */
  List<String> obstaclesToLeaving();
}
