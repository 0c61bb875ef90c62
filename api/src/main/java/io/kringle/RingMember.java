package io.kringle;

import java.util.List;

/**
 * A node of the ring, with its name, tags, version and state.
 *
 * <p>Each node declares its own name, tags, version and zone. They are checked for form but are not
 * authenticated, so do not base access decisions on them. For a member that did not respond, they
 * are the last values that this node has seen, or else the default name, no tags, the default zone
 * and the version {@code unknown}.
 *
 * @param id the position of the node on the ring, as 40 hexadecimal digits; unique
 * @param endpoint the address at which other nodes reach the node, as {@code host:port}
 * @param name the setting {@code kringle.name}, by default the first 8 digits of the id; not
 *     necessarily unique
 * @param tags the setting {@code kringle.tags}, sorted and without duplicates
 * @param version the release of Kringle that the node runs
 * @param state what the node is doing
 * @param zone the setting {@code kringle.zone}, by default the host of the endpoint
 */
public record RingMember(
    String id,
    String endpoint,
    String name,
    List<String> tags,
    String version,
    State state,
    String zone) {
  /** The version of a member that has never responded to this node. */
  public static final String UNKNOWN_VERSION = "unknown";

  /** Sorts and copies the tags. */
  public RingMember {
    tags = tags.stream().sorted().distinct().toList();
  }

  /** Creates a member in the default zone, which is the host of its endpoint. */
  public RingMember(
      String id, String endpoint, String name, List<String> tags, String version, State state) {
    this(id, endpoint, name, tags, version, state, endpoint.replaceAll("^\\[|]?:\\d+$", ""));
  }

  /** Returns a copy with another state. */
  public RingMember withState(State newState) {
    return new RingMember(id, endpoint, name, tags, version, newState, zone);
  }

  /** The stages in the life of a member. */
  public enum State {
    /** The node has started, and does not own any keys yet. */
    JOINING,

    /** The node is in the ring and serves its keys. */
    UP,

    /**
     * The node still serves its keys, and hands over its data to {@linkplain Kringle#leave leave}.
     */
    LEAVING,

    /** The node was {@linkplain Kringle#stop stopped} gracefully, and may return. */
    STOPPED,

    /** The node does not respond, and the reason is unknown. It may return. */
    UNREACHABLE,

    /** The node has left the ring permanently. */
    LEFT;

    /** Returns whether a node in this state serves keys: it is {@link #UP} or {@link #LEAVING}. */
    public boolean isServing() {
      return this == UP || this == LEAVING;
    }
  }
}
