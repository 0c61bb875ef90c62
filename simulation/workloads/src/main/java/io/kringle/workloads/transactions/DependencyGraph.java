package io.kringle.workloads.transactions;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The dependencies between transactions. If it has a cycle, they are not serializable. */
final class DependencyGraph {
  /** The transactions by {@link ListTransaction#invoked}, in the order of their addition. */
  private final Map<Long, Node> nodes = new LinkedHashMap<>();

  /** Why one transaction precedes another. */
  enum Edge {
    /** The other has appended the next element. */
    WW,
    /** The other has read its element. */
    WR,
    /** The other has appended an element that it did not see. */
    RW,
    /** It was committed before the other was invoked. */
    REALTIME
  }

  private static final class Node {
    final ListTransaction transaction;
    final Map<Node, Edge> successors = new LinkedHashMap<>();
    int predecessors;

    Node(ListTransaction transaction) {
      this.transaction = transaction;
    }
  }

  /** Orders two transactions, unless they are the same. */
  void add(ListTransaction earlier, Edge edge, ListTransaction later) {
    if (earlier.invoked() != later.invoked()
        && node(earlier).successors.putIfAbsent(node(later), edge) == null) {
      node(later).predecessors++;
    }
  }

  private Node node(ListTransaction transaction) {
    return nodes.computeIfAbsent(transaction.invoked(), any -> new Node(transaction));
  }

  /** Describes a short cycle, if there is any. Call it once. */
  Optional<String> cycle() {
    Deque<Node> free = new ArrayDeque<>();
    nodes.values().stream().filter(node -> node.predecessors == 0).forEach(free::add);
    while (!free.isEmpty()) {
      for (Node next : free.remove().successors.keySet()) {
        if (--next.predecessors == 0) {
          free.add(next);
        }
      }
    }
    return nodes.values().stream()
        .filter(node -> node.predecessors > 0)
        .map(DependencyGraph::shortestCycle)
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<String> shortestCycle(Node start) {
    Map<Node, Node> reachedFrom = new HashMap<>();
    Deque<Node> queue = new ArrayDeque<>(List.of(start));
    while (!queue.isEmpty() && !reachedFrom.containsKey(start)) {
      Node node = queue.remove();
      for (Node next : node.successors.keySet()) {
        if (reachedFrom.putIfAbsent(next, node) == null) {
          queue.add(next);
        }
      }
    }
    if (!reachedFrom.containsKey(start)) {
      return Optional.empty();
    }
    StringBuilder text = new StringBuilder("T" + start.transaction.invoked());
    Node later = start;
    do {
      Node earlier = Objects.requireNonNull(reachedFrom.get(later));
      String edge = String.valueOf(earlier.successors.get(later)).toLowerCase(Locale.ROOT);
      text.insert(0, "%s -%s-> ".formatted(earlier.transaction, edge));
      later = earlier;
    } while (!later.equals(start));
    return Optional.of("dependency cycle: " + text);
  }
}
