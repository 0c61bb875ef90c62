package io.kringle.routing.table;

import io.kringle.common.BackOff;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.routing.messages.RoutingMessage.EntryAdded;
import io.kringle.routing.messages.RoutingMessage.Gone;
import io.kringle.routing.messages.RoutingMessage.Holders;
import io.kringle.routing.messages.RoutingMessage.RowReply;
import io.kringle.routing.messages.RoutingMessage.RowRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Fills and repairs the routing table, with few messages.
 *
 * <p>Every peer that sends a message is offered to the table. Entries are notified, and arrange for
 * this node to learn of their death ({@link Backpointers}). The notifying neighbour replaces the
 * dead entry at first; later a near peer is asked for that row ({@link RowExchange}), to find a
 * nearer one.
 *
 * <p>To detect unreported deaths, a long-silent entry is asked for its shared row, which proves it
 * alive and reports other peers. The allowed silence follows from the {@link FailureRate}. Pinging
 * candidates costs more than it gains, except right after joining ({@link TableBootstrap}).
 */
public final class TableMaintenance implements RingListener {
  /** The maximum number of candidates per row that are pinged. */
  private static final int MAX_PROMISING = 60;

  /** The target fraction of entries that are dead but undetected. */
  private static final double UNNOTICED = 0.025;

  /** The interval of the check for silent entries. */
  private static final Duration TICK = Duration.ofSeconds(30);

  private static final int MAX_PINGS_PER_TICK = 4;

  /** An entry of this age will probably stay, and is worth notifying. */
  private static final Duration STEADY = Duration.ofMinutes(1);

  private static final Duration MIN_SILENCE = Duration.ofMinutes(2);

  /** The ticks between two requests for a row in which entries died. */
  private static final int TICKS_UNTIL_REFILLED = 3;

  /** That request goes to one of this many nearest peers. */
  private static final int NEAR = 8;

  private final RoutingContext node;
  private final Pings pings;
  private final TableBootstrap bootstrap;
  private final RowExchange rowExchange;
  private final Backpointers backpointers;
  private final FailureRate failureRate;
  private final Duration longestSilence;

  /** Rows in which entries died since they were last asked for. */
  private final Set<Integer> thinned = new TreeSet<>();

  private int ticks;

  public TableMaintenance(RoutingContext node, Duration longestSilence) {
    this.node = node;
    this.longestSilence = longestSilence;
    failureRate = new FailureRate(node.world);
    rowExchange = new RowExchange(node);
    backpointers = new Backpointers(node.world, node.ring);
    pings = new Pings(node, new Verdict());
    bootstrap = new TableBootstrap(node, pings, () -> notifyEntries(Duration.ZERO));
  }

  @Override
  public void joined() {
    node.ring.leafSet().peers().forEach(this::heard);
    bootstrap.start();
    backpointers.joined();
    watchLater();
  }

  @Override
  public void arrived(Peer peer) {
    heard(peer);
  }

  @Override
  public void met(Peer peer) {
    heard(peer);
  }

  @Override
  public void departed(Peer peer, boolean inherited) {
    backpointers.departed(peer, inherited);
    lost(peer);
  }

  @Override
  public void lost(Peer peer) {
    rowExchange.died(peer);
    backpointers.forget(peer);
    drop(peer);
  }

  public void heard(Peer peer) {
    node.table.offer(peer, node.world.now(), node.world.now());
  }

  /** Pings a peer that another node has heard from, if its cell is empty. */
  public void heardOf(Peer peer) {
    if (node.table.isCellEmpty(peer.id())) {
      pings.ask(peer);
    }
  }

  public void drop(Peer peer) {
    if (node.table.contains(peer)) {
      thinned.add(Digits.shared(node.ring.self().id(), peer.id()));
    }
    backpointers.dropped(peer);
    node.table.remove(peer.id());
    node.trips.forget(peer.id());
  }

  /** Removes a peer that has timed out, until it answers a ping. */
  public void doubt(Peer peer) {
    node.trips.late(peer.id());
    node.table.remove(peer.id());
    pings.ask(peer);
  }

  public void acknowledged(Peer from, long sequence) {
    pings.acknowledged(from, sequence);
  }

