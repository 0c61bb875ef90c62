package io.kringle.replication.service;

import io.kringle.common.Result;
import io.kringle.common.Scheduler;
import io.kringle.common.Timer;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.LeaderTerm;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Gives the state of a replicated service its stored items, clock and timers. An exception in one
 * of its timers or callbacks suspends the collection, and none of them runs after the state has
 * ended.
 */
public final class ServiceContext implements Scheduler {
  private final ServiceHost host;
  private final ServiceClient client;
  private final Id id;
  private final LeaderTerm term;
  private final Consumer<ServiceContext> evict;
  private final CollectionView items;
  private final TokenCharges tokens;
  final Receipts receipts;
  final OpenRequests requests;
  private boolean hasEnded;
  private boolean hasFailed;

  ServiceContext(
      ServiceHost host,
      ServiceClient client,
      Id id,
      LeaderTerm term,
      Consumer<ServiceContext> evict) {
    this.host = host;
    this.client = client;
    this.id = id;
    this.term = term;
    this.evict = evict;
    tokens = new TokenCharges(host.memory());
    items = new CollectionView(host.codec(), host.collections, id, tokens, this::guardCommit);
    receipts = new Receipts(host.codec(), items, () -> host.collections.time(id), tokens);
    requests = new OpenRequests(this, items, tokens);
  }

  /** Returns the id of the collection. */
  public Id id() {
    return id;
  }

  public LeaderTerm term() {
    return term;
  }

  /** Whether the term lasts. A read of a corrupt item ends it within a step, and finds nothing. */
  public boolean isLeading() {
    return host.collections.term(id).filter(term::equals).isPresent();
  }

  /**
   * Returns the collection's clock in milliseconds. It stops only while a majority is down, and
   * between a backup and its restore. A merge of arcs may set it back, and so may a crash: by at
   * most {@link ReplicatedService#MAX_CLOCK_LOSS} while the state {@linkplain
   * ServiceState#hasDeadline has a deadline}.
   */
  public long time() {
    return host.collections.time(id);
  }

  /** Returns the items, including the uncommitted changes. */
  public CollectionView items() {
    return items;
  }

  /** Returns the token of the current request, and the state's charges to tokens. */
  public TokenCharges tokens() {
    return tokens;
  }

  /** Returns the committed items in their encoded form. */
  public StoredItems stored() {
    return new StoredItems(host, id);
  }

  @Override
  public long now() {
    return host.world().now();
  }

  @Override
  public RandomGenerator random() {
    return host.world().random();
  }

  /** Sets a timer that ends with the state. */
  @Override
  public Timer after(Duration delay, Runnable task) {
    return host.world().after(delay, () -> guard(task));
  }

  /** Returns a new loader, whose retries end with the state. */
  public ItemLoader newLoader() {
    ItemLoader loader = host.newLoader();
    return (dryRun, retry) -> loader.isLoaded(dryRun, () -> guard(retry));
  }

  /**
   * Runs an action once the items of its {@linkplain ItemLoader#isLoaded dry run} are in memory,
   * which is usually within this call. The caller bounds the number of waiting actions.
   */
  public void whenLoaded(Runnable dryRun, Runnable action) {
    whenLoaded(newLoader(), dryRun, action);
  }

  private static void whenLoaded(ItemLoader loader, Runnable dryRun, Runnable action) {
    if (loader.isLoaded(dryRun, () -> whenLoaded(loader, dryRun, action))) {
      action.run();
    }
  }

  /** Returns the node. The timers of its world outlive the state. */
  public ServiceHost host() {
    return host;
  }

  /** Polls another collection of the same service, as {@link ServiceClient#poll} does. */
  public <R extends Message> void poll(
      Id collection, LeaderRequest<R> request, Consumer<Result<R>> done) {
    client.poll(collection, request, result -> guard(() -> done.accept(result)));
  }

  /** Runs a callback from outside this context under the same rules as a timer. */
  public void guard(Runnable action) {
    if (!hasEnded) {
      host.collections.guard(id, action);
    }
  }

  /** A commit still releases the responses of an evicted state. */
  private void guardCommit(Runnable action) {
    if (!hasFailed) {
      host.collections.guard(id, action);
    }
  }

  /** Runs the actions of the requests that are {@linkplain OpenRequest#hold held} under a key. */
  public void wake(Object key) {
    requests.wake(key);
  }

  /** Whether a request is {@linkplain OpenRequest#hold held} under a key. */
  public boolean isAwaited(Object key) {
    return requests.isAwaited(key);
  }

  /** Ends the state, whose changes must be committed. The next request builds a new one. */
  public void evict() {
    evict.accept(this);
  }

  /** Ends the timers and open requests. A failed state may be inconsistent, and must be silent. */
  void end(boolean isFailure) {
    hasEnded = true;
    hasFailed = isFailure;
    tokens.end();
    requests.end();
  }
}
