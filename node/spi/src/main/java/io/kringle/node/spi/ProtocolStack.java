package io.kringle.node.spi;

import io.kringle.Health;
import io.kringle.MemberList;
import io.kringle.RecoveryConsent;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.access.GatewayCallers;
import io.kringle.common.access.Role;
import io.kringle.node.spi.admission.CallWindows;
import io.kringle.replication.Backups;
import io.kringle.replication.Records;
import io.kringle.replication.Recovery;
import io.kringle.replication.SuspendedCollections;
import io.kringle.replication.timing.SlowLog;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.RingView;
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

  /** Returns the operations by which this node enters and leaves its ring. */
  Lifecycle lifecycle();

  /** Returns the id of the ring; empty until this node has joined. */
  Optional<Id> ringId();

  /** Returns a random id. */
  Id drawId();

  /** Returns the ring, as this node sees it. */
  RingView ring();

  /** Returns the windows that pace the calls of the Java API. */
  CallWindows windows();

  Routing routing();

  Records records();

  Backups backups();

  /** Returns the slowest requests that this node has served. */
  SlowLog slowLog();

  SuspendedCollections suspended();

  /** Recovers an arc that has permanently lost its majority: see {@link Recovery}. */
  void recover(long arc, RecoveryConsent consent, Consumer<Result<Recovery>> done);

  /**
   * Asks all members which ranges cannot be served.
   *
   * @param acceptsRecent whether an answer from the last seconds will do, as for a further page
   */
  void unavailableRanges(boolean acceptsRecent, Consumer<List<Arc>> done);

  /**
   * Lists the members for an operation that needs a role. On a client, the reports have only the
   * {@linkplain Layer#resources resources} that its token permits.
   *
   * @param done fails only with {@code PERMISSION_DENIED}
   */
  void listMembers(Role role, Duration timeout, Consumer<Result<MemberList>> done);

  /**
   * Lists the members like {@link #listMembers}, for the names of their resources. In a ring of
   * more than 100, the list may be as old as its {@linkplain MemberList#pollInterval poll
   * interval}.
   *
   * @param prefixes restrict the resources by name
   */
  void listResources(
      Role role, List<String> prefixes, Duration timeout, Consumer<Result<MemberList>> done);

  /** Charges the requests that this node sends for its gateway to the tokens of their callers. */
  void chargeTo(GatewayCallers callers);

  Layers layers();

  /** Returns the layer of a feature, or throws if the feature is not installed. */
  <L extends Layer> L layer(Class<L> type);

  /** Returns the metrics of all layers. */
  MetricsSnapshot metrics();

  Health health();

  /** Returns the {@link io.kringle.ring.Links#tokenVersion} of this node. */
  default long tokenVersion() {
    return 0;
  }

  /** Returns what to tell the caller of a call that has begun at a {@link #tokenVersion}. */
  default <T> Result<T> reported(Result<T> result, long tokenVersion) {
    Result<T> explained =
        result instanceof Result.Failed<T> failed
            ? Result.failed(explain(failed.failure()))
            : result;
    return tokenVersion == tokenVersion() ? explained : ApiFailures.afterTokenChange(explained);
  }

  /** Adds the members that this node cannot reach to a failure that they may have caused. */
  default Failure explain(Failure failure) {
    return failure;
  }
}
