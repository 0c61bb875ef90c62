package io.kringle.leases.protocol;

import io.kringle.KringleLeases;
import io.kringle.common.Alarm;
import io.kringle.common.Result;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.messages.LeaseMessage.ShardRenewal;
import io.kringle.leases.messages.LeaseMessage.ShardTokens;
import io.kringle.replication.service.ServiceClient;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Periodically renews all leases that a node holds or waits for, with one request per key range
 * (arc). Rounds do not wait for each other: validity counts from the start of a request, so a
 * request that outlasts an election is worth little.
 */
final class LeaseRenewer {

  static final Duration MAX_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MIN_INTERVAL = Duration.ofMillis(200);
  private static final int RENEWALS_PER_TTL = 6;
  private static final long MAX_AGE_MILLIS = 3_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final World world;
  private final ServiceClient shards;
  private final Collection<LocalLease> leases;
  private final LeaseClient client;

  /** The last known arc of each shard. A shard without one is renewed separately. */
  private final Map<Integer, Long> arcs = new HashMap<>();

  /** The leases by shard, kept between rounds while none changes. */
  private Optional<Map<Integer, ShardLeases>> unchanged = Optional.empty();

  private final Alarm nextRound;
  private long requests;

  /** A lease's token when a request was sent. A waiter may have another token by the response. */
  private record Sent(LocalLease lease, long token) {}

  /** The leases of one shard, and what a round needs of them without visiting each. */
  private static final class ShardLeases {

    private final List<Sent> all;
    private final ShardTokens message;
    private final Duration shortestTtl;

    ShardLeases(int shard, List<Sent> all, long now) {
      this.all = all;
      List<Long> held = new ArrayList<>();
      List<Long> waiting = new ArrayList<>();
      Duration ttl = KringleLeases.MAX_TTL;
      for (Sent each : all) {
        LocalLease lease = each.lease();
        if (lease.state != LocalLease.State.ENDED && !lease.hasLapsed(now)) {
          (lease.isGranted() ? held : waiting).add(each.token());
        }
        ttl = lease.spec.ttl().compareTo(ttl) < 0 ? lease.spec.ttl() : ttl;
      }
      message = new ShardTokens(shard, held, waiting);
      shortestTtl = ttl;
    }
  }

  /** Creates a renewer for a live view of the node's leases. */
  LeaseRenewer(
      World world, ServiceClient shards, Collection<LocalLease> leases, LeaseClient client) {
    this.world = world;
    this.shards = shards;
    this.leases = leases;
    this.client = client;
    nextRound = new Alarm(world, this::round);
  }

  void located(int shard, long arc) {
    arcs.put(shard, arc);
  }

  /** Must be called when a lease gets or loses its token, or is granted. */
  void changed() {
    unchanged = Optional.empty();
  }

  /** Makes sure that the next round includes a lease, and is early enough for it. */
  void schedule(LocalLease lease) {
    changed();
    schedule(lease.spec.ttl());
  }

  private void schedule(Duration ttl) {
    long interval =
        Math.max(
            MIN_INTERVAL.toNanos(),
            Math.min(MAX_INTERVAL.toNanos(), ttl.toNanos() / RENEWALS_PER_TTL));
    nextRound.within(Duration.ofNanos(interval));
  }

  private void round() {
    long now = world.clock();
    leases.stream().filter(lease -> lease.hasLapsed(now)).toList().forEach(client::onLost);
    Map<Integer, ShardLeases> byShard = unchanged.orElseGet(() -> collect(now));
    Map<Long, Map<Integer, ShardLeases>> byArc = new LinkedHashMap<>();
    byShard.forEach((shard, leases) -> {
      schedule(leases.shortestTtl);
      Long arc = arcs.get(shard);
      if (arc == null) {
        send(shard, leases);
      } else {
        byArc.computeIfAbsent(arc, none -> new TreeMap<>()).put(shard, leases);
      }
    });
    byArc.values().forEach(batch -> send(batch, maxAgeMillis(batch)));
  }

