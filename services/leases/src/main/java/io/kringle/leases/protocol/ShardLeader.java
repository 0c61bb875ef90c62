package io.kringle.leases.protocol;

import io.kringle.DurationText;
import io.kringle.KringleLeases;
import io.kringle.KringlePool;
import io.kringle.Names;
import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.common.Timer;
import io.kringle.leases.messages.LeaseItem.PoolResource;
import io.kringle.leases.messages.LeaseItem.Silence;
import io.kringle.leases.messages.LeaseItem.Ticket;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.messages.LeaseMessage.Acquire;
import io.kringle.leases.messages.LeaseMessage.Applied;
import io.kringle.leases.messages.LeaseMessage.Bid;
import io.kringle.leases.messages.LeaseMessage.ByToken;
import io.kringle.leases.messages.LeaseMessage.ChangePool;
import io.kringle.leases.messages.LeaseMessage.Denied;
import io.kringle.leases.messages.LeaseMessage.Granted;
import io.kringle.leases.messages.LeaseMessage.ShardRenewal;
import io.kringle.leases.messages.LeaseMessage.ShardTickets;
import io.kringle.leases.protocol.LeaseLine.Kind;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.service.CollectionContext;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.LedCollections;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Grants, renews and reclaims the leases whose names belong to one shard, during one Raft leader's
 * term. Each request is at most one atomic change, and no response or notification leaves before
 * that change is committed.
 */
final class ShardLeader implements LedCollections.Led {

  /** The maximum number of tickets and pool resources in a shard. */
  private static final int MAX_ITEMS = 32_768;

  /** Bounds the size of one change. A later sweep continues the work. */
  private static final int MAX_EDITS = 256;

  private static final int REMEMBERED_REQUESTS = 1_024;
  private static final long MIN_SWEEP_PAUSE_NANOS = Duration.ofMillis(20).toNanos();

  /** The time for which a new leader expects copies of requests that were sent before its term. */
  private static final long LATE_COPY_NANOS = Duration.ofMinutes(1).toNanos();

  private final CollectionContext node;
  private final Id collection;
  private final LeaderTerm term;
  private final Observer observer;
  private final LeaseTable table;
  private final LeaseExpiry expiry;
  private final long termStart;
  private final long recoveryEnd;

  /** Recently finished requests, whose late copies must have no effect. */
  private final Set<Long> finished = BoundedMap.newSet(REMEMBERED_REQUESTS);

  /** The grants among the uncommitted edits. */
  private final List<Ticket> granted = new ArrayList<>();

  private Timer sweep = Timer.NONE;
  private Optional<Long> sweepAt = Optional.empty();

  /** Learns of committed events, and of the end of the term. */
  interface Observer {

    void granted(Ticket ticket);

    void expired(Ticket ticket);

    void ended(Id collection, Map<Silence, Long> knownSilences);
  }

  ShardLeader(
      CollectionContext node,
      Id collection,
      LeaderTerm term,
      Duration recoveryDelay,
      Map<Silence, Long> knownSilences,
      Observer observer) {
    this.node = node;
    this.collection = collection;
    this.term = term;
    this.observer = observer;
    table = new LeaseTable(new CollectionView(node, collection), term.recoveries());
    expiry = new LeaseExpiry(node, collection, term.term(), table, knownSilences);
    termStart = node.world().now();
    recoveryEnd = termStart + recoveryDelay.toNanos();
    sweepWithin(0);
  }

  void onRequest(Message request, Consumer<Message> answer) {
    LeaseMessage reply = respond(request);
    table.whenCommitted(() -> answer.accept(reply));
  }

