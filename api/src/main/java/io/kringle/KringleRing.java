package io.kringle;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Tells an application which keys this node owns, so that it can keep its own state on the owner of
 * each key. All methods are thread-safe and return immediately.
 *
 * <pre>{@code
 * Map<String, String> sessions = new ConcurrentHashMap<>();
 * KringleRing ring = node.ring();
 * Registration listening =
 *     ring.listen(change -> sessions.keySet().removeIf(user -> change.loses(ring.idOf(user))));
 * }</pre>
 *
 * <p>Keys and nodes have ids on one circle. A node's <em>arc</em> is the range of ids that are
 * closer to it than to any other node. {@link KringleService#call} sends a request to the owner of
 * a key, and {@link KringleServices#askId} to the owner of an id.
 *
 * <p><b>Ownership is not a lock.</b> In a stable ring, every id has exactly one owner. Between a
 * crash and its detection, an id has none. During a partition, each side divides the whole ring
 * among its own nodes, so an id has one owner per side; when the partition heals, all but one of
 * them lose it. A node that is paused for seconds is replaced without being told. Protect effects
 * that must not happen twice with a conditional write to the store.
 */
public interface KringleRing {

  /** Returns the id of a key, as 40 hexadecimal digits: the SHA-1 hash of its UTF-8 encoding. */
  String idOf(String key);

  /**
   * Returns the ids that this node owns now, which listeners may not have been told yet. Empty
   * before the node has joined its ring, and after it has stopped or left.
   */
  Optional<IdRange> arc();

  /** Returns whether the id of a key is in this node's {@link #arc}. */
  default boolean owns(String key) {
    String id = idOf(key);
    return arc().filter(range -> range.contains(id)).isPresent();
  }

  /**
   * Adds a listener for changes to this node's arc. The first call gains the whole arc, once the
   * node has joined. Applying all calls in order always yields {@link ArcChange#arc}.
   *
   * <p>When a node joins, its two neighbours lose the ids that it gains. When nodes stop, leave or
   * crash, each of their ids is gained by exactly one survivor, also if adjacent nodes fail
   * together. If more than 7 adjacent nodes fail, a survivor may briefly gain too much and lose it
   * again. The departing node's own listeners are not called.
   *
   * <p>Changes that wait for a slow listener are merged. Ids that another node owned in the
   * meantime are still reported as lost and then as gained.
   *
   * @param listener a {@linkplain Kringle handler}: it may block, and its calls are sequential
   * @return a registration that removes the listener when closed
   * @throws IllegalStateException if this node already has 256 arc listeners
   */
  Registration listen(Consumer<ArcChange> listener);
}
