package io.kringle.sim.overlay;

import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The live nodes that have joined a simulated ring.
 *
 * <p>Invariant: {@code members} and {@code byId} hold the same nodes.
 */
public final class Population {
  private static final int CONTACT_POINTS = 3;

  private final SplittableRandom random;
  private final List<OverlayNode> members = new ArrayList<>();
  private final TreeMap<Id, OverlayNode> byId = new TreeMap<>();
  private final List<String> refusals = new ArrayList<>();
  private Id ringId = Id.ZERO;

  /** Creates an empty set. */
  public Population(SplittableRandom random) {
    this.random = random;
  }

  /**
   * Lets a node join through seeds, or create the ring if there are none, and then adds it. A
   * refused join is retried through other seeds.
   */
  public void enter(OverlayNode node, List<Endpoint> seeds, Runnable joined) {
    if (seeds.isEmpty()) {
      ringId = Id.random(random);
      node.create(ringId);
      add(node, joined);
    } else {
      join(node, seeds, joined);
    }
  }

  private void join(OverlayNode node, List<Endpoint> seeds, Runnable joined) {
    node.join(
        seeds,
        result -> {
          if (result instanceof Result.Failed<Id> failed) {
            refusals.add(node.ring().self() + ": " + failed.failure());
            join(node, contactPoints(), joined);
          } else {
            add(node, joined);
          }
        });
  }

  private void add(OverlayNode node, Runnable joined) {
    members.add(node);
    byId.put(node.id(), node);
    joined.run();
  }

  /** Describes the refused joins, oldest first. */
  public List<String> refusals() {
    return List.copyOf(refusals);
  }

  /** Returns the id of the ring that the first node created. */
  public Id ringId() {
    return ringId;
  }

  /** Removes a node, if it is present. */
  public void remove(OverlayNode node) {
    if (byId.remove(node.id(), node)) {
      members.remove(node);
    }
  }

  /** Returns the number of nodes. */
  public int size() {
    return members.size();
  }

  boolean contains(Id id) {
    return byId.containsKey(id);
  }

  /** Returns all nodes in the order in which they joined. */
  public List<OverlayNode> all() {
    return List.copyOf(members);
  }

  /** Returns a random node. The set must not be empty. */
  public OverlayNode any() {
    return members.get(random.nextInt(members.size()));
  }

  /** Returns a few random seeds for a join; none if the ring is empty. */
  public List<Endpoint> contactPoints() {
    List<Endpoint> seeds = new ArrayList<>();
    for (int i = 0; i < Math.min(CONTACT_POINTS, members.size()); i++) {
      seeds.add(any().endpoint());
    }
    return seeds;
  }

  /** Returns the node that is closest to a key. */
  public Id owner(Id key) {
    Id below = Optional.ofNullable(byId.floorKey(key)).orElseGet(byId::lastKey);
    Id above = Optional.ofNullable(byId.ceilingKey(key)).orElseGet(byId::firstKey);
    return key.isCloserTo(below, above) ? below : above;
  }
}