  private LeaseMessage respond(Message request) {
    if (request instanceof Acquire acquire) {
      return acquire(acquire);
    } else if (request instanceof LeaseMessage.Withdraw withdraw) {
      withdraw.ids().forEach(id -> table.ticketOfRequest(id).ifPresent(this::remove));
      return finish(withdraw.ids(), false);
    } else if (request instanceof ByToken command) {
      return finished.contains(command.id()) ? new Applied() : onToken(command);
    } else if (request instanceof ChangePool change) {
      return finished.contains(change.id()) ? new Applied() : changePool(change);
    } else if (request instanceof LeaseMessage.ListNames query) {
      return new LeaseListings(table, expiry.arcTime()).names(query);
    } else if (request instanceof LeaseMessage.ListResources query) {
      return new LeaseListings(table, expiry.arcTime()).resources(query);
    } else if (request instanceof LeaseMessage.ListSingletons query) {
      return new LeaseListings(table, expiry.arcTime())
          .names(Kind.SINGLETON, query.prefix(), query.after(), query.limit());
    } else if (request instanceof LeaseMessage.ListSlots query) {
      return new LeaseListings(table, expiry.arcTime()).slots(query.singleton());
    }
    throw new IllegalArgumentException("not among the request types: " + request.getClass());
  }

  private LeaseMessage acquire(Acquire request) {
    Optional<Ticket> known = table.ticketOfRequest(request.id());
    if (finished.contains(request.id()) || known.filter(t -> !table.isRenewable(t)).isPresent()) {
      return new Denied(
          Failure.Kind.NOT_HELD, "the request for the lease was withdrawn or revoked");
    }
    if (known.isPresent()) {
      return confirm(known.get(), false);
    }
    LeaseLine line = table.line(request.name(), Kind.of(request));
    if (line.kind == Kind.POOL && line.resources.isEmpty()) {
      return new Denied(
          Failure.Kind.REFUSED,
          "the pool " + Names.abbreviate(line.name) + " has no resources; add one first");
    }
    if (!request.mayWait() && table.counter().isRecovering()) {
      return new Denied(Failure.Kind.UNAVAILABLE, describeRecovery());
    }
    boolean isFree = line.freeFor(request).isPresent() && line.next().isEmpty();
    if (!isFree && !request.mayWait()) {
      finished.add(request.id());
      return new LeaseMessage.Taken();
    }
    if (table.size() >= MAX_ITEMS) {
      return full();
    }
    table.put(table.counter().next());
    Ticket ticket =
        new Ticket(table.counter().last(), request, Optional.empty(), 0, false, UnknownFields.NONE);
    if (isFree && !table.counter().isRecovering()) {
      ticket = ticket.granted(line.freeFor(request).orElseThrow(), expiry.arcTime());
      if (node.world().now() - termStart < LATE_COPY_NANOS) {
        // An earlier leader may have confirmed the withdrawal. Then only a notice is still heard.
        granted.add(ticket);
      }
    }
    table.put(ticket);
    if (!ticket.isHeld()) {
      request.bid().filter(Bid::isReady).ifPresent(bid -> displace(line, bid));
    }
    // Singletons keep running when space is low. Their tickets are bounded by nodes and slots.
    return confirm(ticket, request.bid().isEmpty());
  }

  /**
   * Keeps the line of a singleton ordered by the nodes' numbers of instances. A ticket cannot move
   * back, because its token is its place; so it is removed, and its node joins the line again.
   */
  private void displace(LeaseLine line, Bid bid) {
    line.busierThan(bid.running()).stream().limit(MAX_EDITS / 2).forEach(table::remove);
  }

  private LeaseMessage confirm(Ticket ticket, boolean addsData) {
    expiry.renew(ticket, node.world().now());
    return commit(addsData)
        .orElseGet(
            () ->
                new LeaseMessage.Queued(
                    ticket.token(), ticket.resource(), ticket.request().ttlMillis(), term.arc()));
  }

