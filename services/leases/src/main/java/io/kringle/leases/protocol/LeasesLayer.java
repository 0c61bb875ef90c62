package io.kringle.leases.protocol;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.leases.LeasesConfig;
import io.kringle.leases.messages.LeaseFields;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.messages.LeaseMessage.Listed;
import io.kringle.leases.messages.LeaseMessage.Listing;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceClient;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Implements leases on one node, both as a client that holds them and as a leader that grants them.
 * Called in steps of the node; each callback runs once, in a later step.
 */
public final class LeasesLayer implements Layer {

  /** Divides the number of shards. */
  private static final int PARALLEL_QUERIES = 8;

  private final ServiceHost node;
  private final ServiceClient shards;
  private final LeaseClient client;
  private final LeaseServer server;

  public LeasesLayer(ServiceHost node, LeasesConfig config) {
    this.node = node;
    server = new LeaseServer(node, config.recoveryDelay(), this::onGranted);
    shards = server.client();
    client = new LeaseClient(node, shards, config.maxPerNode());
  }

  private void onGranted(LeaseMessage.Granted granted) {
    client.onGranted(granted);
  }

  public LeaseClient client() {
    return client;
  }

  /** Creates a candidate, which joins the line on {@link SingletonCandidate#changed}. */
  public SingletonCandidate candidate(LeaseSpec spec, SingletonCandidate.Host host) {
    return new SingletonCandidate(node.world(), client, spec, host);
  }

  /** Returns the thread-safe clock on which the validity of leases is measured. */
  public LongSupplier clock() {
    return node.world()::clock;
  }

  /** Renews a detached lease. */
  public void renew(String name, long token, Consumer<Result<LeaseMessage.Queued>> done) {
    call(name, new LeaseMessage.RenewDetached(name, token), done);
  }

  /** Releases a detached lease. */
  public void release(String name, long token, Consumer<Result<LeaseMessage.Applied>> done) {
    shards.deliver(
        LeaseShards.idOf(name),
        new LeaseMessage.ReleaseDetached(name, token),
        LeaseShards.TIMEOUT,
        done);
  }

  public void revoke(String name, long token, Consumer<Result<LeaseMessage.Applied>> done) {
    call(name, new LeaseMessage.Revoke(name, token), done);
  }

  public void changePool(
      String pool, String resource, boolean isAdded, Consumer<Result<LeaseMessage.Applied>> done) {
    call(pool, new LeaseMessage.ChangePool(pool, resource, isAdded), done);
  }

  /** Sends a query to the shard of one name. */
  public void query(String name, LeaderRequest<Listing> query, Consumer<Result<Listing>> done) {
    call(name, query, done);
  }

  private <R extends Message> void call(
      String name, LeaderRequest<R> request, Consumer<Result<R>> done) {
    shards.call(LeaseShards.idOf(name), request, LeaseShards.TIMEOUT, done);
  }

  /** Merges one page from all shards, and fails if any shard does not respond. */
  public void list(LeaderRequest<Listing> query, int limit, Consumer<Result<List<Listed>>> done) {
    list(query, limit, 0, List.of(), done);
  }

  /** Asks a few shards at a time, so that their pages cannot fill a send queue. */
  private void list(
      LeaderRequest<Listing> query,
      int limit,
      int first,
      List<Listed> found,
      Consumer<Result<List<Listed>>> done) {
    if (first == LeaseFields.SHARDS) {
      done.accept(Result.ok(found));
      return;
    }
    List<Result<Listing>> pages = new ArrayList<>();
    for (int shard = first; shard < first + PARALLEL_QUERIES; shard++) {
      shards.call(
          LeaseShards.IDS.get(shard),
          query,
          LeaseShards.TIMEOUT,
          page -> {
            pages.add(page);
            if (pages.size() == PARALLEL_QUERIES) {
              merge(found, pages, limit)
                  .proceed(done, rows -> list(query, limit, first + PARALLEL_QUERIES, rows, done));
            }
          });
    }
  }

  private static Result<List<Listed>> merge(
      List<Listed> found, List<Result<Listing>> pages, int limit) {
    List<Listed> rows = new ArrayList<>(found);
    List<Failure> failures = new ArrayList<>();
    pages.forEach(page -> page.fold(listing -> rows.addAll(listing.rows()), failures::add));
    return failures.isEmpty()
        ? Result.ok(rows.stream().sorted(Comparator.comparing(Listed::name)).limit(limit).toList())
        : Result.failed(failures.get(0));
  }

  @Override
  public void received(Peer from, Message message) {
    if (message instanceof LeaseMessage.Granted granted) {
      onGranted(granted);
    }
  }

  @Override
  public void stop(Runnable done) {
    client.stop(done);
  }

  @Override
  public void health(HealthReport report) {
    server.warnings().forEach(report::warning);
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {
    client.metrics(metrics);
    metrics.counter("leases.expired", server.expiredCount());
  }

  @Override
  public void checkInvariants() {
    client.checkInvariants();
    server.checkInvariants();
  }
}
