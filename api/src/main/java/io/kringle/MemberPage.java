package io.kringle;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One page of a ring's nodes ({@link MemberList}), with a summary of the whole list. Consecutive
 * pages have each member, arc and gap once. Immutable.
 */
public final class MemberPage {
  /** The maximum number of members in a page. */
  public static final int MAX_LIMIT = 1_000;

  /** Arcs and health are derived on demand, so that the caller's thread does that work. */
  private final MemberList ring;

  private final String after;
  private final List<RingMember> members;
  private final Optional<String> next;

  MemberPage(MemberList ring, Optional<String> cursor, int limit) {
    validate(cursor, limit);
    this.ring = ring;
    after = cursor.orElse("");
    List<RingMember> rest =
        ring.members().stream()
            .filter(member -> member.id().compareTo(after) > 0)
            .sorted(Comparator.comparing(RingMember::id))
            .toList();
    members = rest.stream().limit(limit).toList();
    next = rest.size() > limit ? Optional.of(rest.get(limit - 1).id()) : Optional.empty();
  }

  /**
   * Checks the arguments of a request for a page.
   *
   * @throws IllegalArgumentException if the cursor is malformed or the limit is out of range
   */
  public static void validate(Optional<String> after, int limit) {
    if (after.filter(cursor -> !cursor.matches("[0-9a-f]{40}")).isPresent()) {
      throw new IllegalArgumentException(
          "the cursor is malformed: pass the next cursor of a page of members");
    }
    if (limit < 1 || limit > MAX_LIMIT) {
      throw new IllegalArgumentException(
          "the limit must be between 1 and " + MAX_LIMIT + ", was " + limit);
    }
  }

  /** Returns the members in the range, by ascending id. */
  public List<RingMember> members() {
    return members;
  }

  /** Returns the reports of the members in the range that responded, by ascending id. */
  public List<NodeInfo> reports() {
    return ring.reports().stream()
        .filter(node -> contains(node.id()))
        .sorted(Comparator.comparing(NodeInfo::id))
        .toList();
  }

  /** Returns the {@linkplain MemberList#arcs arcs} that start in the range. */
  public List<NodeInfo.Replica> arcs() {
    return ring.arcs().stream().filter(arc -> contains(arc.from())).toList();
  }

  /** Returns the {@linkplain MemberList#gaps gaps} that start in the range. */
  public List<IdRange> gaps() {
    return ring.gaps().stream().filter(gap -> contains(gap.from())).toList();
  }

  /** Returns the cursor of the following page; empty on the last page. */
  public Optional<String> next() {
    return next;
  }

  /** Returns the number of members in all pages. */
  public int total() {
    return ring.members().size();
  }

  /** Returns whether members may be {@linkplain MemberList#partial missing} from the pages. */
  public boolean partial() {
    return ring.partial();
  }

  /** Returns the verdict on the whole ring. Only that of a first page is always current. */
  public RingHealth health() {
    return ring.health();
  }

  private boolean contains(String id) {
    return id.compareTo(after) > 0 && id.compareTo(next.orElse(id)) <= 0;
  }
}
