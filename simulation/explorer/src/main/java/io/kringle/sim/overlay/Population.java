package io.kringle.sim.overlay;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The nodes that live and have joined.
 *
 * <p>Invariant: {@code members} and {@code byId} hold the same nodes, the latter once round the
 * circle.
 */
public final class Population {
  private static final int CONTACT_POINTS = 3;

  private final SplittableRandom random;
  private final List<OverlayNode> members = new ArrayList<>();
  private final TreeMap<Id, OverlayNode> byId = new TreeMap<>();

  /** No nodes yet. */
  public Population(SplittableRandom random) {
    this.random = random;
  }

  /** Takes in a node that has joined. */
  public void add(OverlayNode node) {
    members.add(node);
    byId.put(node.id(), node);
  }

  /** Takes out a node that is gone; nothing is done for one that had not joined. */
  public void remove(OverlayNode node) {
    if (byId.remove(node.id(), node)) {
      members.remove(node);
    }
  }

  /** How many there are. */
  public int size() {
    return members.size();
  }

  boolean contains(Id id) {
    return byId.containsKey(id);
  }

  /** All of them, in the order in which they joined. */
  public List<OverlayNode> all() {
    return List.copyOf(members);
  }

  /** Any of them; there must be one. */
  public OverlayNode any() {
    return members.get(random.nextInt(members.size()));
  }

  /** A few nodes to ask for the way in; none if the ring is empty. */
  public List<Endpoint> contactPoints() {
    List<Endpoint> doors = new ArrayList<>();
    for (int i = 0; i < Math.min(CONTACT_POINTS, members.size()); i++) {
      doors.add(any().endpoint());
    }
    return doors;
  }

  /** The closest to a key: one of the two next to it on the circle. */
  public Id owner(Id key) {
    Id below = Optional.ofNullable(byId.floorKey(key)).orElseGet(byId::lastKey);
    Id above = Optional.ofNullable(byId.ceilingKey(key)).orElseGet(byId::firstKey);
    return key.isCloserTo(below, above) ? below : above;
  }
}