  /** Renews tickets, and reports the result once it is committed; empty if nothing is confirmed. */
  void renew(ShardTickets tickets, Consumer<Optional<ShardRenewal>> done) {
    List<Long> lost = new ArrayList<>();
    List<Granted> grants = new ArrayList<>();
    Long now = node.world().now();
    tickets.held().forEach(token -> renew(token, now, lost));
    for (long token : tickets.waiting()) {
      renew(token, now, lost)
          .filter(Ticket::isHeld)
          .map(ShardLeader::notice)
          .ifPresent(grants::add);
    }
    if (table.edits() > 0) {
      // A session's silence has ended, but perhaps not that of all its tickets.
      sweepWithin(0);
    }
    Optional<ShardRenewal> result =
        commit(false).isEmpty()
            ? Optional.of(new ShardRenewal(tickets.shard(), lost, grants))
            : Optional.empty();
    table.whenCommitted(() -> done.accept(result));
  }

  private Optional<Ticket> renew(long token, Long now, List<Long> lost) {
    Optional<Ticket> ticket = table.ticket(token).filter(table::isRenewable);
    ticket.ifPresentOrElse(found -> expiry.renew(found, now), () -> lost.add(token));
    return ticket;
  }

  static Granted notice(Ticket ticket) {
    return new Granted(ticket.request().id(), ticket.token(), ticket.resource().orElseThrow());
  }

  private LeaseMessage onToken(ByToken command) {
    Ticket ticket = table.ticket(command.token()).orElse(null);
    if (ticket == null
        || !ticket.isHeld()
        || ticket.request().bid().isPresent()
        || !ticket.request().name().equals(command.name())) {
      return notHeld(command, "has expired, was released, or never existed");
    }
    if (command.action() == ByToken.Action.REVOKE) {
      table.put(ticket.revoked());
    } else if (!ticket.request().isDetached()) {
      return notHeld(command, "belongs to a node, which renews it; it can only be revoked");
    } else if (command.action() == ByToken.Action.RELEASE) {
      remove(ticket);
    } else {
      return table.isRenewable(ticket) ? confirm(ticket, false) : notHeld(command, "was revoked");
    }
    return finish(List.of(command.id()), false);
  }

  private static Denied notHeld(ByToken command, String reason) {
    String name = Names.abbreviate(command.name());
    return new Denied(
        Failure.Kind.NOT_HELD,
        "the lease " + name + " with token " + command.token() + " " + reason);
  }

  private LeaseMessage changePool(ChangePool change) {
    LeaseLine line = table.line(change.pool(), Kind.POOL);
    PoolResource member = new PoolResource(change.pool(), change.resource());
    boolean isMember = line.resources.contains(change.resource());
    if (change.isAdded() && !isMember) {
      if (line.resources.size() >= KringlePool.MAX_RESOURCES) {
        return new Denied(
            Failure.Kind.OVERLOADED,
            "a lease pool may have at most "
                + KringlePool.MAX_RESOURCES
                + " resources; use several pools");
      }
      if (table.size() >= MAX_ITEMS) {
        return full();
      }
      table.put(member);
      grantNext(table.line(change.pool(), Kind.POOL));
    } else if (!change.isAdded() && isMember) {
      table.remove(member);
    }
    return finish(List.of(change.id()), change.isAdded());
  }

  private static Denied full() {
    return new Denied(
        Failure.Kind.OVERLOADED,
        "the shard of the lease table that stores this name is full: it has "
            + MAX_ITEMS
            + " leases, waiters and resources; release some");
  }

  private void remove(Ticket ticket) {
    table.remove(ticket);
    grantNext(table.line(ticket));
  }

  /** Grants a free resource to the first waiter, unless the waiter is about to be removed. */
  private void grantNext(LeaseLine line) {
    line.next()
        .filter(first -> !table.counter().isRecovering() && expiry.remaining(first) > 0)
        .map(first -> first.granted(line.freeFor(first.request()).orElseThrow(), expiry.arcTime()))
        .ifPresent(
            ticket -> {
              table.put(ticket);
              granted.add(ticket);
            });
  }

  private LeaseMessage finish(List<Long> requests, boolean addsData) {
    Optional<LeaseMessage> denial = commit(addsData);
    if (denial.isEmpty()) {
      finished.addAll(requests);
    }
    return denial.orElseGet(Applied::new);
  }

