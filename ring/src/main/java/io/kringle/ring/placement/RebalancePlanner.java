package io.kringle.ring.placement;

import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Plans which nodes move to which ids, so that no node leads or stores much more than the mean.
 *
 * <p>A <em>layout</em> has one slot per node, with nearly equal distances. Dynamic programming
 * finds the layout in which the most nodes already occupy a slot; the others move to the free
 * slots. If zones then cause uneven stored shares, each slot is also assigned a zone, so that the
 * zones alternate.
 *
 * @param replicas the number of replicas of each arc
 * @param perSide half the size of a leaf set
 */
public record RebalancePlanner(int replicas, int perSide) {

  /** The largest share of a balanced ring, relative to the mean. */
  public static final double LIMIT = 1.15;

  /** The minimum distance of two slots, relative to the mean. */
  private static final double MIN_SPACING = 0.8;

  /** Bounds the search: of this many nodes in a row, at least one stays, or all but one move. */
  private static final int WINDOW = 10;

  private static final double MARGIN = 0.005;

  /** A member of the ring. */
  public record Node(Id id, String zone) {}

  /** One step of a plan. */
  public record Move(Id from, Id to) {}

  /** The largest led and the largest stored share, relative to their means. */
  public record Peak(double led, double stored) {}

  private record Slot(double position, Optional<String> zone) {}

  /** Returns the moves after which the ring is balanced, in order. No node moves twice. */
  public List<Move> plan(List<Node> members) {
    List<Node> ring = after(members, List.of());
    double storedLimit = storedLimit(ring);
    List<Move> moves = moves(ring, List.of(), LIMIT, storedLimit);
    if (isBalanced(after(ring, moves), storedLimit)) {
      return moves;
    }
    double spacing = Math.min(LIMIT, storedLimit / idealStored(ring));
    return moves(ring, alternatingZones(ring), spacing, storedLimit);
  }

  /** Returns the rest of an earlier plan if it still balances the ring, or else a new plan. */
  public List<Move> plan(List<Node> members, List<Move> rest) {
    boolean fits =
        members.stream().map(Node::id).toList().containsAll(rest.stream().map(Move::from).toList());
    return fits && isBalanced(after(members, rest), storedLimit(members)) ? rest : plan(members);
  }

  /** Returns {@link #LIMIT}, or more if the sizes of the zones rule out even stored shares. */
  public double storedLimit(List<Node> members) {
    return Math.max(LIMIT, 1.05 * idealStored(members));
  }

  private double idealStored(List<Node> members) {
    List<String> zones = alternatingZones(members);
    return peak(IntStream.range(0, zones.size())
            .mapToObj(i -> new Node(EvenIds.at(1.0 * i / zones.size(), Id.ZERO), zones.get(i)))
            .toList())
        .stored();
  }

  /** Returns an order of the members' zones in which each zone recurs at regular intervals. */
  private static List<String> alternatingZones(List<Node> members) {
    Map<String, List<Node>> byZone = new TreeMap<>();
    members.forEach(
        node -> byZone.computeIfAbsent(node.zone(), any -> new ArrayList<>()).add(node));
    record ZoneOccurrence(double at, String zone) {}
    List<ZoneOccurrence> turns = new ArrayList<>();
    byZone.forEach((zone, nodes) ->
        IntStream.range(0, nodes.size())
            .forEach(i -> turns.add(new ZoneOccurrence((i + 0.5) / nodes.size(), zone))));
    return turns.stream()
        .sorted(Comparator.comparingDouble(ZoneOccurrence::at))
        .map(ZoneOccurrence::zone)
        .toList();
  }

  /** Returns the largest shares of some members. */
  public Peak peak(List<Node> members) {
    List<Node> ring = after(members, List.of());
    int size = ring.size();
    double[] led = EvenIds.ledShares(ring.stream().map(Node::id).toList());
    double[] stored = new double[size];
    List<Integer> indexes = IntStream.range(0, size).boxed().toList();
    for (int owner : indexes) {
      Zones.replicas(indexes, owner, replicas, perSide, i -> ring.get(i).zone())
          .forEach(replica -> stored[replica] += led[owner]);
    }
    return new Peak(
        size * Arrays.stream(led).max().orElseThrow(),
        size * Arrays.stream(stored).max().orElseThrow() / Math.min(replicas, size));
  }

  private boolean isBalanced(List<Node> ring, double storedLimit) {
    Peak peak = peak(ring);
    return peak.led() <= LIMIT && peak.stored() <= storedLimit;
  }

