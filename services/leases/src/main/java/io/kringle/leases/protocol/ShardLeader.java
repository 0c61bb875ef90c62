package io.kringle.leases.protocol;

import io.kringle.DurationText;
import io.kringle.KringleLeases;
import io.kringle.KringlePool;
import io.kringle.Names;
import io.kringle.common.Alarm;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.leases.messages.LeaseItem.PoolResource;
import io.kringle.leases.messages.LeaseItem.StoredLease;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.messages.LeaseMessage.Acquire;
import io.kringle.leases.messages.LeaseMessage.AcquireResponse;
import io.kringle.leases.messages.LeaseMessage.Applied;
import io.kringle.leases.messages.LeaseMessage.Bid;
import io.kringle.leases.messages.LeaseMessage.ChangePool;
import io.kringle.leases.messages.LeaseMessage.Granted;
import io.kringle.leases.messages.LeaseMessage.Kind;
import io.kringle.leases.messages.LeaseMessage.Queued;
import io.kringle.leases.messages.LeaseMessage.ReleaseDetached;
import io.kringle.leases.messages.LeaseMessage.RenewDetached;
import io.kringle.leases.messages.LeaseMessage.Revoke;
import io.kringle.leases.messages.LeaseMessage.ShardRenewal;
import io.kringle.leases.messages.LeaseMessage.ShardTokens;
import io.kringle.leases.messages.LeaseMessage.Withdraw;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceContext;
import io.kringle.replication.service.ServiceState;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Grants, renews and reclaims the leases whose names belong to one shard, during one Raft leader's
 * term. Each request is at most one atomic change, and no response or notification leaves before
 * that change is committed.
 */
final class ShardLeader implements ServiceState {

  /** Bounds the size of one change. A later sweep continues the work. */
  private static final int MAX_EDITS = 256;

  private static final long MIN_SWEEP_PAUSE_NANOS = Duration.ofMillis(20).toNanos();

  /** The delay of the next sweep after a rejected one. */
  private static final Duration SWEEP_DELAY = Duration.ofMillis(100);

  private final ServiceContext context;
  private final LeaseServer server;
  private final Alarm sweep;
  private final LeaseTable table;
  private final LeaseExpiry expiry;
  private final ReleasedKeys released;
  private final long recoveryEnd;

  /** The leases that the uncommitted edits grant. */
  private final List<StoredLease> granted = new ArrayList<>();

  ShardLeader(ServiceContext context, Duration recoveryDelay, LeaseServer server) {
    this.context = context;
    this.server = server;
    released = new ReleasedKeys(context);
    sweep = new Alarm(context, this::expire);
    table = new LeaseTable(context.items(), context.tokens(), context.term());
    expiry = new LeaseExpiry(context, table, server.knownSilences(context.id()));
    // Otherwise each change of the leader would restart the delay.
    long since = table.counter().since();
    long waitedMillis = since == 0 ? 0 : Math.max(0, context.time() - since);
    recoveryEnd = context.now() + recoveryDelay.minusMillis(waitedMillis).toNanos();
    sweep.within(Duration.ZERO);
  }

  LeaderTerm term() {
    return context.term();
  }

  Id id() {
    return context.id();
  }

  boolean hasUncommittedChanges() {
    return !context.items().isSettled();
  }

  LeaseListings listings() {
    return new LeaseListings(table, context.time());
  }

