package io.kringle.routing.table;

import io.kringle.ring.BackOff;
import io.kringle.ring.BoundedMap;
import io.kringle.ring.Invariant;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.messages.RoutingMessage.Gone;
import io.kringle.routing.messages.RoutingMessage.Holders;
import io.kringle.routing.messages.RoutingMessage.Taken;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Has the nodes that have this node in their tables told when it is gone. A node knows its holders,
 * as each has said so ({@link Taken}); Tapestry's backpointers (Zhao, Huang, Stribling, Rhea,
 * Joseph, Kubiatowicz 2004, section III). It entrusts them to its predecessor, which watches it
 * anyway and, when it is gone, tells them all. So no other node has to ask whether it lives: one
 * message for each entry that dies, instead of two for each entry from time to time.
 *
 * <p>Nothing is certain here, nor has to be: where both nodes die together, or a message is lost,
 * the holders notice it themselves ({@link TableMaintenance}).
 *
 * <p>Invariants: at most {@value #MAX_SIZE} holders, those that said so last; after each tick, at
 * most the successor's holders are kept besides.
 */
public final class Backpointers implements RingListener {
  /**
   * Several times the entries of a table; beyond, the holder that was first to say so is forgotten.
   */
  public static final int MAX_SIZE = 512;

  /**
   * Peers that were told of standing here; beyond, the first of them is forgotten, and may be told
   * once more.
   */
  private static final int MAX_TOLD = 1_024;

  private static final Duration TICK = Duration.ofSeconds(60);

  private final World world;
  private final RingView ring;
  private final Map<Peer, Long> holders = new BoundedMap<>(MAX_SIZE);
  private final Map<Peer, List<Peer>> entrusted = new LinkedHashMap<>();

  /**
   * The peers that were told of standing in the table, now or before, and are not known to be dead.
   */
  private final Set<Peer> told = BoundedMap.newSet(MAX_TOLD);

  /** The predecessor that has the present list of holders; this node itself if none has. */
  private Peer keeper;

  Backpointers(World world, RingView ring) {
    this.world = world;
    this.ring = ring;
    this.keeper = ring.self();
  }

  @Override
  public void joined() {
    entrustLater();
  }

  /** Tells a peer that it stands in this node's table, unless it was told before. */
  void tell(Peer entry, long roundTripNanos) {
    if (told.add(entry)) {
      world.send(entry, new Taken(roundTripNanos / 1_000));
    }
  }

  /** A peer was dropped from the table, and may have forgotten that it stood there. */
  void dropped(Peer entry) {
    told.remove(entry);
  }

  /** A peer has this node in its table. */
  void heldBy(Peer holder) {
    if (holders.put(holder, world.now()) == null) {
      keeper = ring.self();
    }
  }

  /** A peer is gone: it has no table any more. */
  void forget(Peer holder) {
    holders.remove(holder);
  }

  /** Somewhere between half and one and a half ticks, so that nodes do not do it all at once. */
  private void entrustLater() {
    world.after(BackOff.jitter(TICK, world.random()), this::entrust);
  }

  private void entrust() {
    entrusted.keySet().removeIf(peer -> !peer.equals(ring.leafSet().successor()));
    Peer predecessor = ring.leafSet().predecessor();
    if (!keeper.equals(predecessor) && !predecessor.equals(ring.self())) {
      world.send(predecessor, new Holders(List.copyOf(holders.keySet())));
      keeper = predecessor;
    }
    entrustLater();
  }

  /** Keeps the successor's holders; those of any other node are no business of this one. */
  void entrusted(Peer from, Holders of) {
    if (from.equals(ring.leafSet().successor())) {
      entrusted.put(from, of.holders().subList(0, Math.min(MAX_SIZE, of.holders().size())));
    }
  }

  @Override
  public void departed(Peer peer, boolean inherited) {
    List<Peer> told = entrusted.remove(peer);
    if (told != null) {
      for (Peer holder : told) {
        if (!holder.equals(ring.self()) && !ring.isFailed(holder.id())) {
          world.send(holder, new Gone(peer));
        }
      }
    }
  }

  void checkInvariants() {
    Invariant.holds(holders.size() <= MAX_SIZE, "holders are bounded");
    Invariant.holds(
        entrusted.values().stream().allMatch(list -> list.size() <= MAX_SIZE),
        "what was entrusted is bounded");
  }
}
