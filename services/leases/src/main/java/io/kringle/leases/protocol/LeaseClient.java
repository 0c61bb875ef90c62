package io.kringle.leases.protocol;

import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.messages.LeaseMessage.AcquireResponse;
import io.kringle.leases.messages.LeaseMessage.Withdraw;
import io.kringle.leases.protocol.LeaseClaim.State;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.service.ServiceClient;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Acquires, holds and releases leases for the callers on one node.
 *
 * <p>A waiter renews its ticket just as a holder does. So a grant needs no round trip: it is valid
 * for as long as the ticket, counted from the sending of the last confirmed renewal.
 */
public final class LeaseClient {

  /** The timeout for releasing leases when the node stops. Unreleased leases expire. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  private static final Failure STOPPING = Failure.of(Failure.Kind.CLOSED, "the node is stopping");
  private static final Failure NO_RESPONSE =
      Failure.of(
          Failure.Kind.UNAVAILABLE, "the node that manages the lease did not respond in time");

  private final ServiceHost node;
  private final World world;
  private final ServiceClient shards;
  private final int maxClaims;
  private final ClaimRenewer renewer;

  /** The claims that wait or are held, by request id. */
  private final Map<Long, LeaseClaim> claims = new LinkedHashMap<>();

  /** Random, and drawn at first use; zero before. Request ids count up from it. */
  private long session;

  private long requests;
  private boolean isDraining;
  private long acquired;
  private long lost;

  LeaseClient(ServiceHost node, ServiceClient shards, int maxClaims) {
    this.node = node;
    this.world = node.world();
    this.shards = shards;
    this.maxClaims = maxClaims;
    renewer = new ClaimRenewer(world, shards, claims.values(), new RenewalOutcomes());
  }

  private long nextId() {
    if (session == 0) {
      session = world.random().nextLong() | 1;
    }
    return session + ++requests;
  }

  /**
   * Acquires a lease.
   *
   * @param done called once, in a later step: with the claim when it is granted, or with empty if
   *     the wait ends first
   */
  public LeaseClaim acquire(LeaseRequest request, Consumer<Result<Optional<LeaseClaim>>> done) {
    LeaseClaim claim = new LeaseClaim(request, done);
    if (isDraining || claims.size() >= maxClaims) {
      String full =
          "this node holds or waits for "
              + maxClaims
              + " leases, which is the limit (leases.max-per-node)";
      Failure failure = isDraining ? STOPPING : Failure.of(Failure.Kind.OVERLOADED, full);
      claim.state = State.ENDED;
      world.after(Duration.ZERO, () -> done.accept(Result.failed(failure)));
      return claim;
    }
    if (request.maxWait().isZero()) {
      waitEnded(claim);
    } else {
      claim.timeout = world.after(request.maxWait(), () -> waitEnded(claim));
    }
    enqueue(claim);
    return claim;
  }

  /** Gives a claim that has no ticket yet, or has a grant to confirm, time for a response. */
  private void waitEnded(LeaseClaim claim) {
    claim.isOverdue = true;
    if (claim.token != 0 && !claim.isGranted()) {
      giveUp(claim, Result.ok(Optional.empty()));
    } else {
      claim.timeout =
          world.after(LeaseShards.TIMEOUT, () -> giveUp(claim, Result.failed(NO_RESPONSE)));
    }
  }

  /** Joins the end of the line under a new id. */
  private void enqueue(LeaseClaim claim) {
    claim.id = nextId();
    claim.token = 0;
    claim.callsInDoubt = 0;
    claims.put(claim.id, claim);
    renewer.changed();
    LeaseRequest request = claim.request;
    send(
        claim,
        new LeaseMessage.Acquire(
            claim.id,
            request.detachedHolder().isPresent() ? claim.id : session,
            request.name(),
            request.isPool(),
            request.ttl().toMillis(),
            !request.maxWait().isZero(),
            request.detachedHolder().orElseGet(() -> node.ring().self().id().toString()),
            node.ring().self(),
            request.bid()));
  }