  Result<AcquireResponse> acquire(Acquire request) {
    Optional<StoredLease> known = table.leaseWithId(request.id());
    if (table.withdrawn().ids().contains(request.id())
        || known.filter(lease -> !table.isRenewable(lease)).isPresent()) {
      return Result.failed(
          Failure.Kind.NOT_HELD, "the request for the lease was withdrawn or revoked");
    }
    if (known.filter(lease -> !lease.request().name().equals(request.name())).isPresent()) {
      return Result.failed(Failure.Kind.INVALID, "the id of the request belongs to another lease");
    }
    if (known.isPresent()) {
      return commit(confirm(known.get()), false);
    }
    LeaseLine line = table.line(request.name(), request.kind());
    Optional<StoredLease> earlier =
        request.key().flatMap(key -> line.withKey(key).filter(table::isRenewable).findFirst());
    if (earlier.isPresent()) {
      return takeOver(earlier.get(), request);
    }
    Optional<Failure> used = released.rejection(request);
    if (used.isPresent()) {
      return Result.failed(used.get());
    }
    if (line.kind == Kind.POOL && line.resources.isEmpty()) {
      return Result.failed(
          Failure.Kind.REFUSED,
          "the pool " + Names.abbreviate(line.name) + " has no resources; add one first");
    }
    if (!request.mayWait() && table.counter().isRecovering()) {
      return Result.failed(Failure.Kind.UNAVAILABLE, describeRecovery());
    }
    boolean isFree = line.freeFor(request).isPresent() && line.next().isEmpty();
    if (!isFree && !request.mayWait()) {
      return Result.ok(new LeaseMessage.Taken());
    }
    if (!table.hasRoom()) {
      return full();
    }
    // Unlike the lack of space, this also stops singletons, whose names a client may make up.
    Optional<Failure> beyondShare = context.tokens().refusal();
    if (beyondShare.isPresent()) {
      return Result.failed(beyondShare.get());
    }
    table.put(table.counter().next());
    StoredLease lease =
        new StoredLease(
            table.counter().last(),
            request,
            context.host().identities().credentials().apply(request.node().id()),
            context.tokens().caller(),
            Optional.empty(),
            0,
            false,
            false,
            UnknownFields.NONE);
    if (isFree && !table.counter().isRecovering()) {
      lease = lease.granted(line.freeFor(request).orElseThrow(), expiry.arcTime());
    }
    table.put(lease);
    if (!lease.isHeld()) {
      request.bid().filter(Bid::isReady).ifPresent(bid -> displace(line, bid));
    }
    // Singletons keep running when space is low. Their leases are bounded by nodes and slots.
    return commit(confirm(lease), request.bid().isEmpty());
  }

  /** Gives a lease or a place in line to the repetition of its request. */
  private Result<AcquireResponse> takeOver(StoredLease earlier, Acquire request) {
    if (!earlier.request().key().equals(request.key())
        || !earlier.request().holder().equals(request.holder())) {
      return Result.failed(Failure.Kind.INVALID, RequestKey.REUSED);
    }
    StoredLease lease = earlier.repeatedBy(request);
    table.remove(earlier);
    table.put(lease);
    return commit(confirm(lease), false);
  }

  /**
   * Keeps the line of a singleton ordered by the nodes' numbers of instances. A waiter cannot move
   * back, because its token is its place; so it is removed, and its node joins the line again.
   */
  private void displace(LeaseLine line, Bid bid) {
    line.busierThan(bid.running()).stream().limit(MAX_EDITS / 2).forEach(table::remove);
  }

  /** Renews a lease, and returns the response to commit. */
  private Queued confirm(StoredLease lease) {
    expiry.renew(lease, context.now());
    return new Queued(
        lease.token(), lease.resource(), lease.request().ttlMillis(), context.term().arc());
  }

  /** Renews leases, and reports the result once it is committed; empty if nothing is confirmed. */
  void renew(Optional<Id> client, ShardTokens leases, Consumer<Optional<ShardRenewal>> done) {
    List<Long> lost = new ArrayList<>();
    List<Granted> notices = new ArrayList<>();
    Long now = context.now();
    leases.held().forEach(token -> renew(client, token, now, lost));
    for (long token : leases.waiting()) {
      renew(client, token, now, lost)
          .filter(StoredLease::isHeld)
          .map(ShardLeader::notice)
          .ifPresent(notices::add);
    }
    if (table.edits() > 0) {
      // A session's silence has ended, but perhaps not that of all its leases.
      sweep.within(Duration.ZERO);
    }
    Optional<ShardRenewal> result =
        commit().isOk()
            ? Optional.of(new ShardRenewal(leases.shard(), lost, notices))
            : Optional.empty();
    table.whenCommitted(() -> done.accept(result));
  }

