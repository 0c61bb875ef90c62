package io.kringle.replication.service;

import io.kringle.common.Failure;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.LeaderTerm;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Lets a feature keep its state in Raft-replicated sorted maps (collections), and change it by
 * requests that run at the leader. The leader of a collection builds a {@link ServiceState} from
 * the items, and passes typed requests to its handlers. {@code docs/internals/how-to-add.md} has an
 * example.
 *
 * <p>The service owns retries, deduplication, long polls and the eviction of states. An exception
 * or an {@link Error} in any use of a state <em>suspends</em> that one collection: its requests are
 * rejected for a while, and its items stay as they are.
 *
 * <p>Call it within a step of the node.
 *
 * @param <S> the state of one collection
 */
public final class ReplicatedService<S extends ServiceState> {
  /** The maximum that a crash sets {@link ServiceContext#time} back while a deadline waits. */
  public static final Duration MAX_CLOCK_LOSS = ItemCollections.MAX_CLOCK_LOSS;

  /** Rejects a request while too many changes are pending. Its sender retries it. */
  public static final Failure BUSY = ItemCollections.BUSY;

  private final ServiceHost host;
  private final CollectionKind kind;
  private final ServiceClient client;
  final StateCache<S> states;
  final RequestDispatcher<S> dispatcher;

  ReplicatedService(ServiceHost host, ServiceBuilder<S> definition, ServiceClient client) {
    this.host = host;
    this.kind = definition.kind;
    this.client = client;
    states = new StateCache<>(host, definition, client);
    dispatcher = new RequestDispatcher<>(host, definition, states);
  }

  /**
   * Begins the definition of a service.
   *
   * @param loader builds the state of a collection from its items
   */
  public static <S extends ServiceState> ServiceBuilder<S> of(
      CollectionKind kind, Function<ServiceContext, S> loader) {
    return new ServiceBuilder<>(kind, loader);
  }

  public ServiceClient client() {
    return client;
  }

  /** Returns the current term if this node leads a collection, and it is not suspended. */
  public Optional<LeaderTerm> term(Id collection) {
    return host.collections.term(kind.collection(collection));
  }

  /** Returns whether a collection that this node leads has items, without building its state. */
  public boolean hasItems(Id collection) {
    return !host.collections.items(kind.collection(collection), "", 1).isEmpty();
  }

  /**
   * Runs an action on the state of a collection, which is built if necessary.
   *
   * @return false if this node does not lead the collection, or the collection is or gets suspended
   */
  public boolean with(Id collection, Consumer<S> action) {
    return states.with(kind.collection(collection), (state, context) -> action.accept(state));
  }

  /**
   * Returns a context through which a {@linkplain ItemLoader#isLoaded dry run} reads a collection,
   * without building its state; empty if this node does not lead it.
   */
  public Optional<ServiceContext> preview(Id collection) {
    return states.preview(kind.collection(collection));
  }

  /** Makes the dry run of building the state of a collection, unless it is built. */
  public void prefetch(Id collection) {
    states.prefetchState(kind.collection(collection));
  }

  /** Applies a function to each loaded state. The result omits those for which it throws. */
  public <R> List<R> map(Function<S, R> function) {
    return states.map(function);
  }

  /** Returns the loaded states without a guard, for checks of invariants. */
  public List<S> loaded() {
    return states.all();
  }

  /** Returns the items of the suspended collections that this node leads. */
  public List<StoredItems> suspended() {
    return host.collections.suspended(kind).stream().map(id -> new StoredItems(host, id)).toList();
  }
}
