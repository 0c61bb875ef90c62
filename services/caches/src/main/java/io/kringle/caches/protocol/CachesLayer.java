package io.kringle.caches.protocol;

import io.kringle.CacheStatus;
import io.kringle.Finding;
import io.kringle.caches.CachesConfig;
import io.kringle.caches.messages.CacheKey;
import io.kringle.caches.messages.CacheMessage;
import io.kringle.common.Async;
import io.kringle.common.Callbacks;
import io.kringle.common.HeapShares;
import io.kringle.common.Result;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceClient;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Implements caches on one node, as a client and as a leader. Called in steps of the node; each
 * callback runs once, in a later step.
 */
public final class CachesLayer implements Layer {

  /** Outlasts the election of a new leader. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The number of shards that are asked at a time. Divides the number of shards. */
  private static final int CONCURRENCY = 32;

  private final ServiceHost host;
  private final CacheServer server;
  private final ServiceClient client;
  private final ValueSender writes;
  private final Loads loads;

  public CachesLayer(ServiceHost host, CachesConfig config) {
    this.host = host;
    server = new CacheServer(host, config);
    client = server.client();
    writes = new ValueSender(host.world(), client);
    loads = new Loads(host.world(), client, writes);
  }

  public Loads loads() {
    return loads;
  }

  /** Sends a request to the shard of its key. */
  public <R extends Message, Q extends CacheMessage.Keyed & LeaderRequest<R>> void call(
      Q request, Consumer<Result<R>> done) {
    client.call(CacheLayout.shardOf(request.key()), request, TIMEOUT, done);
  }

  public void put(CacheMessage.Put put, Consumer<Result<CacheMessage.Written>> done) {
    writes.send(put.key(), put, put.value().size(), TIMEOUT, done);
  }

  /** Returns the size from which values that wait to be stored are rejected. */
  public long maxPendingBytes() {
    return HeapShares.CACHE_WRITES.of(host.world().maxHeapBytes());
  }

  /** Removes all entries of a cache, and counts them. */
  public void clear(String cache, Consumer<Result<Long>> done) {
    Callbacks.<Integer, Result<Long>>gather(
        IntStream.range(0, CONCURRENCY).boxed().toList(),
        (first, counted) -> clear(cache, first, "", 0).start(counted),
        counts -> done.accept(Result.all(counts).map(all -> all.stream().reduce(0L, Long::sum))));
  }

  private Async<Long> clear(String cache, int shard, String after, long count) {
    if (shard >= CacheKey.SHARDS) {
      return Async.of(count);
    }
    return ask(shard, new CacheMessage.Clear(cache, after))
        .then(removed -> {
          int next = removed.last().isPresent() ? shard : shard + CONCURRENCY;
          return clear(cache, next, removed.last().orElse(""), count + removed.count());
        });
  }

  /** Asks the leader of each arc that has a shard, in several sectors of the ring at once. */
  public void list(CacheMessage.Describe query, Consumer<Result<List<CacheStatus>>> done) {
    CacheListing listing = new CacheListing();
    CacheLayout.SHARDS
        .walkAll(
            host.ring().leafSet(),
            CONCURRENCY,
            (first, last) -> ask(first, query).map(arc -> listing.add(first, arc)))
        .map(requests -> listing.caches())
        .start(done);
  }

  private <R extends Message> Async<R> ask(int shard, LeaderRequest<R> request) {
    return done -> client.call(CacheLayout.SHARDS.collection(shard), request, TIMEOUT, done);
  }

  @Override
  public void received(Peer from, Message message) {
    if (message instanceof CacheMessage.CapacityRequest) {
      host.world().send(from, server.capacities.own());
    } else if (message instanceof CacheMessage.Capacity capacity) {
      server.onCapacity(from, capacity);
    }
  }

  @Override
  public void health(HealthReport report) {
    server.warning().ifPresent(text -> report.action(Finding.TOKEN_NEAR_SHARE, text));
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {
    metrics.counter("caches.loads", loads.started).counter("caches.load.failures", loads.failed);
    server.metrics(metrics);
  }

  @Override
  public void checkInvariants() {
    server.checkInvariants();
  }
}