  private Optional<StoredLease> renew(Optional<Id> client, long token, Long now, List<Long> lost) {
    Optional<StoredLease> lease =
        table.lease(token).filter(table::isRenewable).filter(found -> found.isOpenTo(client));
    lease.ifPresentOrElse(found -> expiry.renew(found, now), () -> lost.add(token));
    return lease;
  }

  static Granted notice(StoredLease lease) {
    return new Granted(lease.request().id(), lease.token(), lease.resource().orElseThrow());
  }

  Result<Applied> withdraw(Withdraw request) {
    request
        .ids()
        .forEach(id ->
            table
                .leaseWithId(id)
                .filter(lease -> lease.isOpenTo(request.client()))
                .filter(lease -> !(lease.isHeld() && lease.isRepeated()))
                .ifPresent(this::remove));
    if (request.isInDoubt()) {
      table.put(table.withdrawn().plus(request.ids()));
    }
    return commit();
  }

  Result<Queued> renewDetached(RenewDetached request) {
    return detached(request.name(), request.token())
        .then(lease ->
            table.isRenewable(lease)
                ? commit(confirm(lease), false)
                : notHeld(request.name(), request.token(), "was revoked"));
  }

  Result<Applied> releaseDetached(ReleaseDetached request) {
    return detached(request.name(), request.token()).then(this::release);
  }

  private Result<Applied> release(StoredLease lease) {
    remove(lease);
    return commit(new Applied(), false, batch -> released.add(lease.request(), batch));
  }

  Result<Applied> revoke(Revoke request) {
    return held(request.name(), request.token())
        .then(lease -> {
          table.put(lease.revoked());
          return commit();
        });
  }

  private Result<StoredLease> held(String name, long token) {
    return table
        .lease(token)
        .filter(lease -> lease.isHeld() && lease.request().bid().isEmpty())
        .filter(lease -> lease.request().name().equals(name))
        .map(Result::ok)
        .orElseGet(() -> notHeld(name, token, "has expired, was released, or never existed"));
  }

  private Result<StoredLease> detached(String name, long token) {
    return held(name, token)
        .then(lease ->
            lease.request().isDetached()
                ? Result.ok(lease)
                : notHeld(
                    name, token, "belongs to a node, which renews it; it can only be revoked"));
  }

  private static <R> Result<R> notHeld(String name, long token, String reason) {
    return Result.failed(
        Failure.Kind.NOT_HELD,
        "the lease " + Names.abbreviate(name) + " with token " + token + " " + reason);
  }

  Result<Applied> changePool(ChangePool change) {
    LeaseLine line = table.line(change.pool(), Kind.POOL);
    PoolResource member =
        new PoolResource(change.pool(), change.resource(), context.tokens().caller());
    boolean isMember = line.resources.contains(change.resource());
    if (change.isAdded() && !isMember) {
      if (line.resources.size() >= KringlePool.MAX_RESOURCES) {
        return Result.failed(
            Failure.Kind.OVERLOADED,
            "a lease pool may have at most "
                + KringlePool.MAX_RESOURCES
                + " resources; use several pools");
      }
      if (!table.hasRoom()) {
        return full();
      }
      table.put(member);
      grantNext(table.line(change.pool(), Kind.POOL));
    } else if (!change.isAdded() && isMember) {
      table.remove(member);
    }
    return commit(new Applied(), change.isAdded());
  }

  private static <R> Result<R> full() {
    return Result.failed(
        Failure.Kind.OVERLOADED,
        "the shard of the lease table that stores this name is full: it takes "
            + LeaseTable.MAX_ITEMS
            + " leases, waiters and resources, and at most three quarters from one token; release"
            + " some");
  }

  private void remove(StoredLease lease) {
    table.remove(lease);
    grantNext(table.line(lease));
  }

  /** Grants a free resource to the first waiter, unless the waiter is about to be removed. */
  private void grantNext(LeaseLine line) {
    line.next()
        .filter(first -> !table.counter().isRecovering() && expiry.remaining(first) > 0)
        .map(first -> first.granted(line.freeFor(first.request()).orElseThrow(), expiry.arcTime()))
        .ifPresent(lease -> {
          table.put(lease);
          granted.add(lease);
        });
  }

