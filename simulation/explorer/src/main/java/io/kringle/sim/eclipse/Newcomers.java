package io.kringle.sim.eclipse;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.sim.overlay.OverlayNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Tracks the honest nodes that join during a simulated attack, and whether they find their true
 * neighbours.
 */
final class Newcomers {
  private final ColludingNodes colluders;
  private final List<OverlayNode> joined = new ArrayList<>();

  /** All honest nodes, including the newcomers. */
  private final Map<Id, OverlayNode> honest = new LinkedHashMap<>();

  Newcomers(ColludingNodes colluders) {
    this.colluders = colluders;
  }

  void knowHonest(OverlayNode node) {
    honest.put(node.id(), node);
  }

  void joined(OverlayNode node) {
    joined.add(node);
  }

  /** Returns the number of newcomers that consider themselves joined. */
  int count() {
    return joined.size();
  }

  OverlayNode any(RandomGenerator random) {
    return joined.get(random.nextInt(joined.size()));
  }

  /** Returns whether a newcomer is nearer to a key than its owner among the other nodes. */
  boolean own(Id key, Id owner) {
    return joined.stream().anyMatch(node -> key.isCloserTo(node.id(), owner));
  }

  /** Counts the newcomers that know, and are known to, the next honest node on each side. */
  int atHome() {
    return (int) joined.stream().filter(this::isAtHome).count();
  }

  private boolean isAtHome(OverlayNode node) {
    for (Peer neighbour : colluders.honestBeside(node.id())) {
      OverlayNode other = honest.get(neighbour.id());
      boolean isMutual =
          other != null
              && node.ring().leafSet().contains(neighbour.id())
              && other.ring().leafSet().contains(node.id());
      if (!isMutual) {
        return false;
      }
    }
    return true;
  }
}
