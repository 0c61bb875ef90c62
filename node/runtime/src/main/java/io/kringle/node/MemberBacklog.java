package io.kringle.node;

import io.kringle.MemberChange;
import io.kringle.MemberChange.Kind;
import io.kringle.RingMember;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Queues the joins and departures of nodes for a slow listener, keeping only the latest state of
 * each node.
 *
 * <p>Invariant: a pending member is serving or is in {@code reported}, which bounds the backlog.
 */
final class MemberBacklog implements ChangeListeners.Backlog<RingMember, MemberChange> {

  /** The ids of the members that the listener believes to be serving. */
  private final Set<String> reported = new HashSet<>();

  private final Map<String, RingMember> pending = new LinkedHashMap<>();

  @Override
  public void add(RingMember member) {
    if (member.state().isServing() || reported.contains(member.id())) {
      pending.put(member.id(), member);
    } else {
      pending.remove(member.id());
    }
  }

  @Override
  public Optional<MemberChange> poll() {
    Iterator<RingMember> oldest = pending.values().iterator();
    if (!oldest.hasNext()) {
      return Optional.empty();
    }
    RingMember member = oldest.next();
    oldest.remove();
    if (!member.state().isServing()) {
      reported.remove(member.id());
      return Optional.of(new MemberChange(Kind.DEPARTED, member));
    }
    return Optional.of(
        new MemberChange(reported.add(member.id()) ? Kind.JOINED : Kind.UPDATED, member));
  }
}
