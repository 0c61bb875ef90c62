package io.kringle.ring.membership;

import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides whether this node takes over the keys of a departed neighbour, as the closest survivor.
 * When several neighbours die together, the first heir may be dead too; then this node decides
 * again.
 *
 * <p>Invariant: {@code left} holds the departed peers with another heir, oldest first, for as long
 * as it takes to detect that the heir died at the same time. If the heir dies later, only its own
 * id is passed on.
 */
final class ArcTakeover {
  private final Map<Peer, Long> left = new LinkedHashMap<>();
  private final Peer self;
  private final long window;

  ArcTakeover(Peer self, Duration window) {
    this.self = self;
    this.window = window.toNanos();
  }

  /** Whether this node inherits the id of {@code departed}. */
  boolean inherits(Peer departed, LeafSet remaining, long now) {
    boolean mine = remaining.closest(departed.id()).equals(self);
    if (!mine) {
      left.put(departed, now);
    }
    return mine;
  }

  /** Returns the peers whose heir departed shortly after them, and whose ids this node inherits. */
  List<Peer> claim(LeafSet remaining, long now) {
    left.values().removeIf(at -> now - at > window);
    left.keySet().removeIf(peer -> remaining.contains(peer.id()));
    List<Peer> mine =
        left.keySet().stream().filter(peer -> remaining.closest(peer.id()).equals(self)).toList();
    mine.forEach(left::remove);
    return mine;
  }
}
