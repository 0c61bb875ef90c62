package io.kringle.leases.protocol;

import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.messages.LeaseMessage.ShardRenewal;
import io.kringle.leases.messages.LeaseMessage.ShardTickets;
import io.kringle.ring.Result;
import io.kringle.ring.Timer;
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
 * Renews all tickets of a node periodically, with one request per arc. Rounds do not wait for each
 * other: validity counts from the start of a request, so a request that outlasts an election is
 * worth little.
 */
final class ClaimRenewer {

  static final Duration MAX_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MIN_INTERVAL = Duration.ofMillis(200);
  private static final int RENEWALS_PER_TTL = 6;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final World world;
  private final LeaseShards shards;
  private final Collection<LeaseClaim> claims;
  private final Outcomes outcomes;

  /** The last known arc of each shard. A shard without one is renewed separately. */
  private final Map<Integer, Long> arcs = new HashMap<>();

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

  /** Creates a renewer for a live view of the node's claims. */
  ClaimRenewer(World world, LeaseShards shards, Collection<LeaseClaim> claims, Outcomes outcomes) {
    this.world = world;
    this.shards = shards;
    this.claims = claims;
    this.outcomes = outcomes;
  }

  void located(int shard, long arc) {
    arcs.put(shard, arc);
  }

  /** Makes sure that the next round is early enough for a claim. */
  void schedule(LeaseClaim claim) {
    long interval =
        Math.max(
            MIN_INTERVAL.toNanos(),
            Math.min(MAX_INTERVAL.toNanos(), claim.request.ttl().toNanos() / RENEWALS_PER_TTL));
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
    Map<Integer, List<Sent>> byShard = new TreeMap<>();
    for (LeaseClaim claim : List.copyOf(claims)) {
      if (claim.hasLapsed(now)) {
        outcomes.lost(claim);
      } else if (claim.token != 0) {
        byShard
            .computeIfAbsent(claim.shard, none -> new ArrayList<>())
            .add(new Sent(claim, claim.token));
        schedule(claim);
      }
    }
    Map<Long, Map<Integer, List<Sent>>> byArc = new LinkedHashMap<>();
    byShard.forEach(
        (shard, tickets) -> {
          Long arc = arcs.get(shard);
          if (arc == null) {
            send(shard, tickets);
          } else {
            byArc.computeIfAbsent(arc, none -> new TreeMap<>()).put(shard, tickets);
          }
        });
    byArc.values().forEach(this::send);
  }

  void renewNow(LeaseClaim claim) {
    send(claim.shard, List.of(new Sent(claim, claim.token)));
  }

  private void send(int shard, List<Sent> tickets) {
    Map<Integer, List<Sent>> batch = new TreeMap<>();
    batch.put(shard, tickets);
    send(batch);
  }

  private void send(Map<Integer, List<Sent>> batch) {
    List<ShardTickets> parts = new ArrayList<>();
    batch.forEach((shard, tickets) -> parts.add(describe(shard, tickets)));
    int addressed = parts.get(0).shard();
    long sentAt = world.clock();
    requests++;
    shards.request(
        addressed,
        new LeaseMessage.Renew(parts),
        TIMEOUT,
        result -> {
          if (result instanceof Result.Ok<LeaseMessage> ok
              && ok.value() instanceof LeaseMessage.Renewed renewed) {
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
                  send(shard, tickets);
                }
              });
        });
  }

  private static ShardTickets describe(int shard, List<Sent> tickets) {
    List<Long> held = new ArrayList<>();
    List<Long> waiting = new ArrayList<>();
    for (Sent each : tickets) {
      if (each.claim().state != LeaseClaim.State.ENDED) {
        (each.claim().isGranted() ? held : waiting).add(each.token());
      }
    }
    return new ShardTickets(shard, held, waiting);
  }

  private void apply(ShardRenewal result, List<Sent> tickets, long sentAt) {
    long now = world.clock();
    Set<Long> lost = new HashSet<>(result.lost());
    for (Sent each : tickets) {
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
    result.granted().forEach(outcomes::granted);
  }

  long requests() {
    return requests;
  }
}
