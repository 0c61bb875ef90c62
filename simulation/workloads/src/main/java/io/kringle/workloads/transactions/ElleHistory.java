package io.kringle.workloads.transactions;

import io.kringle.sim.workload.HistoryText;
import io.kringle.workloads.transactions.ListTransaction.Append;
import io.kringle.workloads.transactions.ListTransaction.Outcome;
import io.kringle.workloads.transactions.ListTransaction.Read;
import io.kringle.workloads.transactions.ListTransaction.Step;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes a history in the EDN format of Elle's list-append checker. The keys and processes of up to
 * {@value #SEEDS} consecutive seeds are distinct, so that their histories together are one.
 */
final class ElleHistory implements HistoryText {
  private static final int SEEDS = 1_000;
  private static final int NUMBERS_PER_SEED = 1_000_000;

  private final List<ListTransaction> history;
  private final long firstNumber;

  private record Event(long position, ListTransaction transaction) {}

  ElleHistory(long seed, List<ListTransaction> history) {
    this.history = history;
    this.firstNumber = seed % SEEDS * NUMBERS_PER_SEED;
  }

  /** For Elle, a process has one call at a time, and none after an unknown outcome. */
  @Override
  public List<String> lines(long firstLine) {
    List<Event> events = new ArrayList<>();
    for (ListTransaction transaction : history) {
      events.add(new Event(transaction.invoked(), transaction));
      events.add(new Event(transaction.completed(), transaction));
    }
    events.sort(Comparator.comparingLong(Event::position));
    BitSet busy = new BitSet();
    Map<Long, Integer> processes = new HashMap<>();
    List<String> lines = new ArrayList<>();
    for (Event event : events) {
      ListTransaction transaction = event.transaction();
      boolean isCall = event.position() == transaction.invoked();
      int process = processes.computeIfAbsent(transaction.invoked(), any -> busy.nextClearBit(0));
      busy.set(process, isCall || transaction.outcome() == Outcome.UNKNOWN);
      boolean hasResults = !isCall && transaction.outcome() == Outcome.COMMITTED;
      lines.add(
          "{:index %1$s :time %1$s :type :%2$s :process %3$s :f :txn :value %4$s}"
              .formatted(
                  firstLine + lines.size(),
                  isCall ? "invoke" : type(transaction.outcome()),
                  firstNumber + process,
                  vector(transaction.steps().stream().map(step -> edn(step, hasResults)))));
    }
    return lines;
  }

  private static String type(Outcome outcome) {
    return switch (outcome) {
      case COMMITTED -> "ok";
      case FAILED -> "fail";
      case UNKNOWN -> "info";
    };
  }

  private String edn(Step step, boolean hasResult) {
    long key = firstNumber + step.key();
    if (step instanceof Append append) {
      return "[:append %s %s]".formatted(key, append.element());
    }
    List<Integer> elements = hasResult ? ((Read) step).elements() : List.of();
    return "[:r %s %s]".formatted(key, elements.isEmpty() ? "nil" : vector(elements.stream()));
  }

  private static String vector(Stream<?> items) {
    return items.map(String::valueOf).collect(Collectors.joining(" ", "[", "]"));
  }
}
