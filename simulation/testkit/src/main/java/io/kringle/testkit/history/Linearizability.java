package io.kringle.testkit.history;

import io.kringle.testkit.history.Operation.GetStale;
import io.kringle.testkit.history.Operation.Incremented;
import io.kringle.testkit.history.Operation.Outcome;
import io.kringle.testkit.history.Operation.Read;
import io.kringle.testkit.history.Operation.Written;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks whether recorded operations are linearizable: each takes effect at one instant between its
 * request and its response, so that a single register could have given all responses.
 *
 * <p>The search is that of Wing and Gong (1993), with the memoization of Lowe ("Testing for
 * linearizability", 2017). It orders operations one by one, never revisits a set of operations with
 * the same register, and places operations without effect as early as possible. It tries operations
 * with a known outcome first, because many others never happened. Versions ascend, so it skips an
 * operation that would overtake the version of another. Linearizability is local (Herlihy and Wing
 * 1990), so each key is checked separately.
 */
public final class Linearizability {
  private final int maxSteps;
  private final Counting counting;

  /** The rules by which a register assigns versions. */
  public enum Counting {
    /** A write gets any higher version. */
    ASCENDING,

    /**
     * A write increments the version by one. A deleted register may be forgotten; it then reads as
     * never written, and the next write gets any higher version.
     */
    STEP_BY_STEP
  }

  /** Creates a checker for ascending versions that gives up after {@code maxSteps} per key. */
  public Linearizability(int maxSteps) {
    this(maxSteps, Counting.ASCENDING);
  }

  /** Creates a checker that gives up after {@code maxSteps} per key. */
  public Linearizability(int maxSteps, Counting counting) {
    this.maxSteps = maxSteps;
    this.counting = counting;
  }

  /** The verdict on a history. */
  public sealed interface Verdict {}

  /** The history is linearizable. */
  public record Holds() implements Verdict {}

  /**
   * The history of a key is not linearizable.
   *
   * @param key the key
   * @param operations its operations in the order of their requests
   * @param reached the longest valid order that was found
   */
  public record Broken(String key, List<Operation> operations, List<Operation> reached)
      implements Verdict {}

  /** The search for a key exceeded the step limit. */
  public record Undecided(String key) implements Verdict {}

  /**
   * Checks a history, and reports the first key that fails. Ignores stale reads; see {@link
   * ObservedValues}.
   */
  public Verdict check(List<Operation> history) {
    Map<String, List<Operation>> byKey = new LinkedHashMap<>();
    for (Operation operation : history) {
      if (!(operation.call() instanceof GetStale)) {
        byKey.computeIfAbsent(operation.key(), key -> new ArrayList<>()).add(operation);
      }
    }
    for (Map.Entry<String, List<Operation>> one : byKey.entrySet()) {
      Verdict verdict = new Search(one.getKey(), one.getValue()).run();
      if (!(verdict instanceof Holds)) {
        return verdict;
      }
    }
    return new Holds();
  }

  /** A visited search state. */
  private record Tried(BitSet done, Register register) {}

  /** A placed operation, with the register before it. A forced step has no alternatives to try. */
  private record Step(int operation, Register before, boolean isForced) {}

  /**
   * The search for one key.
   *
   * <p>Invariants: {@code order} holds the operations in {@code done}, and {@code register} is
   * their result. {@code open} counts the remaining operations with a known outcome. {@code dated}
   * holds the operations that report a version, oldest first, and {@code datedDone} marks those
   * that are done.
   */
  private final class Search {
    private final String key;
    private final List<Operation> operations;
    private final List<Integer> dated;
    private final int[] places;
    private final BitSet done = new BitSet();
    private final BitSet datedDone = new BitSet();
    private final Deque<Step> order = new ArrayDeque<>();
    private final Set<Tried> tried = new HashSet<>();
    private List<Operation> reached = List.of();
    private Register register = Register.ofNothing(counting);
    private int open;

    Search(String key, List<Operation> all) {
      this.key = key;
      operations =
          all.stream()
              .filter(operation -> !(operation.outcome() instanceof Operation.Failed))
              .sorted(Comparator.comparingLong(Operation::invoked))
              .toList();
      open = (int) operations.stream().filter(Search::isKnown).count();
      dated =
          IntStream.range(0, operations.size())
              .boxed()
              .filter(each -> latestBefore(each) < Long.MAX_VALUE)
              .sorted(Comparator.comparingLong(this::latestBefore))
              .toList();
      places = new int[operations.size()];
      Arrays.fill(places, dated.size());
      for (int i = 0; i < dated.size(); i++) {
        places[dated.get(i)] = i;
      }
    }

    private static boolean isKnown(Operation operation) {
      return !(operation.outcome() instanceof Operation.Unknown);
    }

    /** Returns the highest version that the register may have before an operation. */
    private long latestBefore(int operation) {
      Outcome outcome = operations.get(operation).outcome();
      if (outcome instanceof Written written) {
        return written.version() - 1;
      }
      if (outcome instanceof Incremented incremented && incremented.version() > 0) {
        return incremented.version() - 1;
      }
      return outcome instanceof Read read && read.version() > 0 ? read.version() : Long.MAX_VALUE;
    }

    /** Returns whether the register's version is still possible for all remaining operations. */
    private boolean leavesNothingBehind(Register after, int next) {
      int oldest = datedDone.nextClearBit(0);
      if (oldest == places[next]) {
        oldest = datedDone.nextClearBit(oldest + 1);
      }
      return oldest >= dated.size() || after.leastVersion() <= latestBefore(dated.get(oldest));
    }

    Verdict run() {
      int from = 0;
      for (int steps = 0; open > 0; steps++) {
        if (steps == maxSteps) {
          return new Undecided(key);
        }
        Optional<Integer> idle = from == 0 ? idle() : Optional.empty();
        Optional<Integer> next = idle.isPresent() ? idle : next(from);
        if (next.isPresent()) {
          put(next.get(), idle.isPresent());
          from = 0;
        } else if (order.isEmpty()) {
          return new Broken(key, operations, reached);
        } else {
          from = takeBack();
        }
      }
      return new Holds();
    }

    /** Returns the next untried candidate. Operations with a known outcome come first. */
    private Optional<Integer> next(int from) {
      return first(from, this::isPossible);
    }

    /**
     * Returns a candidate without effect. It is valid here if it is valid anywhere, so no
     * alternative needs to be tried.
     */
    private Optional<Integer> idle() {
      return first(0, this::isIdle);
    }

    private Optional<Integer> first(int from, IntPredicate wanted) {
      long firstReturn = firstReturn();
      int count = operations.size();
      Optional<Integer> known =
          first(from, firstReturn, each -> isKnown(operations.get(each)) && wanted.test(each));
      return known.isPresent()
          ? known
          : first(
              Math.max(0, from - count),
              firstReturn,
              each -> !isKnown(operations.get(each)) && wanted.test(each));
    }

    private Optional<Integer> first(int from, long latest, IntPredicate wanted) {
      for (int i = done.nextClearBit(from);
          i < operations.size() && operations.get(i).invoked() <= latest;
          i = done.nextClearBit(i + 1)) {
        if (wanted.test(i)) {
          return Optional.of(i);
        }
      }
      return Optional.empty();
    }

    /** Returns the next position in the order of candidates. */
    private int after(int operation) {
      return 1 + operation + (isKnown(operations.get(operation)) ? 0 : operations.size());
    }

    /**
     * Returns the earliest remaining response. Operations that were requested after it cannot be
     * next.
     */
    private long firstReturn() {
      long first = Long.MAX_VALUE;
      for (int i = done.nextClearBit(0);
          i < operations.size() && operations.get(i).invoked() <= first;
          i = done.nextClearBit(i + 1)) {
        if (isKnown(operations.get(i))) {
          first = Math.min(first, operations.get(i).returned());
        }
      }
      return first;
    }

    private boolean isIdle(int next) {
      Operation operation = operations.get(next);
      return isKnown(operation)
          && register
              .after(operation.call(), operation.outcome())
              .filter(register::equals)
              .isPresent();
    }

    private boolean isPossible(int next) {
      Operation operation = operations.get(next);
      Optional<Register> after = register.after(operation.call(), operation.outcome());
      if (after.isEmpty()) {
        return false;
      }
      reach(next);
      if (!leavesNothingBehind(after.get(), next)) {
        return false;
      }
      BitSet with = (BitSet) done.clone();
      with.set(next);
      return tried.add(new Tried(with, after.get()));
    }

    private void put(int next, boolean isForced) {
      Operation operation = operations.get(next);
      reach(next);
      order.addLast(new Step(next, register, isForced));
      register = register.after(operation.call(), operation.outcome()).orElseThrow();
      done.set(next);
      datedDone.set(places[next]);
      open -= isKnown(operation) ? 1 : 0;
    }

    /** Records the order that ends with this operation, if it is the longest so far. */
    private void reach(int next) {
      if (order.size() >= reached.size()) {
        reached =
            Stream.concat(order.stream().map(Step::operation), Stream.of(next))
                .map(operations::get)
                .toList();
      }
    }

    /** Undoes the last step, and returns the position of the next alternative. */
    private int takeBack() {
      Step last = order.removeLast();
      register = last.before;
      done.clear(last.operation);
      datedDone.clear(places[last.operation]);
      open += isKnown(operations.get(last.operation)) ? 1 : 0;
      return last.isForced ? 2 * operations.size() : after(last.operation);
    }
  }
}