  private Result<Applied> commit() {
    return commit(new Applied(), false);
  }

  /** Proposes the edits, and returns the response unless they are rejected. */
  private <R extends Message> Result<R> commit(R response, boolean addsData) {
    return commit(response, addsData, batch -> {});
  }

  private <R extends Message> Result<R> commit(
      R response, boolean addsData, Consumer<CollectionView.WriteBatch> others) {
    List<StoredLease> committing = List.copyOf(granted);
    granted.clear();
    Result<R> result = table.commit(response, addsData, others);
    if (result.isOk() && !committing.isEmpty()) {
      table.whenCommitted(() -> committing.forEach(server::granted));
    }
    if (hasDeadline()) {
      sweep.within(KringleLeases.MIN_TTL);
    }
    return result;
  }

  /** Removes expired leases, grants free resources, and records silent sessions. */
  private void expire() {
    if (!context.isLeading()) {
      return;
    }
    long untilRecovered = recoveryEnd - context.now();
    if (table.counter().isRecovering() && untilRecovered <= 0) {
      table.put(table.counter().recovered());
    } else if (table.counter().isRecovering() && table.counter().since() == 0) {
      table.put(table.counter().recoveringSince(context.time() + 1));
    }
    long quiet = expiry.quietFor();
    List<StoredLease> expired =
        quiet > 0
            ? List.of()
            : table.leases().stream()
                .filter(lease -> expiry.remaining(lease) <= 0)
                .limit(MAX_EDITS / 2)
                .toList();
    expired.forEach(table::remove);
    for (StoredLease waiter : table.leases().stream().filter(each -> !each.isHeld()).toList()) {
      if (table.edits() < MAX_EDITS) {
        grantNext(table.line(waiter));
      }
    }
    if (quiet <= 0) {
      expiry.recordSilences(MAX_EDITS);
    }
    boolean isUnfinished = table.edits() >= MAX_EDITS;
    if (!commit().isOk()) {
      sweep.within(SWEEP_DELAY);
      return;
    }
    table.whenCommitted(
        () -> expired.stream().filter(StoredLease::isHeld).forEach(lease -> server.expired()));
    expiry.prune();
    long next = isUnfinished ? 0 : quiet > 0 ? quiet : expiry.untilNext();
    next = table.counter().isRecovering() ? Math.min(next, untilRecovered) : next;
    if (next != Long.MAX_VALUE) {
      sweep.within(Duration.ofNanos(Math.max(MIN_SWEEP_PAUSE_NANOS, next)));
    }
  }

  /** Returns a warning if leases of this shard are delayed by a recovery. */
  Optional<String> warning() {
    return table.counter().isRecovering() && hasDeadline()
        ? Optional.of(describeRecovery())
        : Optional.empty();
  }

  private String describeRecovery() {
    long seconds = Duration.ofNanos(Math.max(0, recoveryEnd - context.now())).toSeconds() + 1;
    return ("key range %016x was restored or recovered by force, and grants no lease for another %s"
            + " (leases.recovery-delay)")
        .formatted(context.term().arc(), DurationText.of(Duration.ofSeconds(seconds)));
  }

  @Override
  public void prefetch(LeaderRequest<?> request, ItemPrefetcher items) {
    ReleasedKeys.prefetch(request, items);
  }

  @Override
  public void sweep() {
    released.sweep();
  }

  @Override
  public long heapBytes() {
    return table.heapBytes();
  }

  /** Loading restarts the clocks of the leases, so in turns they might never expire. */
  @Override
  public boolean isUnloadable() {
    return false;
  }

  /** There are few shards, so none needs to be evicted. */
  @Override
  public boolean isIdle() {
    return false;
  }

  @Override
  public boolean hasDeadline() {
    return !table.leases().isEmpty();
  }

  @Override
  public void end() {
    server.ended(context.id(), expiry.starts());
  }

  void checkInvariants() {
    table.checkInvariants();
  }
}