  /** Returns the members after some moves, in the order of their ids. */
  public static List<Node> after(List<Node> members, List<Move> moves) {
    Map<Id, Id> targets = new TreeMap<>();
    moves.forEach(move -> targets.put(move.from(), move.to()));
    return members.stream()
        .map(node -> new Node(targets.getOrDefault(node.id(), node.id()), node.zone()))
        .sorted(Comparator.comparing(Node::id))
        .toList();
  }

  /** Fills the emptiest free slot first, so that no share grows much on the way. */
  private List<Move> moves(List<Node> ring, List<String> zones, double spacing, double limit) {
    Layout layout =
        IntStream.range(0, Math.min(WINDOW, ring.size()))
            .mapToObj(first -> layout(ring, first, zones, spacing - MARGIN))
            .min(Comparator.comparingInt(each -> each.free().size()))
            .orElseThrow();
    List<Move> moves = new ArrayList<>();
    List<Node> now = ring;
    while (!layout.free().isEmpty() && !isBalanced(now, limit)) {
      List<Id> ids = now.stream().map(Node::id).toList();
      double[] led = EvenIds.ledShares(ids);
      Slot slot =
          layout.free().stream()
              .max(Comparator.comparing(each -> room(ids, each.position())))
              .orElseThrow();
      Node mover =
          layout.movers().stream()
              .filter(node -> slot.zone().map(node.zone()::equals).orElse(true))
              .min(
                  Comparator.comparingDouble(node -> led[Collections.binarySearch(ids, node.id())]))
              .orElseThrow();
      layout.free().remove(slot);
      layout.movers().remove(mover);
      moves.add(new Move(mover.id(), EvenIds.at(slot.position(), mover.id())));
      now = after(ring, moves);
    }
    return moves;
  }

  /** Returns the width of the gap around a position. */
  private static Id room(List<Id> ids, double position) {
    int found = Collections.binarySearch(ids, EvenIds.at(position, Id.ZERO));
    int next = found < 0 ? -found - 1 : found;
    return ids.get(next % ids.size()).minus(ids.get(Math.floorMod(next - 1, ids.size())));
  }

  private record Layout(List<Slot> free, List<Node> movers) {}

  /** A node that stays, counted from the first, with its slot and the nodes that stay before it. */
  private record Stay(int node, int slot, int count, Optional<Stay> previous) {}

  /** Finds the best layout in which node {@code first} stays; without zones, any slot fits. */
  private static Layout layout(List<Node> ring, int first, List<String> zones, double maxSpacing) {
    int size = ring.size();
    List<Node> nodes = new ArrayList<>(ring);
    Collections.rotate(nodes, -first);
    Id origin = nodes.get(0).id();
    List<String> slotZones = new ArrayList<>(zones);
    Collections.rotate(slotZones, -slotZones.indexOf(nodes.get(0).zone()));
    // Positions in mean distances. Node and slot number size are the first again.
    double[] at = new double[size + 1];
    Arrays.setAll(at, i -> i == size ? size : size * nodes.get(i).id().minus(origin).fraction());
    Stay start = new Stay(0, 0, 0, Optional.empty());
    List<Map<Integer, Stay>> best = new ArrayList<>(List.of(Collections.singletonMap(0, start)));
    for (int node = 1; node <= size; node++) {
      Map<Integer, Stay> bySlot = new TreeMap<>();
      String zone = nodes.get(node % size).zone();
      for (int before = 0; before < node; before = Math.max(before + 1, node - WINDOW)) {
        double distance = at[node] - at[before];
        for (Stay previous : best.get(before).values()) {
          int slot = previous.slot() + Math.max(1, (int) Math.ceil(distance / maxSpacing));
          for (; slot <= Math.min(size, previous.slot() + distance / MIN_SPACING); slot++) {
            if (zones.isEmpty() || slotZones.get(slot % size).equals(zone)) {
              Stay stay = new Stay(node, slot, previous.count() + 1, Optional.of(previous));
              bySlot.merge(slot, stay, (one, other) -> one.count() >= other.count() ? one : other);
            }
          }
        }
      }
      best.add(bySlot);
    }
    Layout layout = new Layout(new ArrayList<>(), new ArrayList<>());
    Stay last = Objects.requireNonNull(best.get(size).get(size));
    for (; last.previous().isPresent(); last = last.previous().get()) {
      Stay previous = last.previous().get();
      layout.movers().addAll(nodes.subList(previous.node() + 1, last.node()));
      double spacing = (at[last.node()] - at[previous.node()]) / (last.slot() - previous.slot());
      for (int slot = previous.slot() + 1; slot < last.slot(); slot++) {
        double position = (at[previous.node()] + (slot - previous.slot()) * spacing) / size;
        layout
            .free()
            .add(new Slot(origin.fraction() + position, slotZones.stream().skip(slot).findFirst()));
      }
    }
    return layout;
  }
}