  /** Handles a message about the table; returns false for any other message. */
  public boolean received(Peer from, RoutingMessage message) {
    switch (message) {
      case RowRequest request ->
          rowExchange.replyTo(from, request).ifPresent(reply -> node.world.send(from, reply));
      case RowReply reply -> sighted(from, reply);
      case EntryAdded taken -> onEntryAdded(from, taken);
      case Holders holders -> backpointers.entrusted(from, holders);
      case Gone gone -> gone(from, gone);
      default -> {
        return false;
      }
    }
    return true;
  }

  private void onEntryAdded(Peer from, EntryAdded taken) {
    backpointers.heldBy(from);
    if (taken.roundTripMicros() > 0 && !node.trips.isMeasured(from.id())) {
      node.trips.estimate(from.id(), taken.roundTripMicros() * 1_000);
    }
    heard(from);
  }

  private void gone(Peer from, Gone gone) {
    if (!gone.peer().equals(node.ring.self())) {
      lost(gone.peer());
      heard(from);
    }
  }

  private void sighted(Peer from, RowReply row) {
    pings.acknowledged(from, row.sequence());
    List<RowExchange.Candidate> promising = rowExchange.heard(from, row, silence());
    if (!bootstrap.isDone()) {
      promising.stream().limit(MAX_PROMISING).forEach(candidate -> pings.ask(candidate.peer()));
    }
  }

  /** Returns how long an entry may be silent before it is pinged. */
  private Duration silence() {
    int known = node.table.size() + node.ring.leafSet().peers().size();
    long wanted = (long) (2 * UNNOTICED * failureRate.meanLifetimeNanos(known));
    long max = Math.min(longestSilence.toNanos(), wanted);
    return Duration.ofNanos(Math.max(MIN_SILENCE.toNanos(), max));
  }

  private void watchLater() {
    node.world.after(BackOff.jitter(TICK, node.world.random()), this::watch);
  }

  private void watch() {
    askSilent();
    if (bootstrap.isDone()) {
      notifyEntries(STEADY);
      if (++ticks % TICKS_UNTIL_REFILLED == 0) {
        refill();
      }
    }
    watchLater();
  }

  private void askSilent() {
    long before = node.world.now() - silence().toNanos();
    node.table.entriesFrom(0).stream()
        .filter(entry -> entry.heardAt() - before < 0)
        .sorted(Comparator.comparingLong(RoutingTable.Entry::heardAt))
        .limit(MAX_PINGS_PER_TICK)
        .map(RoutingTable.Entry::peer)
        .forEach(peer -> pings.askForRow(peer, Digits.shared(node.ring.self().id(), peer.id())));
  }

  /**
   * Notifies the entries, except leaves, whose death this node detects anyway. They may add this
   * node in turn, so older nodes learn of nearer newcomers.
   */
  private void notifyEntries(Duration steady) {
    long before = node.world.now() - steady.toNanos();
    for (RoutingTable.Entry entry : node.table.entriesFrom(0)) {
      if (entry.since() - before <= 0 && !node.ring.leafSet().contains(entry.peer().id())) {
        backpointers.notifyEntry(entry.peer(), node.trips.to(entry.peer().id()).orElse(0));
      }
    }
  }

  /** Requests the first row in which entries died from a near peer, whose entries are near too. */
  private void refill() {
    if (!thinned.isEmpty()) {
      int row = thinned.iterator().next();
      thinned.remove(row);
      List<Peer> near = new ArrayList<>(node.table.peersFrom(row));
      near.removeIf(peer -> !node.trips.isMeasured(peer.id()));
      near.sort(Comparator.comparingLong(peer -> node.trips.to(peer.id()).orElse(Long.MAX_VALUE)));
      if (!near.isEmpty()) {
        int any = node.world.random().nextInt(Math.min(NEAR, near.size()));
        pings.askForRow(near.get(any), row);
      }
    }
  }

  private final class Verdict implements Pings.Outcome {
    @Override
    public void answered(Peer peer, long nanos) {
      node.trips.sample(peer.id(), nanos);
      heard(peer);
    }

    @Override
    public void silent(Peer peer) {
      if (node.table.contains(peer)) {
        failureRate.died();
        lost(peer);
      }
    }
  }

  public void checkInvariants() {
    pings.checkInvariants();
    backpointers.checkInvariants();
  }
}
