package io.kringle.caches.protocol;

import io.kringle.CacheStatus;
import io.kringle.caches.CachesConfig;
import io.kringle.caches.messages.CacheItem.Usage;
import io.kringle.caches.messages.CacheMessage;
import io.kringle.caches.messages.CacheMessage.Description;
import io.kringle.common.Alarm;
import io.kringle.common.FairShare;
import io.kringle.common.Result;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.service.CollectionView.Found;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceClient;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Serves the shards of the distributed caches that this node leads, grouped by key range. */
final class CacheServer {

  /** Bounds the number of series in the metrics. */
  private static final int MAX_LABELS = 100;

  private static final long MAX_UNCOMMITTED_BYTES = 2 << 20;
  private static final int UNCOMMITTED_DIVISOR = 8;

  final ServiceHost host;
  final Capacities capacities;
  long hits;
  long misses;
  long evictions;
  long rejections;
  private final ReplicatedService<Shard> service;

  /** Invariant: each has all shards of its term that are not suspended, and has not ended. */
  private final Map<LeaderTerm, ArcCaches> arcs = new LinkedHashMap<>();

  private final Alarm nextGrouping;
  private final ItemLoader loader;

  CacheServer(ServiceHost host, CachesConfig config) {
    this.host = host;
    capacities = new Capacities(host, config);
    service =
        ReplicatedService.of(CacheLayout.KIND, context -> new Shard(context, this))
            .committedQuery(CacheMessage.Get.class, Shard::get)
            .command(CacheMessage.Put.class, Shard::put)
            .longPoll(CacheMessage.Acquire.class, Shard::acquire)
            .idempotent(CacheMessage.Renew.class, Shard::renew)
            .idempotent(CacheMessage.Release.class, Shard::release)
            .idempotent(CacheMessage.Fill.class, Shard::fill)
            .idempotent(CacheMessage.Invalidate.class, Shard::invalidate)
            .idempotent(CacheMessage.Clear.class, Shard::clear)
            .query(CacheMessage.Describe.class, CacheServer::describe)
            .prefetch(context -> prefetchArc(context.term()), Shard::prefetchItems)
            .sharded(CacheLayout.SHARDS, "the caches", (items, term) -> false)
            .start(host);
    nextGrouping = new Alarm(host.world(), this::groupAll);
    loader = host.newLoader();
  }

  ServiceClient client() {
    return service.client();
  }

  /** Returns the caches of an arc. Loads all its shards, and reads their totals, if necessary. */
  ArcCaches arc(LeaderTerm term) {
    ArcCaches known = arcs.get(term);
    if (known != null) {
      return known;
    }
    List<Shard> shards = new ArrayList<>();
    List<Found<Usage>> usages = new ArrayList<>();
    for (Id id : CacheLayout.SHARDS.collections()) {
      if (service.term(id).equals(Optional.of(term))) {
        service.with(
            id,
            shard -> {
              usages.addAll(shard.context.items().all(Usage.class, CacheLayout.USAGES).toList());
              shards.add(shard);
            });
      }
    }
    ArcCaches arc = new ArcCaches(this, shards);
    // Shards differ after a maximum has changed. The smallest counts, until the next write.
    usages.sort(Comparator.comparingLong(usage -> -usage.item().maxBytes()));
    for (Found<Usage> usage : usages) {
      arc.account(usage.key().substring(CacheLayout.USAGES.length()), Usage.NONE, usage.item());
    }
    if (shards.isEmpty()) {
      arc.end();
    } else {
      arcs.put(term, arc);
    }
    return arc;
  }

  /** Makes the dry run of {@link #arc}, and returns the arc if it is grouped already. */
  Optional<ArcCaches> prefetchArc(LeaderTerm term) {
    ArcCaches known = arcs.get(term);
    if (known == null) {
      for (Id id : CacheLayout.SHARDS.collections()) {
        service
            .preview(id)
            .filter(context -> context.term().equals(term))
            .ifPresent(context -> context.items().prefetchAll(CacheLayout.USAGES));
      }
    }
    return Optional.ofNullable(known);
  }

  /**
   * Returns the size of uncommitted values from which an arc takes no more. They occupy the log and
   * the leader's memory, which other features need too.
   */
  long maxUncommittedBytes() {
    long share = host.memory().limitBytes() / UNCOMMITTED_DIVISOR / Math.max(1, arcs.size());
    return Math.min(MAX_UNCOMMITTED_BYTES, share);
  }

  /** Called when a shard begins or ends: in an election, split, merge or suspension. */
  void regroup(LeaderTerm term) {
    Optional.ofNullable(arcs.remove(term)).ifPresent(ArcCaches::end);
    nextGrouping.within(Duration.ZERO);
  }

  private void groupAll() {
    List<LeaderTerm> terms =
        service.loaded().stream().map(shard -> shard.context.term()).distinct().toList();
    if (loader.isLoaded(() -> terms.forEach(this::prefetchArc), this::groupAll)) {
      terms.forEach(this::arc);
    }
  }

  private static Result<Description> describe(Shard addressed, CacheMessage.Describe describe) {
    ArcCaches arc = addressed.arc();
    List<Integer> shards =
        arc.shards.stream().map(shard -> CacheLayout.SHARDS.at(shard.context.id())).toList();
    return Result.ok(new Description(shards, arc.totals(describe.prefix())));
  }

  void onCapacity(Peer from, CacheMessage.Capacity capacity) {
    if (capacities.onReport(from, capacity)) {
      arcs.values().forEach(ArcCaches::measure);
    }
  }

  /** Returns a warning if a token has used most of its share of the names of caches. */
  Optional<String> warning() {
    String text =
        "the token %s holds the most names of caches, %d %% of %d: clear the caches that it no"
            + " longer needs";
    return arcs.values().stream()
        .flatMap(arc -> arc.names.largest().stream())
        .filter(FairShare.Largest::isNearShare)
        .max(Comparator.comparingLong(FairShare.Largest::percent))
        .map(most -> text.formatted(most.user(), most.percent(), CacheMessage.MAX_CACHES));
  }

  void metrics(MetricsSnapshot metrics) {
    metrics
        .gauge("caches.budget.bytes", (double) capacities.total().budgetBytes())
        .counter("caches.hits", hits)
        .counter("caches.misses", misses)
        .counter("caches.evictions", evictions)
        .counter("caches.rejections", rejections);
    CacheListing listing = new CacheListing();
    arcs.values().forEach(arc -> listing.add(arc.totals("")));
    listing.caches().stream()
        .sorted(Comparator.comparingLong(CacheStatus::bytes).reversed())
        .limit(MAX_LABELS)
        .forEach(cache ->
            metrics
                .series("caches.entries", cache.entries(), "cache", cache.name())
                .series("caches.size.bytes", cache.bytes(), "cache", cache.name()));
  }

  void checkInvariants() {
    arcs.values().forEach(ArcCaches::checkInvariants);
  }
}