  private void send(LeaseClaim claim, LeaseMessage.Acquire request) {
    if (claim.state != State.WAITING) {
      return;
    }
    long sentAt = world.clock();
    claim.callsInDoubt++;
    shards.call(
        LeaseShards.IDS.get(claim.shard),
        request,
        LeaseShards.TIMEOUT,
        result -> {
          if (claim.state != State.WAITING) {
            // The leader remembers only so many withdrawals that have overtaken their requests.
            withdraw(claim.shard, new Withdraw(List.of(claim.id), false));
            return;
          }
          if (result.fold(
              response -> true, failure -> failure.kind() != Failure.Kind.OUTCOME_UNKNOWN)) {
            claim.callsInDoubt--;
          }
          if (result instanceof Result.Failed<AcquireResponse> failed) {
            onFailure(claim, request, failed.failure());
          } else if (result instanceof Result.Ok<AcquireResponse> ok
              && ok.value() instanceof LeaseMessage.Queued queued) {
            onQueued(claim, queued, sentAt);
          } else {
            giveUp(claim, Result.ok(Optional.empty()));
          }
        });
  }

  private void onFailure(LeaseClaim claim, LeaseMessage.Acquire request, Failure failure) {
    Failure.Kind kind = failure.kind();
    if (kind == Failure.Kind.NOT_HELD) {
      requeue(claim);
    } else if (kind != Failure.Kind.UNAVAILABLE && kind != Failure.Kind.OUTCOME_UNKNOWN) {
      giveUp(claim, Result.failed(failure));
    } else if (claim.isOverdue) {
      giveUp(claim, Result.failed(Failure.Kind.UNAVAILABLE, failure.message()));
    } else {
      // A wait outlasts an outage, whereas a call ends at its timeout.
      world.after(LeaseShards.RETRY_DELAY, () -> send(claim, request));
    }
  }

  private void onQueued(LeaseClaim claim, LeaseMessage.Queued queued, long sentAt) {
    claim.token = queued.token();
    claim.validUntil = sentAt + claim.validityNanos;
    if (queued.resource().isPresent()) {
      claim.grant =
          Optional.of(new LeaseMessage.Granted(claim.id, claim.token, queued.resource().get()));
    }
    renewer.located(claim.shard, queued.arc());
    renewer.schedule(claim);
    if (claim.isGranted()) {
      deliverOrRenew(claim);
    } else if (claim.isOverdue) {
      giveUp(claim, Result.ok(Optional.empty()));
    }
  }

  void onGranted(LeaseMessage.Granted grant) {
    LeaseClaim claim = claims.get(grant.id());
    if (claim != null && !claim.isGranted()) {
      claim.grant = Optional.of(grant);
      renewer.changed();
      if (claim.isGranted()) {
        deliverOrRenew(claim);
      }
    }
  }

  private void deliverOrRenew(LeaseClaim claim) {
    deliverIfFresh(claim);
    if (claim.state == State.WAITING) {
      renewer.renewNow(claim);
    }
  }

  /** A caller receives a lease only with at least half of its validity left. */
  private void deliverIfFresh(LeaseClaim claim) {
    if (claim.validUntil - world.clock() >= claim.validityNanos / 2) {
      claim.timeout.cancel();
      claim.state = State.HELD;
      if (claim.request.detachedHolder().isPresent()) {
        end(claim);
      }
      acquired++;
      claim.done.accept(Result.ok(Optional.of(claim)));
    }
  }

  private void requeue(LeaseClaim claim) {
    claims.remove(claim.id);
    withdraw(claim.shard, withdrawal(List.of(claim)));
    enqueue(claim);
  }

  private void giveUp(LeaseClaim claim, Result<Optional<LeaseClaim>> result) {
    end(claim);
    // A request that could not wait and found nothing free has left no ticket.
    if (!result.isOk() || !claim.request.maxWait().isZero()) {
      withdraw(claim.shard, withdrawal(List.of(claim)));
    }
    claim.done.accept(result);
  }

  private void end(LeaseClaim claim) {
    claim.state = State.ENDED;
    claim.timeout.cancel();
    claims.remove(claim.id);
    renewer.changed();
  }

  /**
   * Ends a claim, whether it waits, is held or was lost. The holder must have stopped using the
   * lease. A waiting claim completes with empty.
   */
  public void release(LeaseClaim claim, Consumer<Result<LeaseMessage.Applied>> done) {
    boolean wasWaiting = claim.state == State.WAITING;
    end(claim);
    shards.deliver(
        LeaseShards.IDS.get(claim.shard), withdrawal(List.of(claim)), LeaseShards.TIMEOUT, done);
    if (wasWaiting) {
      claim.done.accept(Result.ok(Optional.empty()));
    }
  }

  private static Withdraw withdrawal(List<LeaseClaim> ended) {
    return new Withdraw(
        ended.stream().map(claim -> claim.id).toList(),
        ended.stream().anyMatch(claim -> claim.callsInDoubt > 0));
  }

