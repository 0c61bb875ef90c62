package io.kringle.workloads.transactions;

import io.kringle.workloads.transactions.DependencyGraph.Edge;
import io.kringle.workloads.transactions.ListTransaction.Append;
import io.kringle.workloads.transactions.ListTransaction.Outcome;
import io.kringle.workloads.transactions.ListTransaction.Read;
import io.kringle.workloads.transactions.ListTransaction.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Checks a list-append history for strict serializability. The elements are unique, so the longest
 * read of a list shows the order of its writes, and each read shows which write it has seen
 * (Kingsbury, Alvaro: Elle, VLDB 2020). A transaction with an unknown outcome counts as committed
 * if a read has seen one of its elements.
 */
final class ListChecker {
  private final List<ListTransaction> history;
  private final Map<Append, ListTransaction> writers = new HashMap<>();

  /** The longest read of each list. */
  private final Map<Integer, List<Integer>> orders = new TreeMap<>();

  private final DependencyGraph graph = new DependencyGraph();

  private ListChecker(List<ListTransaction> history) {
    this.history = history;
    for (ListTransaction transaction : history) {
      transaction.appends().forEach(append -> writers.put(append, transaction));
      for (Read read : transaction.reads()) {
        orders.merge(read.key(), read.elements(), (a, b) -> a.size() >= b.size() ? a : b);
      }
    }
  }

  /**
   * Describes why no correct store could produce a history, or returns empty.
   *
   * @param history in the order of the calls
   * @param hasFinalReads whether every list was read after all transactions had ended
   */
  static Optional<String> violation(List<ListTransaction> history, boolean hasFinalReads) {
    ListChecker checker = new ListChecker(history);
    return checker
        .inAny(checker::wrongRead)
        .or(() -> hasFinalReads ? checker.inAny(checker::missingAppend) : Optional.empty())
        .or(checker::cycle);
  }

  private Optional<String> inAny(Function<ListTransaction, Optional<String>> check) {
    return history.stream().map(check).flatMap(Optional::stream).findFirst();
  }

  private List<Integer> order(int key) {
    return orders.getOrDefault(key, List.of());
  }

  private ListTransaction writer(int key, int element) {
    return Objects.requireNonNull(writers.get(new Append(key, element)));
  }

  private boolean wasSeen(Append append) {
    return order(append.key()).contains(append.element());
  }

  private static List<Integer> appended(List<Step> steps, int key) {
    return steps.stream()
        .filter(step -> step instanceof Append && step.key() == key)
        .map(step -> ((Append) step).element())
        .toList();
  }

