package io.kringle.replication.watches;

import io.kringle.ring.World;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the latest hint of each key that {@linkplain Hubs hubs} have received, for at least
 * {@link ChangeHistory#WINDOW}. A hub's leader keeps what it has acknowledged, and a key's leader
 * what was acknowledged to it.
 */
final class HubHints {
  private static final int MAX_HINTS = 4_096;

  /** Longer than a change stays in the history, whose slices expire as a whole. */
  private static final long LIFETIME_NANOS = ChangeHistory.WINDOW.plusSeconds(6).toNanos();

  private final World world;

  /** Oldest first. */
  private final Map<HubKey, Kept> kept = new LinkedHashMap<>();

  private record HubKey(Cell hub, String key) {}

  private record Kept(Hint hint, long at) {}

  HubHints(World world) {
    this.world = world;
  }

  /** Adds exact hints; returns false, and adds none, if there is no room. */
  boolean add(Cell hub, List<Hint> hints) {
    expire();
    if (kept.size() + hints.size() > MAX_HINTS) {
      return false;
    }
    for (Hint hint : hints) {
      HubKey key = new HubKey(hub, hint.text());
      Kept before = kept.remove(key);
      Hint latest = before != null && before.hint.last() > hint.last() ? before.hint : hint;
      kept.put(key, new Kept(latest, world.now()));
    }
    return true;
  }

  /** Whether a hub has this exact hint, or a later one for its key. */
  boolean has(Cell hub, Hint hint) {
    Kept known = kept.get(new HubKey(hub, hint.text()));
    return known != null && known.hint.last() >= hint.last();
  }

  List<Hint> of(Cell hub) {
    expire();
    return kept.entrySet().stream()
        .filter(each -> each.getKey().hub.equals(hub))
        .map(each -> each.getValue().hint)
        .toList();
  }

  void expire() {
    Iterator<Kept> oldest = kept.values().iterator();
    while (oldest.hasNext() && world.now() - oldest.next().at > LIFETIME_NANOS) {
      oldest.remove();
    }
  }

  void clear() {
    kept.clear();
  }
}
