package io.kringle;

/**
 * A change to the set of nodes that serve a ring, as passed to {@link KringleMembers#listen}.
 *
 * @param kind what happened
 * @param member the member after the change
 */
public record MemberChange(Kind kind, RingMember member) {

  /** The kind of change. */
  public enum Kind {
    /** The member is serving, and is new to the listener or has returned. */
    JOINED,

    /** The member is still serving, with another state, address, name, version or other tags. */
    UPDATED,

    /**
     * The member no longer serves. Its state is {@code STOPPED} or {@code LEFT} if it said so to
     * this node, as it does to its neighbours, and otherwise {@code UNREACHABLE}.
     */
    DEPARTED
  }
}