  private Optional<String> wrongRead(ListTransaction reader) {
    List<Step> steps = reader.outcome() == Outcome.COMMITTED ? reader.steps() : List.of();
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i) instanceof Read read) {
        List<Integer> own = appended(steps.subList(0, i), read.key());
        Optional<String> wrong = wrongElements(read).or(() -> wrongEnd(reader, read, own));
        if (wrong.isPresent()) {
          return Optional.of("%s, in %s".formatted(wrong.get(), reader));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<String> wrongElements(Read read) {
    List<Integer> order = order(read.key());
    if (!order.subList(0, read.elements().size()).equals(read.elements())) {
      return Optional.of("incompatible order: list %d was also %s".formatted(read.key(), order));
    }
    Set<Integer> seen = new HashSet<>();
    for (int element : read.elements()) {
      ListTransaction writer = writers.get(new Append(read.key(), element));
      if (writer == null || !seen.add(element)) {
        return Optional.of("element %d occurs more often than it was appended".formatted(element));
      }
      if (writer.outcome() == Outcome.FAILED) {
        return Optional.of("aborted read of " + writer);
      }
    }
    return Optional.empty();
  }

  /** A list must end with whole transactions, followed by the reader's own earlier appends. */
  private Optional<String> wrongEnd(ListTransaction reader, Read read, List<Integer> own) {
    List<Integer> elements = read.elements();
    int foreign = foreign(reader, read);
    if (!elements.subList(foreign, elements.size()).equals(own)) {
      return Optional.of("list %d does not end with the own appends %s".formatted(read.key(), own));
    }
    if (foreign == 0) {
      return Optional.empty();
    }
    ListTransaction writer = writer(read.key(), elements.get(foreign - 1));
    List<Integer> whole = appended(writer.steps(), read.key());
    return elements.subList(Math.max(0, foreign - whole.size()), foreign).equals(whole)
        ? Optional.empty()
        : Optional.of("intermediate read of " + writer);
  }

  /** Returns the number of elements before the reader's own. */
  private int foreign(ListTransaction reader, Read read) {
    List<Integer> own = appended(reader.steps(), read.key());
    return (int) read.elements().stream().takeWhile(element -> !own.contains(element)).count();
  }

  private boolean tookEffect(ListTransaction transaction) {
    return transaction.outcome() == Outcome.COMMITTED
        || transaction.appends().stream().anyMatch(this::wasSeen);
  }

  private Optional<String> missingAppend(ListTransaction writer) {
    String kind = writer.appends().stream().anyMatch(this::wasSeen) ? "half applied" : "lost";
    return writer.appends().stream()
        .filter(append -> !wasSeen(append) && tookEffect(writer))
        .findFirst()
        .map(append ->
            "%s is %s: list %d is finally %s"
                .formatted(writer, kind, append.key(), order(append.key())));
  }

  private Optional<String> cycle() {
    List<ListTransaction> effective = history.stream().filter(this::tookEffect).toList();
    Map<Integer, List<ListTransaction>> unseen = new HashMap<>();
    for (ListTransaction writer : effective) {
      for (Append append : writer.appends()) {
        List<Integer> order = order(append.key());
        int position = wasSeen(append) ? order.indexOf(append.element()) : order.size();
        if (position > 0) {
          graph.add(writer(append.key(), order.get(position - 1)), Edge.WW, writer);
        }
        if (position == order.size()) {
          unseen.computeIfAbsent(append.key(), key -> new ArrayList<>()).add(writer);
        }
      }
    }
    for (ListTransaction reader : effective) {
      for (Read read : reader.reads()) {
        addRead(reader, read, unseen.getOrDefault(read.key(), List.of()));
      }
    }
    addRealTime(effective);
    return graph.cycle();
  }

  /** {@code unseen} are the writers of the list whose elements are in no read. */
  private void addRead(ListTransaction reader, Read read, List<ListTransaction> unseen) {
    List<Integer> order = order(read.key());
    int foreign = foreign(reader, read);
    if (foreign > 0) {
      graph.add(writer(read.key(), order.get(foreign - 1)), Edge.WR, reader);
    }
    if (foreign < order.size()) {
      graph.add(reader, Edge.RW, writer(read.key(), order.get(foreign)));
    } else {
      unseen.forEach(writer -> graph.add(reader, Edge.RW, writer));
    }
  }

  /** Adds only the edges that no others imply. An unknown outcome may take effect at any time. */
  private void addRealTime(List<ListTransaction> effective) {
    Deque<ListTransaction> byResponse =
        effective.stream()
            .filter(transaction -> transaction.outcome() == Outcome.COMMITTED)
            .sorted(Comparator.comparingLong(ListTransaction::completed))
            .collect(Collectors.toCollection(ArrayDeque::new));
    List<ListTransaction> latest = new ArrayList<>();
    for (ListTransaction later : effective) {
      while (!byResponse.isEmpty() && byResponse.element().completed() < later.invoked()) {
        ListTransaction ended = byResponse.remove();
        latest.removeIf(earlier -> earlier.completed() < ended.invoked());
        latest.add(ended);
      }
      latest.forEach(earlier -> graph.add(earlier, Edge.REALTIME, later));
    }
  }
}
