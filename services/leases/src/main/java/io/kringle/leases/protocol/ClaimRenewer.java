package io.kringle.leases.protocol;

import io.kringle.KringleLeases;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.messages.LeaseMessage.ShardRenewal;
import io.kringle.leases.messages.LeaseMessage.ShardTickets;
import io.kringle.replication.service.ServiceClient;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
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
final class ClaimRenewer {

  static final Duration MAX_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MIN_INTERVAL = Duration.ofMillis(200);
  private static final int RENEWALS_PER_TTL = 6;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final World world;
  private final ServiceClient shards;
  private final Collection<LeaseClaim> claims;
  private final Outcomes outcomes;

  /** The last known arc of each shard. A shard without one is renewed separately. */
  private final Map<Integer, Long> arcs = new HashMap<>();

  /** The tickets by shard, kept between rounds while no claim changes. */
  private Optional<Map<Integer, Tickets>> unchanged = Optional.empty();

  private Timer timer = Timer.NONE;
  private Optional<Long> nextRound = Optional.empty();
  private long requests;

  /** Receives what happened to claims. */
  interface Outcomes {

    void renewed(LeaseClaim claim, long sentAt, long now);

    void granted(LeaseMessage.Granted grant);

    void lost(LeaseClaim claim);
  }

  /** A claim's ticket when a request was sent. A waiter may have another ticket by the response. */
  private record Sent(LeaseClaim claim, long token) {}

  /** The tickets of one shard, and what a round needs of them without visiting each. */
  private static final class Tickets {

    private final List<Sent> all;
    private final ShardTickets message;
    private final Duration shortestTtl;

    /** No held lease among them runs out before this time. */
    private long validUntil;

    Tickets(int shard, List<Sent> all) {
      this.all = all;
      List<Long> held = new ArrayList<>();
      List<Long> waiting = new ArrayList<>();
      Duration ttl = KringleLeases.MAX_TTL;
      validUntil = all.get(0).claim().validUntil;
      for (Sent each : all) {
        LeaseClaim claim = each.claim();
        if (claim.state != LeaseClaim.State.ENDED) {
          (claim.isGranted() ? held : waiting).add(each.token());
        }
        ttl = claim.request.ttl().compareTo(ttl) < 0 ? claim.request.ttl() : ttl;
        validUntil = claim.validUntil - validUntil < 0 ? claim.validUntil : validUntil;
      }
      message = new ShardTickets(shard, held, waiting);
      shortestTtl = ttl;
    }
  }

  /** Creates a renewer for a live view of the node's claims. */
  ClaimRenewer(
      World world, ServiceClient shards, Collection<LeaseClaim> claims, Outcomes outcomes) {
    this.world = world;
    this.shards = shards;
    this.claims = claims;
    this.outcomes = outcomes;
  }

  void located(int shard, long arc) {
    arcs.put(shard, arc);
  }

  /** Must be called when a claim gets or loses a ticket or a grant. */
  void changed() {
    unchanged = Optional.empty();
  }

  /** Makes sure that the next round includes a claim, and is early enough for it. */
  void schedule(LeaseClaim claim) {
    changed();
    schedule(claim.request.ttl());
  }

  private void schedule(Duration ttl) {
    long interval =
        Math.max(
            MIN_INTERVAL.toNanos(),
            Math.min(MAX_INTERVAL.toNanos(), ttl.toNanos() / RENEWALS_PER_TTL));
    long due = world.now() + interval;
    if (nextRound.isEmpty() || nextRound.get() - due > 0) {
      timer.cancel();
      nextRound = Optional.of(due);
      timer = world.after(Duration.ofNanos(interval), this::round);
    }
  }

  private void round() {
    nextRound = Optional.empty();
    long now = world.clock();
    Map<Integer, Tickets> byShard =
        unchanged
            .filter(last -> last.values().stream().allMatch(each -> each.validUntil - now > 0))
            .orElseGet(() -> collect(now));
    Map<Long, Map<Integer, Tickets>> byArc = new LinkedHashMap<>();
    byShard.forEach(
        (shard, tickets) -> {
          schedule(tickets.shortestTtl);
          Long arc = arcs.get(shard);
          if (arc == null) {
            send(shard, tickets);
          } else {
            byArc.computeIfAbsent(arc, none -> new TreeMap<>()).put(shard, tickets);
          }
        });
    byArc.values().forEach(this::send);
  }

  /** Ends the claims that have lapsed, and groups the others. */
  private Map<Integer, Tickets> collect(long now) {
    claims.stream().filter(claim -> claim.hasLapsed(now)).toList().forEach(outcomes::lost);
    Map<Integer, List<Sent>> sent = new HashMap<>();
    for (LeaseClaim claim : claims) {
      if (claim.token != 0) {
        sent.computeIfAbsent(claim.shard, none -> new ArrayList<>())
            .add(new Sent(claim, claim.token));
      }
    }
    Map<Integer, Tickets> byShard = new TreeMap<>();
    sent.forEach((shard, all) -> byShard.put(shard, new Tickets(shard, all)));
    unchanged = Optional.of(byShard);
    return byShard;
  }

  void renewNow(LeaseClaim claim) {
    send(claim.shard, new Tickets(claim.shard, List.of(new Sent(claim, claim.token))));
  }

  private void send(int shard, Tickets tickets) {
    Map<Integer, Tickets> batch = new TreeMap<>();
    batch.put(shard, tickets);
    send(batch);
  }

  private void send(Map<Integer, Tickets> batch) {
    List<ShardTickets> parts = batch.values().stream().map(tickets -> tickets.message).toList();
    int addressed = parts.get(0).shard();
    long sentAt = world.clock();
    requests++;
    shards.call(
        LeaseShards.IDS.get(addressed),
        new LeaseMessage.Renew(parts),
        TIMEOUT,
        result -> {
          if (result instanceof Result.Ok<LeaseMessage.Renewed> ok) {
            LeaseMessage.Renewed renewed = ok.value();
            for (ShardRenewal part : renewed.shards()) {
              located(part.shard(), renewed.arc());
              Optional.ofNullable(batch.remove(part.shard()))
                  .ifPresent(tickets -> apply(part, tickets, sentAt));
            }
          }
          // The remaining shards may have been split off to an arc that works.
          batch.remove(addressed);
          batch.forEach(
              (shard, tickets) -> {
                if (arcs.remove(shard) != null) {
                  // Claims may have ended or been granted in the meantime.
                  send(shard, new Tickets(shard, tickets.all));
                }
              });
        });
  }

  private void apply(ShardRenewal result, Tickets tickets, long sentAt) {
    long now = world.clock();
    Set<Long> lost = new HashSet<>(result.lost());
    for (Sent each : tickets.all) {
      LeaseClaim claim = each.claim();
      if (claim.state == LeaseClaim.State.ENDED || claim.token != each.token()) {
        continue;
      }
      if (!lost.isEmpty() && lost.contains(each.token())) {
        outcomes.lost(claim);
      } else {
        outcomes.renewed(claim, sentAt, now);
      }
    }
    tickets.validUntil = sentAt + LeaseRequest.validity(tickets.shortestTtl).toNanos();
    result.granted().forEach(outcomes::granted);
  }

  long requests() {
    return requests;
  }
}
