package io.kringle.routing.table;

import io.kringle.common.BackOff;
import io.kringle.common.BoundedMap;
import io.kringle.common.Invariant;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage.EntryAdded;
import io.kringle.routing.messages.RoutingMessage.Gone;
import io.kringle.routing.messages.RoutingMessage.Holders;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks which nodes have this node in their routing tables, so that they can be notified when it
 * dies. These are Tapestry's backpointers (Zhao, Huang, Stribling, Rhea, Joseph, Kubiatowicz 2004,
 * section III). Each such holder registers with {@link EntryAdded}. A node sends its list of
 * holders to its predecessor, which watches it anyway and notifies them. That costs one message per
 * dead entry, instead of periodic probes of every entry.
 *
 * <p>This is best effort: if both nodes die together, or a message is lost, the holders detect the
 * failure themselves ({@link TableMaintenance}).
 *
 * <p>Invariants: at most the latest {@value #MAX_HOLDERS} holders; after each tick, only the
 * successor's list is kept in addition.
 */
public final class Backpointers implements RingListener {
  /** Several times the entries of a table. */
  public static final int MAX_HOLDERS = 512;

  /** A peer that is evicted from {@code notified} may be notified again. */
  private static final int MAX_NOTIFIED = 1_024;

  private static final Duration TICK = Duration.ofSeconds(60);

  private final World world;
  private final RingView ring;
  private final Set<Peer> holders = BoundedMap.newSet(MAX_HOLDERS);
  private final Map<Peer, List<Peer>> entrusted = new LinkedHashMap<>();

  /** The current and former table entries that were notified, and are not known to be dead. */
  private final Set<Peer> notified = BoundedMap.newSet(MAX_NOTIFIED);

  /** The predecessor that has the current list of holders; this node itself if none has. */
  private Peer delegate;

  Backpointers(World world, RingView ring) {
    this.world = world;
    this.ring = ring;
    this.delegate = ring.self();
  }

  @Override
  public void joined() {
    entrustLater();
  }

  /** Notifies a peer, once, that it is in this node's table. */
  void notifyEntry(Peer entry, long roundTripNanos) {
    if (notified.add(entry)) {
      world.send(entry, new EntryAdded(roundTripNanos / 1_000));
    }
  }

  /** A dropped peer may have forgotten this node, so it is notified again if it returns. */
  void dropped(Peer entry) {
    notified.remove(entry);
  }

  void heldBy(Peer holder) {
    if (holders.add(holder)) {
      delegate = ring.self();
    }
  }

  void forget(Peer holder) {
    holders.remove(holder);
  }

  private void entrustLater() {
    world.after(BackOff.jitter(TICK, world.random()), this::entrust);
  }

  private void entrust() {
    entrusted.keySet().removeIf(peer -> !peer.equals(ring.leafSet().successor()));
    Peer predecessor = ring.leafSet().predecessor();
    if (!delegate.equals(predecessor) && !predecessor.equals(ring.self())) {
      world.send(predecessor, new Holders(List.copyOf(holders)));
      delegate = predecessor;
    }
    entrustLater();
  }

  /** Stores the successor's holders, and ignores those of other nodes. */
  void entrusted(Peer from, Holders of) {
    if (from.equals(ring.leafSet().successor())) {
      entrusted.put(from, of.holders().subList(0, Math.min(MAX_HOLDERS, of.holders().size())));
    }
  }

  @Override
  public void departed(Peer peer, boolean inherited) {
    List<Peer> toNotify = entrusted.remove(peer);
    if (toNotify != null) {
      for (Peer holder : toNotify) {
        if (!holder.equals(ring.self()) && !ring.isFailed(holder.id())) {
          world.send(holder, new Gone(peer));
        }
      }
    }
  }

  void checkInvariants() {
    Invariant.holds(
        holders.size() <= MAX_HOLDERS,
        "the list of nodes that route through this node has grown beyond its limit");
    Invariant.holds(
        entrusted.values().stream().allMatch(list -> list.size() <= MAX_HOLDERS),
        "this node's copy of the list of nodes that route through a neighbour has grown beyond its"
            + " limit");
  }
}