  /**
   * A long lease is renewed more often than its validity needs, so that the leader notices a dead
   * holder early. It spends part of that lead on sharing the rounds that confirm the leader.
   */
  private static long maxAgeMillis(Map<Integer, ShardLeases> batch) {
    long ttlMillis =
        batch.values().stream().mapToLong(each -> each.shortestTtl.toMillis()).min().orElseThrow();
    long leadMillis = ttlMillis / RENEWALS_PER_TTL - MAX_INTERVAL.toMillis();
    return Math.max(0, Math.min(MAX_AGE_MILLIS, leadMillis * 2 / 3));
  }

  private Map<Integer, ShardLeases> collect(long now) {
    Map<Integer, List<Sent>> sent = new HashMap<>();
    for (LocalLease lease : leases) {
      if (lease.token != 0) {
        sent.computeIfAbsent(lease.shard, none -> new ArrayList<>())
            .add(new Sent(lease, lease.token));
      }
    }
    Map<Integer, ShardLeases> byShard = new TreeMap<>();
    sent.forEach((shard, all) -> byShard.put(shard, new ShardLeases(shard, all, now)));
    unchanged = Optional.of(byShard);
    return byShard;
  }

  void renewNow(LocalLease lease) {
    send(
        lease.shard,
        new ShardLeases(lease.shard, List.of(new Sent(lease, lease.token)), world.clock()));
  }

  private void send(int shard, ShardLeases leases) {
    send(new TreeMap<>(Collections.singletonMap(shard, leases)), 0);
  }

  private void send(Map<Integer, ShardLeases> batch, long maxAgeMillis) {
    List<ShardTokens> parts = batch.values().stream().map(leases -> leases.message).toList();
    int addressed = parts.get(0).shard();
    // The leader's clock may be an eighth slower.
    long validFrom = world.clock() - Duration.ofMillis(maxAgeMillis).toNanos() * 9 / 8;
    requests++;
    shards.call(
        LeaseShards.ALL.collection(addressed),
        new LeaseMessage.Renew(client.asClient(), parts, maxAgeMillis),
        TIMEOUT,
        result -> {
          if (result instanceof Result.Ok<LeaseMessage.Renewed> ok) {
            LeaseMessage.Renewed renewed = ok.value();
            for (ShardRenewal part : renewed.shards()) {
              located(part.shard(), renewed.arc());
              Optional.ofNullable(batch.remove(part.shard()))
                  .ifPresent(leases -> apply(part, leases, validFrom, maxAgeMillis == 0));
            }
          }
          // The remaining shards may have been split off to an arc that works.
          batch.remove(addressed);
          batch.forEach((shard, leases) -> {
            if (arcs.remove(shard) != null) {
              // Leases may have ended or been granted in the meantime.
              send(shard, new ShardLeases(shard, leases.all, world.clock()));
            }
          });
        });
  }

  private void apply(ShardRenewal result, ShardLeases leases, long validFrom, boolean isCertain) {
    long now = world.clock();
    Set<Long> lost = new HashSet<>(result.lost());
    boolean isDoubted = false;
    for (Sent each : leases.all) {
      LocalLease lease = each.lease();
      if (lease.state == LocalLease.State.ENDED || lease.token != each.token()) {
        continue;
      }
      if (lost.isEmpty() || !lost.contains(each.token())) {
        client.onRenewed(lease, validFrom, now);
      } else if (isCertain) {
        client.onLost(lease);
      } else {
        isDoubted = true;
      }
    }
    readdressed(result.granted(), leases).forEach(client::onGranted);
    if (isDoubted) {
      // A replaced leader does not know the leases that its successor has granted.
      send(result.shard(), new ShardLeases(result.shard(), leases.all, now));
    }
  }

  /** A repetition of a request, through another node, takes over its token under another id. */
  private static List<LeaseMessage.Granted> readdressed(
      List<LeaseMessage.Granted> notices, ShardLeases leases) {
    if (notices.isEmpty()) {
      return notices;
    }
    Map<Long, Long> ids = new HashMap<>();
    leases.all.stream()
        .map(Sent::lease)
        .filter(lease -> lease.spec.key().isPresent())
        .forEach(lease -> ids.putIfAbsent(lease.token, lease.id));
    return notices.stream()
        .map(notice ->
            ids.containsKey(notice.token())
                ? new LeaseMessage.Granted(
                    ids.get(notice.token()), notice.token(), notice.resource())
                : notice)
        .toList();
  }

  long requests() {
    return requests;
  }
}