  /** Proposes the edits, and returns the response if they are rejected. */
  private Optional<LeaseMessage> commit(boolean addsData) {
    List<Ticket> grants = List.copyOf(granted);
    granted.clear();
    Optional<Failure> rejection = table.commit(addsData);
    if (rejection.isEmpty() && !grants.isEmpty()) {
      table.whenCommitted(() -> grants.forEach(observer::granted));
    }
    if (hasDeadline()) {
      sweepWithin(KringleLeases.MIN_TTL.toNanos());
    }
    return rejection.map(failure -> new Denied(failure.kind(), failure.message()));
  }

  private void sweepWithin(long nanos) {
    long due = node.world().now() + nanos;
    if (sweepAt.filter(earlier -> earlier - due <= 0).isEmpty()) {
      sweep.cancel();
      sweepAt = Optional.of(due);
      sweep = node.world().after(Duration.ofNanos(nanos), this::sweep);
    }
  }

  /** Removes expired tickets, makes outstanding grants, and records silent sessions. */
  private void sweep() {
    sweepAt = Optional.empty();
    if (!node.collections().term(collection).equals(Optional.of(term))) {
      return;
    }
    long untilRecovered = recoveryEnd - node.world().now();
    if (table.counter().isRecovering() && untilRecovered <= 0) {
      table.put(table.counter().recovered());
    }
    long quiet = expiry.quietFor();
    List<Ticket> expired =
        quiet > 0
            ? List.of()
            : table.tickets().stream()
                .filter(ticket -> expiry.remaining(ticket) <= 0)
                .limit(MAX_EDITS / 2)
                .toList();
    expired.forEach(table::remove);
    for (Ticket waiter : table.tickets().stream().filter(each -> !each.isHeld()).toList()) {
      if (table.edits() < MAX_EDITS) {
        grantNext(table.line(waiter));
      }
    }
    if (quiet <= 0) {
      expiry.recordSilences(MAX_EDITS);
    }
    boolean isUnfinished = table.edits() >= MAX_EDITS;
    if (commit(false).isPresent()) {
      sweepWithin(LeaseShards.RETRY_DELAY.toNanos());
      return;
    }
    table.whenCommitted(() -> expired.stream().filter(Ticket::isHeld).forEach(observer::expired));
    expiry.prune();
    long next = isUnfinished ? 0 : quiet > 0 ? quiet : expiry.untilNext();
    next = table.counter().isRecovering() ? Math.min(next, untilRecovered) : next;
    if (next != Long.MAX_VALUE) {
      sweepWithin(Math.max(MIN_SWEEP_PAUSE_NANOS, next));
    }
  }

  /** Returns a warning if leases of this shard are delayed by a recovery. */
  Optional<String> warning() {
    return table.counter().isRecovering() && hasDeadline()
        ? Optional.of(describeRecovery())
        : Optional.empty();
  }

  private String describeRecovery() {
    long seconds = Duration.ofNanos(Math.max(0, recoveryEnd - node.world().now())).toSeconds() + 1;
    return ("key range %016x was recovered by force, and grants no lease for another %s"
            + " (leases.recovery-delay)")
        .formatted(term.arc(), DurationText.of(Duration.ofSeconds(seconds)));
  }

  @Override
  public CollectionView view() {
    return table.view;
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

  @Override
  public Id collection() {
    return collection;
  }

  @Override
  public LeaderTerm term() {
    return term;
  }

  /** There are few shards, so none needs to be evicted. */
  @Override
  public boolean isIdle() {
    return false;
  }

  @Override
  public boolean hasDeadline() {
    return !table.tickets().isEmpty();
  }

  @Override
  public void end() {
    sweep.cancel();
    observer.ended(collection, expiry.starts());
  }

  void checkInvariants() {
    table.checkInvariants();
  }
}
