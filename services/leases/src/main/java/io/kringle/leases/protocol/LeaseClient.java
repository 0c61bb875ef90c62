package io.kringle.leases.protocol;

import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.messages.LeaseMessage.AcquireResponse;
import io.kringle.leases.messages.LeaseMessage.Withdraw;
import io.kringle.leases.protocol.LocalLease.State;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.replication.service.ServiceClient;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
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
 * <p>A waiter is renewed just as a lease is. So granting needs no round trip: the lease is valid
 * from the sending of the last confirmed renewal.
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
  private final String name;
  private final int maxLeases;
  private final LeaseRenewer renewer;

  /** The leases and waiters, by id. */
  private final Map<Long, LocalLease> leases = new LinkedHashMap<>();

  /** Random, and drawn at first use; zero before. The ids of leases count up from it. */
  private long session;

  private long requests;
  private boolean isDraining;
  private long acquired;
  private long lost;

  LeaseClient(ServiceHost node, ServiceClient shards, String name, int maxLeases) {
    this.name = name;
    this.node = node;
    this.world = node.world();
    this.shards = shards;
    this.maxLeases = maxLeases;
    renewer = new LeaseRenewer(world, shards, leases.values(), this);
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
   * @param done called once, in a later step: with the lease when it is granted, or with empty if
   *     the wait ends first
   */
  public LocalLease acquire(LeaseSpec spec, Consumer<Result<Optional<LocalLease>>> done) {
    LocalLease lease = new LocalLease(spec, done);
    if (isDraining || leases.size() >= maxLeases) {
      String full =
          "this node holds or waits for "
              + maxLeases
              + " leases, which is the limit (leases.max-per-node)";
      Failure failure = isDraining ? STOPPING : Failure.of(Failure.Kind.OVERLOADED, full);
      lease.state = State.ENDED;
      world.after(Duration.ZERO, () -> done.accept(Result.failed(failure)));
      return lease;
    }
    if (spec.maxWait().isZero()) {
      waitEnded(lease);
    } else {
      lease.timeout = world.after(spec.maxWait(), () -> waitEnded(lease));
    }
    enqueue(lease);
    return lease;
  }

  /** Gives a waiter that has no token yet, or a granted lease to confirm, time for a response. */
  private void waitEnded(LocalLease lease) {
    lease.isOverdue = true;
    if (lease.token != 0 && !lease.isGranted()) {
      giveUp(lease, Result.ok(Optional.empty()));
    } else {
      lease.timeout =
          world.after(LeaseShards.TIMEOUT, () -> giveUp(lease, Result.failed(NO_RESPONSE)));
    }
  }

  /** Joins the end of the line under a new id. */
  private void enqueue(LocalLease lease) {
    lease.id = nextId();
    lease.token = 0;
    lease.isInDoubt = true;
    leases.put(lease.id, lease);
    renewer.changed();
    LeaseSpec spec = lease.spec;
    LeaseMessage.Acquire request =
        new LeaseMessage.Acquire(
            lease.id,
            spec.detachedHolder().isPresent() ? lease.id : session,
            spec.name(),
            spec.isPool(),
            spec.ttl().toMillis(),
            !spec.maxWait().isZero(),
            spec.detachedHolder().orElse(name),
            node.ring().self(),
            node.identities().own(),
            spec.bid(),
            spec.key());
    long sentAt = world.clock();
    shards.callWhile(
        LeaseShards.ALL.collection(lease.shard),
        request,
        LeaseShards.TIMEOUT,
        () -> lease.state == State.WAITING && !lease.isOverdue,
        result -> onResult(lease, result, sentAt));
  }

  private void onResult(LocalLease lease, Result<AcquireResponse> result, long sentAt) {
    if (lease.state != State.WAITING) {
      // The leader remembers only so many withdrawals that have overtaken their requests.
      withdraw(lease.shard, new Withdraw(asClient(), List.of(lease.id), false));
      return;
    }
    lease.isInDoubt = false;
    if (result instanceof Result.Failed<AcquireResponse> failed) {
      onFailure(lease, failed.failure());
    } else if (result instanceof Result.Ok<AcquireResponse> ok
        && ok.value() instanceof LeaseMessage.Queued queued) {
      onQueued(lease, queued, sentAt);
    } else {
      giveUp(lease, Result.ok(Optional.empty()));
    }
  }

  private void onFailure(LocalLease lease, Failure failure) {
    switch (failure.kind()) {
      case NOT_HELD -> {
        if (lease.spec.key().isPresent()) {
          giveUp(lease, Result.failed(failure));
        } else {
          requeue(lease);
        }
      }
      case OUTCOME_UNKNOWN -> {
        lease.isInDoubt = true;
        giveUp(lease, Result.failed(Failure.Kind.UNAVAILABLE, failure.message()));
      }
      default -> giveUp(lease, Result.failed(failure));
    }
  }

  private void onQueued(LocalLease lease, LeaseMessage.Queued queued, long sentAt) {
    lease.whenQueued.run();
    lease.token = queued.token();
    lease.validUntil = sentAt + lease.validityNanos;
    if (queued.resource().isPresent()) {
      lease.granted =
          Optional.of(new LeaseMessage.Granted(lease.id, lease.token, queued.resource().get()));
    }
    renewer.located(lease.shard, queued.arc());
    renewer.schedule(lease);
    if (lease.isGranted()) {
      deliverOrRenew(lease);
    } else if (lease.isOverdue) {
      giveUp(lease, Result.ok(Optional.empty()));
    }
  }

  void onGranted(LeaseMessage.Granted granted) {
    LocalLease lease = leases.get(granted.id());
    if (lease != null && !lease.isGranted()) {
      lease.granted = Optional.of(granted);
      renewer.changed();
      if (lease.isGranted()) {
        deliverOrRenew(lease);
      }
    }
  }

  private void deliverOrRenew(LocalLease lease) {
    deliverIfFresh(lease);
    if (lease.state == State.WAITING) {
      renewer.renewNow(lease);
    }
  }

  /** A caller receives a lease only with at least half of its validity left. */
  private void deliverIfFresh(LocalLease lease) {
    if (lease.validUntil - world.clock() >= lease.validityNanos / 2) {
      lease.timeout.cancel();
      lease.state = State.HELD;
      if (lease.spec.detachedHolder().isPresent()) {
        end(lease);
      }
      acquired++;
      lease.done.accept(Result.ok(Optional.of(lease)));
    }
  }

  private void requeue(LocalLease lease) {
    leases.remove(lease.id);
    withdraw(lease.shard, withdrawal(List.of(lease)));
    enqueue(lease);
  }

  private void giveUp(LocalLease lease, Result<Optional<LocalLease>> result) {
    end(lease);
    // A request that could not wait and found nothing free has left no waiter.
    if (!result.isOk() || !lease.spec.maxWait().isZero()) {
      withdraw(lease.shard, withdrawal(List.of(lease)));
    }
    lease.done.accept(result);
  }

  private void end(LocalLease lease) {
    lease.state = State.ENDED;
    lease.timeout.cancel();
    leases.remove(lease.id);
    renewer.changed();
  }

  /**
   * Ends a lease, whether it waits, is held or was lost. The holder must have stopped using the
   * lease. A waiter completes with empty.
   */
  public void release(LocalLease lease, Consumer<Result<LeaseMessage.Applied>> done) {
    boolean wasWaiting = lease.state == State.WAITING;
    end(lease);
    shards.deliver(
        LeaseShards.ALL.collection(lease.shard),
        withdrawal(List.of(lease)),
        LeaseShards.TIMEOUT,
        done);
    if (wasWaiting) {
      lease.done.accept(Result.ok(Optional.empty()));
    }
  }

  /** Returns this node's id if it is a client. A member may have acquired under an earlier id. */
  Optional<Id> asClient() {
    return Optional.of(node.ring().self()).filter(Peer::isClient).map(Peer::id);
  }

  private Withdraw withdrawal(List<LocalLease> ended) {
    return new Withdraw(
        asClient(),
        ended.stream().map(lease -> lease.id).toList(),
        ended.stream().anyMatch(lease -> lease.isInDoubt));
  }

  private void withdraw(int shard, Withdraw withdrawal) {
    shards.deliver(LeaseShards.ALL.collection(shard), withdrawal);
  }

  /** Withdraws the waits and repeats the withdrawals of an earlier instance of this node. */
  public void cleanUpAfter(LeaseClient earlier) {
    earlier.shards.forEachUndelivered((collection, request) -> {
      // A release by token is not repeated, because this instance may be in another ring.
      if (request instanceof Withdraw withdrawal) {
        shards.deliver(collection, withdrawal);
      }
    });
    withdrawAll(
        earlier.leases.values().stream().filter(each -> each.state == State.WAITING).toList());
  }

  /** Continues to renew a lease that an earlier instance of this node held. */
  public LocalLease adopt(LeaseSpec spec, LeaseMessage.Granted granted, long validUntil) {
    LocalLease lease = new LocalLease(spec, none -> {});
    lease.state = State.HELD;
    lease.id = granted.id();
    lease.token = granted.token();
    lease.granted = Optional.of(granted);
    lease.validUntil = validUntil;
    leases.put(lease.id, lease);
    renewer.schedule(lease);
    return lease;
  }

  /** Fails all waiters and future calls, because the node stops. Held leases are still renewed. */
  public void drain() {
    isDraining = true;
    for (LocalLease lease : List.copyOf(leases.values())) {
      if (lease.state == State.WAITING) {
        giveUp(lease, Result.failed(STOPPING));
      }
    }
  }

  /** Releases leases whose holders have stopped using them. */
  public void releaseAll(List<LocalLease> held) {
    held.forEach(this::end);
    withdrawAll(held);
  }

  private void withdrawAll(List<LocalLease> ended) {
    Map<Integer, List<LocalLease>> byShard = new TreeMap<>();
    for (LocalLease lease : ended) {
      byShard.computeIfAbsent(lease.shard, none -> new ArrayList<>()).add(lease);
    }
    int max = Withdraw.MAX_IDS;
    byShard.forEach((shard, all) -> {
      for (int from = 0; from < all.size(); from += max) {
        withdraw(shard, withdrawal(all.subList(from, Math.min(all.size(), from + max))));
      }
    });
  }

  /** Leaves the leases that are still held to expire, since their holders may be at work. */
  void stop(Runnable done) {
    drain();
    for (LocalLease lease : List.copyOf(leases.values())) {
      end(lease);
      lease.holder.ifPresent(LocalLease.Holder::lost);
    }
    shards.whenDelivered(STOP_TIMEOUT, done);
  }

  void onRenewed(LocalLease lease, long sentAt, long now) {
    long until = sentAt + lease.validityNanos;
    if (lease.hasLapsed(now)) {
      onLost(lease);
    } else if (until - lease.validUntil > 0) {
      lease.validUntil = until;
      if (lease.state == State.WAITING && lease.isGranted()) {
        deliverIfFresh(lease);
      } else if (lease.holder.isPresent()) {
        lease.holder.get().extended(until);
      }
    }
  }

  /** A lost lease is not released here: its holder may need the remaining time to stop. */
  void onLost(LocalLease lease) {
    if (lease.state == State.WAITING && lease.spec.key().isPresent()) {
      // A repetition of the request may have had the lease, and released it.
      giveUp(
          lease, Result.failed(Failure.Kind.UNAVAILABLE, "the request has lost its place in line"));
    } else if (lease.state == State.WAITING) {
      requeue(lease);
    } else {
      end(lease);
      lost++;
      lease.holder.ifPresent(LocalLease.Holder::lost);
    }
  }

  void metrics(MetricsSnapshot metrics) {
    long held = leases.values().stream().filter(lease -> lease.state == State.HELD).count();
    metrics
        .gauge("leases.held", (double) held)
        .gauge("leases.waiting", (double) (leases.size() - held))
        .counter("leases.acquired", acquired)
        .counter("leases.lost", lost)
        .counter("leases.renewals", renewer.requests());
  }

  void checkInvariants() {
    for (LocalLease lease : leases.values()) {
      Invariant.holds(lease.state != State.ENDED, "a lease has ended, but is still being renewed");
      Invariant.holds(
          lease.state != State.HELD || lease.isGranted(),
          "a lease is marked as held, but was never granted");
    }
  }
}
