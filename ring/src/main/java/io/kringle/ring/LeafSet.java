package io.kringle.ring;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Pastry's leaf set: the nearest known peers on each side of a node. Immutable.
 *
 * <p>Invariants: each side is sorted nearest first, has at most l/2 peers, and excludes the node
 * itself. In a ring of up to l/2 other nodes, both sides hold all of them, in opposite order. A
 * {@link LeafLimit} may exclude some peers. A client is never a leaf. In its own leaf set it owns
 * no id: {@link #closest} returns it only if it has no leaves.
 */
public final class LeafSet {
  private static final Comparator<Peer> BY_ID = Comparator.comparing(Peer::id);
  private static final int SECTOR_NODES = 16;

  private final Peer self;
  private final int perSide;
  private final LeafLimit limit;
  private final List<Peer> clockwise;
  private final List<Peer> counterClockwise;
  private final List<Peer> peers;

  /** The peers and the node itself, unless it is a client with leaves; sorted by id. */
  private final List<Peer> circle;

  private final Arc arc;

  /** With {@code last}, the ends of the range that the leaves cover, clockwise. */
  private final Id first;

  private final Id last;

  private LeafSet(
      Peer self, int perSide, LeafLimit limit, List<Peer> clockwise, List<Peer> counterClockwise) {
    this.self = self;
    this.perSide = perSide;
    this.limit = limit;
    this.clockwise = List.copyOf(clockwise);
    this.counterClockwise = List.copyOf(counterClockwise);
    this.peers = Stream.concat(clockwise.stream(), counterClockwise.stream()).distinct().toList();
    Stream<Peer> own = self.isClient() && !peers.isEmpty() ? Stream.empty() : Stream.of(self);
    this.circle = Stream.concat(own, peers.stream()).sorted(BY_ID).toList();
    this.arc = Arc.owned(predecessor().id(), self.id(), successor().id());
    this.first = end(this.counterClockwise, peer -> self.id().minus(peer.id()));
    this.last = end(this.clockwise, peer -> peer.id().minus(self.id()));
  }

  /**
   * Returns an empty leaf set.
   *
   * @param size Pastry's l: even, at least 2
   */
  public static LeafSet alone(Peer self, int size) {
    return alone(self, size, SubnetCounter.UNLIMITED);
  }

  /** Returns an empty leaf set that takes at most {@code maxPerSubnet} (≥ 2) leaves per subnet. */
  public static LeafSet alone(Peer self, int size, int maxPerSubnet) {
    if (size < 2 || size % 2 != 0) {
      throw new IllegalArgumentException(
          "the leaf set (a node's nearest ring neighbours) must have an even size of at least 2,"
              + " was "
              + size);
    }
    return new LeafSet(self, size / 2, new LeafLimit(maxPerSubnet), List.of(), List.of());
  }

  /** Returns an empty leaf set for {@code node}, with the size and limit of this one. */
  public LeafSet aloneFor(Peer node) {
    return new LeafSet(node, perSide, limit, List.of(), List.of());
  }

  public Peer self() {
    return self;
  }

  /** The maximum number of leaves on each side. */
  public int perSide() {
    return perSide;
  }

  public List<Peer> clockwise() {
    return clockwise;
  }

  public List<Peer> counterClockwise() {
    return counterClockwise;
  }

  /** Every peer of both sides once, the clockwise side first; without the node itself. */
  public List<Peer> peers() {
    return peers;
  }

  /** The next node clockwise; the node itself if it is alone. */
  public Peer successor() {
    return clockwise.isEmpty() ? self : clockwise.get(0);
  }

  /** The next node counter-clockwise; the node itself if it is alone. */
  public Peer predecessor() {
    return counterClockwise.isEmpty() ? self : counterClockwise.get(0);
  }

  /** The peer with this id, if it is one of the leaves or the node itself. */
  public Optional<Peer> find(Id id) {
    return Optional.ofNullable(findOrNull(id));
  }

  /** Like {@link #find}, without an allocation. */
  public @Nullable Peer findOrNull(Id id) {
    if (self.id().equals(id)) {
      return self;
    }
    int at = countBefore(id);
    return at < circle.size() && circle.get(at).id().equals(id) ? circle.get(at) : null;
  }

  public boolean contains(Id id) {
    return findOrNull(id) != null;
  }

  /** Whether a peer would become a leaf if it were offered. */
  public boolean wants(Peer peer) {
    return !peer.isClient()
        && !contains(peer.id())
        && isNear(peer.id())
        && (!isLimited() || with(peer).contains(peer.id()));
  }

  private boolean isNear(Id id) {
    return clockwise.size() < perSide
        || counterClockwise.size() < perSide
        || id.minus(self.id()).compareTo(last(clockwise).id().minus(self.id())) < 0
        || self.id().minus(id).compareTo(self.id().minus(last(counterClockwise).id())) < 0;
  }

  /** Whether leaves are limited per subnet, as in public rings. */
  public boolean isLimited() {
    return limit.max() != SubnetCounter.UNLIMITED;
  }

  /** Whether a subnet is at its limit, so that non-leaves may lie between the leaves. */
  public boolean mayHaveGaps() {
    return limit.isReached(this);
  }

  /**
   * Returns the newcomer's subnet, if this node and its leaves already fill that subnet's limit.
   */
  public Optional<Subnet> fullSubnetOf(Peer newcomer) {
    return limit.fullSubnetOf(this, newcomer);
  }

  private static Peer last(List<Peer> peers) {
    return peers.getLast();
  }

  /** Adds a peer if it is near enough, replacing any peer with the same id. */
  public LeafSet with(Peer peer) {
    return peer.id().equals(self.id()) ? this : with(List.of(peer));
  }

  /** Adds each peer that is near enough, like {@link #with(Peer)}. */
  public LeafSet with(Collection<Peer> more) {
    Map<Id, Peer> all = new LinkedHashMap<>();
    peers.forEach(peer -> all.put(peer.id(), peer));
    more.stream().filter(peer -> !peer.isClient()).forEach(peer -> all.put(peer.id(), peer));
    all.remove(self.id());
    return of(all.values());
  }

  private LeafSet of(Collection<Peer> all) {
    LeafSet nearest =
        new LeafSet(
            self,
            perSide,
            limit,
            nearest(all, Comparator.comparing(leaf -> leaf.id().minus(self.id()))),
            nearest(all, Comparator.comparing(leaf -> self.id().minus(leaf.id()))));
    List<Peer> surplus = limit.surplus(nearest);
    return surplus.isEmpty()
        ? nearest
        : of(all.stream().filter(peer -> !surplus.contains(peer)).toList());
  }

  private List<Peer> nearest(Collection<Peer> all, Comparator<Peer> byDistance) {
    return all.stream().sorted(byDistance).limit(perSide).toList();
  }

  /** Removes a peer. In a small ring, a leaf of the other side may replace it. */
  public LeafSet without(Id id) {
    if (self.id().equals(id) || !contains(id)) {
      return this;
    }
    return of(peers.stream().filter(peer -> !peer.id().equals(id)).toList());
  }

  /** Whether the leaf set is not full: it holds the whole ring, or has just lost a leaf. */
  public boolean isWholeRing() {
    return peers.size() < 2 * perSide;
  }

  /** Returns the farthest leaf of a side within half a circle, or this node if there is none. */
  private Id end(List<Peer> side, Function<Peer, Id> distance) {
    for (int i = side.size() - 1; i >= 0; i--) {
      if (distance.apply(side.get(i)).high() >= 0) {
        return side.get(i).id();
      }
    }
    return self.id();
  }

  /**
   * Whether {@code id} lies within the range of the leaves, so that one more hop reaches its owner.
   * A leaf set that is not full covers everything, unless its leaves are close together: then it
   * has probably just lost a leaf.
   */
  public boolean covers(Id id) {
    if (peers.isEmpty() && self.isClient()) {
      return false;
    }
    return id.isBetween(first, last.next()) || (isWholeRing() && !isDense());
  }

  /**
   * Whether the nodes around {@code id} are probably leaves. Unlike {@link #covers}, this holds for
   * all ids in a small ring whose nodes happen to be close together.
   */
  public boolean isInSight(Id id) {
    return isWholeRing() || covers(id);
  }

  /** Whether the local density implies more than twice as many nodes as a full leaf set has. */
  private boolean isDense() {
    return peers.size() > 2 * 2 * perSide * span();
  }

  /** Returns the fraction of the circle between the first and the last leaf; 0 without leaves. */
  public double span() {
    return last.minus(first).fraction();
  }

  /**
   * Divides the circle into equal sectors, starting at id 0, so that work on the whole ring can
   * begin in several places at once. Judging by the density of the leaves, each sector has at least
   * {@value #SECTOR_NODES} nodes, so a small ring is one sector.
   */
  public List<Arc> sectors(int maxCount) {
    double nodes = peers.size() <= perSide ? 0 : peers.size() / span();
    int count = (int) Math.max(1, Math.min(maxCount, nodes / SECTOR_NODES));
    long size = Long.divideUnsigned(-1, count);
    return IntStream.range(0, count)
        .mapToObj(
            i -> new Arc(Id.fromWords(i * size, 0, 0), Id.fromWords((i + 1) % count * size, 0, 0)))
        .toList();
  }

  /**
   * Returns a digest of the peers that this node and its predecessor must both know. If the two
   * agree, it equals the predecessor's {@link #sharedWithSuccessor}.
   */
  public long sharedWithPredecessor() {
    return digestWithoutEnd(clockwise, counterClockwise);
  }

  /** A digest of the peers that both this node and its successor have to know. */
  public long sharedWithSuccessor() {
    return digestWithoutEnd(counterClockwise, clockwise);
  }

  /** Returns a digest of this node and all its leaves. */
  public long digestOfAll() {
    long digest = 0;
    for (Peer peer : circle) {
      digest += digest(peer);
    }
    return digest;
  }

  /** Omits a full side's farthest leaf, which the neighbour lacks, unless both sides have it. */
  private long digestWithoutEnd(List<Peer> side, List<Peer> otherSide) {
    long digest = digestOfAll();
    boolean isBeyond = side.size() == perSide && !otherSide.contains(last(side));
    return isBeyond ? digest - digest(last(side)) : digest;
  }

  /** Hashes like SplitMix64, using only values that are equal in every process. */
  private static long digest(Peer peer) {
    Endpoint endpoint = peer.endpoint();
    long mixed = 31L * endpoint.host().hashCode() + endpoint.port();
    for (long word :
        new long[] {peer.id().high(), peer.id().middle(), peer.id().low(), peer.incarnation()}) {
      mixed = (mixed ^ word) * 0xBF58476D1CE4E5B9L;
      mixed = (mixed ^ mixed >>> 29) * 0x94D049BB133111EBL;
      mixed ^= mixed >>> 32;
    }
    return mixed;
  }

  /** Returns the leaves on either side of a leaf, excluding the node itself. */
  public List<Peer> neighboursOf(Id leaf) {
    int at = countBefore(leaf);
    Peer before = circle.get(Math.floorMod(at - 1, circle.size()));
    Peer after = circle.get((at + 1) % circle.size());
    return Stream.of(before, after)
        .filter(peer -> !peer.equals(self) && !peer.id().equals(leaf))
        .distinct()
        .toList();
  }

  /** The closest to {@code key} among the leaves and the node itself. */
  public Peer closest(Id key) {
    int next = countBefore(key);
    Peer before = circle.get((next == 0 ? circle.size() : next) - 1);
    Peer after = circle.get(next == circle.size() ? 0 : next);
    return key.isCloserTo(before.id(), after.id()) ? before : after;
  }

  /** Counts the ids below {@code key}, by binary search. */
  private int countBefore(Id key) {
    int low = 0;
    int high = circle.size();
    while (low < high) {
      int middle = (low + high) / 2;
      if (circle.get(middle).id().compareTo(key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Returns the {@code count} closest to {@code key} among the leaves and this node, closest first.
   */
  public List<Peer> closest(Id key, int count) {
    List<Peer> all = new ArrayList<>(circle);
    all.sort((a, b) -> a.id().equals(b.id()) ? 0 : key.isCloserTo(a.id(), b.id()) ? -1 : 1);
    return List.copyOf(all.subList(0, Math.min(count, all.size())));
  }

  /** Returns the usable leaf closest to {@code key}, if it is closer than the node itself. */
  public Optional<Peer> closerLeaf(Id key, Predicate<Peer> usable) {
    return peers.stream()
        .filter(usable)
        .filter(leaf -> key.isCloserTo(leaf.id(), self.id()))
        .reduce((one, other) -> key.isCloserTo(other.id(), one.id()) ? other : one);
  }

  public Arc arc() {
    return arc;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof LeafSet set
        && self.equals(set.self)
        && perSide == set.perSide
        && clockwise.equals(set.clockwise)
        && counterClockwise.equals(set.counterClockwise);
  }

  @Override
  public int hashCode() {
    return 31 * clockwise.hashCode() + counterClockwise.hashCode();
  }

  @Override
  public String toString() {
    return counterClockwise + " < " + self + " > " + clockwise;
  }
}
