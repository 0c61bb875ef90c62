package io.kringle.leases.protocol;

import io.kringle.Finding;
import io.kringle.common.Async;
import io.kringle.common.Result;
import io.kringle.leases.LeasesConfig;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.messages.LeaseMessage.ListNames;
import io.kringle.leases.messages.LeaseMessage.Listed;
import io.kringle.leases.messages.LeaseMessage.NamePage;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceClient;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Implements leases on one node, both as a client that holds them and as a leader that grants them.
 * Called in steps of the node; each callback runs once, in a later step.
 */
public final class LeasesLayer implements Layer {

  /** Keeps the pages in flight from filling a send queue. */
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
        LeaseShards.ALL.collectionOf(name),
        new LeaseMessage.ReleaseDetached(name, token),
        LeaseShards.TIMEOUT,
        done);
  }

  /** Sends a request to the shard of a name. */
  public <R extends Message> void call(
      String name, LeaderRequest<R> request, Consumer<Result<R>> done) {
    shards.call(LeaseShards.ALL.collectionOf(name), request, LeaseShards.TIMEOUT, done);
  }

  /** Merges one page from all shards, and fails if any shard does not respond. */
  public void list(ListNames query, Consumer<Result<List<Listed>>> done) {
    List<Listed> found = new ArrayList<>();
    LeaseShards.ALL
        .walkAll(
            node.ring().leafSet(),
            PARALLEL_QUERIES,
            (first, last) -> read(first, query.upTo(last), found))
        .map(requests -> List.copyOf(found))
        .start(done);
  }

  /** Merges each page on arrival, so that the memory does not grow with the number of arcs. */
  private Async<Integer> read(int shard, ListNames query, List<Listed> found) {
    Async<NamePage> read =
        done -> shards.call(LeaseShards.ALL.collection(shard), query, LeaseShards.TIMEOUT, done);
    return read.map(page -> {
      List<Listed> merged = LeaseListings.merge(List.of(found, page.rows()), query.limit());
      found.clear();
      found.addAll(merged);
      return page.lastShard();
    });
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
