package io.kringle.leases.protocol;

import io.kringle.Finding;
import io.kringle.common.Callbacks;
import io.kringle.common.Result;
import io.kringle.leases.LeasesConfig;
import io.kringle.leases.messages.LeaseFields;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.messages.LeaseMessage.ListNames;
import io.kringle.leases.messages.LeaseMessage.Listed;
import io.kringle.leases.messages.LeaseMessage.Listing;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceClient;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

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

  /** Creates the layer of a node that is listed as a holder under {@code name}. */
  public LeasesLayer(ServiceHost node, String name, LeasesConfig config) {
    this.node = node;
    server = new LeaseServer(node, config.recoveryDelay(), this::onGranted);
    shards = server.client();
    client = new LeaseClient(node, shards, name, config.maxPerNode());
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

  /** Releases a detached lease. */
  public void release(String name, long token, Consumer<Result<LeaseMessage.Applied>> done) {
    shards.deliver(
        LeaseShards.idOf(name),
        new LeaseMessage.ReleaseDetached(name, token),
        LeaseShards.TIMEOUT,
        done);
  }

  /** Sends a request to the shard of a name. */
  public <R extends Message> void call(
      String name, LeaderRequest<R> request, Consumer<Result<R>> done) {
    shards.call(LeaseShards.idOf(name), request, LeaseShards.TIMEOUT, done);
  }

  /** Merges one page from all shards, and fails if any shard does not respond. */
  public void list(ListNames query, Consumer<Result<List<Listed>>> done) {
    list(query, 0, List.of(), done);
  }

  /** Asks a few shards at a time, so that their pages cannot fill a send queue. */
  private void list(
      ListNames query, int first, List<Listed> found, Consumer<Result<List<Listed>>> done) {
    if (first == LeaseFields.SHARDS) {
      done.accept(Result.ok(found));
      return;
    }
    Consumer<List<Listing>> next =
        pages -> list(query, first + PARALLEL_QUERIES, merge(found, pages, query.limit()), done);
    Callbacks.<Id, Result<Listing>>gather(
        LeaseShards.IDS.subList(first, first + PARALLEL_QUERIES),
        (shard, page) -> shards.call(shard, query, LeaseShards.TIMEOUT, page),
        pages -> Result.all(pages).proceed(done, next));
  }

  private static List<Listed> merge(List<Listed> found, List<Listing> pages, int limit) {
    return Stream.concat(found.stream(), pages.stream().flatMap(page -> page.rows().stream()))
        .sorted(Comparator.comparing(Listed::name))
        .limit(limit)
        .toList();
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
    server.warnings().forEach(text -> report.warning(Finding.LEASES_RECOVERING, text));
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