  private void withdraw(int shard, Withdraw withdrawal) {
    shards.deliver(LeaseShards.IDS.get(shard), withdrawal);
  }

  /** Withdraws the waits and repeats the withdrawals of an earlier instance of this node. */
  public void cleanUpAfter(LeaseClient earlier) {
    earlier.shards.forEachUndelivered(
        (collection, request) -> {
          // A release by token is not repeated, because this instance may be in another ring.
          if (request instanceof Withdraw withdrawal) {
            shards.deliver(collection, withdrawal);
          }
        });
    withdrawAll(
        earlier.claims.values().stream().filter(each -> each.state == State.WAITING).toList());
  }

  /** Continues to renew a lease that an earlier instance of this node held. */
  public LeaseClaim adopt(LeaseRequest request, LeaseMessage.Granted grant, long validUntil) {
    LeaseClaim claim = new LeaseClaim(request, none -> {});
    claim.state = State.HELD;
    claim.id = grant.id();
    claim.token = grant.token();
    claim.grant = Optional.of(grant);
    claim.validUntil = validUntil;
    claims.put(claim.id, claim);
    renewer.schedule(claim);
    return claim;
  }

  /** Fails all waiting and future claims, because the node stops. Held leases are still renewed. */
  public void drain() {
    isDraining = true;
    for (LeaseClaim claim : List.copyOf(claims.values())) {
      if (claim.state == State.WAITING) {
        giveUp(claim, Result.failed(STOPPING));
      }
    }
  }

  /** Releases leases whose holders have stopped using them. */
  public void releaseAll(List<LeaseClaim> held) {
    held.forEach(this::end);
    withdrawAll(held);
  }

  private void withdrawAll(List<LeaseClaim> ended) {
    Map<Integer, List<LeaseClaim>> byShard = new TreeMap<>();
    for (LeaseClaim claim : ended) {
      byShard.computeIfAbsent(claim.shard, none -> new ArrayList<>()).add(claim);
    }
    int max = Withdraw.MAX_IDS;
    byShard.forEach(
        (shard, all) -> {
          for (int from = 0; from < all.size(); from += max) {
            withdraw(shard, withdrawal(all.subList(from, Math.min(all.size(), from + max))));
          }
        });
  }

  /** Leaves the leases that are still held to expire, since their holders may be at work. */
  void stop(Runnable done) {
    drain();
    for (LeaseClaim claim : List.copyOf(claims.values())) {
      end(claim);
      claim.holder.ifPresent(LeaseClaim.Holder::lost);
    }
    shards.whenDelivered(STOP_TIMEOUT, done);
  }

  private final class RenewalOutcomes implements ClaimRenewer.Outcomes {

    @Override
    public void renewed(LeaseClaim claim, long sentAt, long now) {
      long until = sentAt + claim.validityNanos;
      if (claim.hasLapsed(now)) {
        lost(claim);
      } else if (until - claim.validUntil > 0) {
        claim.validUntil = until;
        if (claim.state == State.WAITING && claim.isGranted()) {
          deliverIfFresh(claim);
        } else if (claim.holder.isPresent()) {
          claim.holder.get().extended(until);
        }
      }
    }

    @Override
    public void granted(LeaseMessage.Granted grant) {
      onGranted(grant);
    }

    /** A lost lease is not released here: its holder may need the remaining time to stop. */
    @Override
    public void lost(LeaseClaim claim) {
      if (claim.state == State.WAITING) {
        requeue(claim);
      } else {
        end(claim);
        lost++;
        claim.holder.ifPresent(LeaseClaim.Holder::lost);
      }
    }
  }

  void metrics(MetricsSnapshot metrics) {
    long held = claims.values().stream().filter(claim -> claim.state == State.HELD).count();
    metrics
        .gauge("leases.held", (double) held)
        .gauge("leases.waiting", (double) (claims.size() - held))
        .counter("leases.acquired", acquired)
        .counter("leases.lost", lost)
        .counter("leases.renewals", renewer.requests());
  }

  void checkInvariants() {
    for (LeaseClaim claim : claims.values()) {
      Invariant.holds(
          claim.state != State.ENDED, "a lease request has ended, but is still being renewed");
      Invariant.holds(
          claim.state != State.HELD || claim.isGranted(),
          "a lease is marked as held, but was never granted");
    }
  }
}
