package io.kringle.workloads.transactions;

import io.kringle.KeyResult;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleStore;
import io.kringle.ScanOptions;
import io.kringle.StoreEntry;
import io.kringle.StoreWrite;
import io.kringle.Update;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.workload.Padding;
import io.kringle.workloads.transactions.ListTransaction.Append;
import io.kringle.workloads.transactions.ListTransaction.Outcome;
import io.kringle.workloads.transactions.ListTransaction.Read;
import io.kringle.workloads.transactions.ListTransaction.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Simulates clients that read lists and append unique elements to them, with transactions and with
 * operations on single keys, and records the history. A list that has got enough appends makes room
 * for a new one.
 */
final class ListAppend {
  private static final int FIRST_NUMBER = 1_000_000;
  private static final int MAX_APPENDS = 32;
  private static final int MAX_STEPS = 4;

  private final SeededRandom random;
  private final String prefix;
  private final List<ListTransaction> history = new ArrayList<>();

  /** The lists in use, in ascending order. */
  private final List<Integer> active = new ArrayList<>();

  /** The number of attempted appends to each list, which is also its latest element. */
  private final List<Integer> appends = new ArrayList<>();

  /** The number of calls and responses so far. */
  private long events;

  ListAppend(SeededRandom random, String prefix, int lists) {
    this.prefix = prefix;
    this.random = random;
    IntStream.range(0, lists).forEach(any -> addList());
  }

  List<ListTransaction> history() {
    return List.copyOf(history);
  }

  /** Returns the number of lists so far. They are numbered from 0. */
  int lists() {
    return appends.size();
  }

  private void addList() {
    active.add(appends.size());
    appends.add(0);
  }

  /** Starts a random operation. */
  void act(ClientCall call) {
    switch (random.between(0, 15)) {
      case 0, 1, 2 -> get(call, random.pick(active));
      case 3 -> getAll(call, random.some(active, MAX_STEPS));
      case 4 -> scan(call, List.copyOf(active));
      case 5 -> update(call, append());
      case 6 -> putIfVersion(call, append());
      case 7, 8 -> commit(call, steps(0.5));
      case 9, 10 -> transact(call, steps(0));
      default -> transact(call, steps(0.5));
    }
  }

  private Append append() {
    Integer key = random.pick(active);
    int element = appends.get(key) + 1;
    appends.set(key, element);
    if (element == MAX_APPENDS) {
      active.removeIf(key::equals);
      addList();
    }
    return new Append(key, element);
  }

  private static Step read(int key) {
    return new Read(key, List.of());
  }

  private List<Step> steps(double appendShare) {
    List<Step> steps = new ArrayList<>();
    for (int left = random.between(2, MAX_STEPS); left > 0; left--) {
      steps.add(random.chance(appendShare) ? append() : read(random.pick(active)));
    }
    return steps;
  }

  /** Records a call, and returns its position in the history. */
  private int begin(List<Step> steps) {
    history.add(new ListTransaction(steps, Outcome.UNKNOWN, events++, ListTransaction.NEVER));
    return history.size() - 1;
  }

  private void end(int index, Outcome outcome, List<StoreEntry> read) {
    ListTransaction open = history.get(index);
    List<Step> steps =
        outcome == Outcome.COMMITTED ? new Execution(open.steps(), read).done : open.steps();
    history.set(index, new ListTransaction(steps, outcome, open.invoked(), events++));
  }

  /** Records each list of steps as a transaction of the call, whose result are the entries read. */
  private void record(
      ClientCall call, List<List<Step>> transactions, KringleFuture<List<StoreEntry>> result) {
    List<Integer> indexes = transactions.stream().map(this::begin).toList();
    call.follow(
        result,
        read -> indexes.forEach(index -> end(index, Outcome.COMMITTED, read)),
        failure -> indexes.forEach(index -> end(index, ClientCall.outcomeOf(failure), List.of())));
  }

  void get(ClientCall call, int key) {
    record(call, each(List.of(key)), call.store().get(name(key)).thenApply(List::of));
  }

  /**
   * Neither a batch nor a scan is a snapshot, so each of their keys counts as a read of its own.
   */
  private static List<List<Step>> each(List<Integer> keys) {
    return keys.stream().map(key -> List.of(read(key))).toList();
  }

  private void getAll(ClientCall call, List<Integer> keys) {
    record(call, each(keys), entries(call, keys.stream().map(this::name).toList()));
  }

  private static KringleFuture<List<StoreEntry>> entries(ClientCall call, List<String> names) {
    return call.store()
        .getAll(names)
        .thenApply(results -> results.stream().map(KeyResult::get).toList());
  }

  private void scan(ClientCall call, List<Integer> keys) {
    ScanOptions options =
        ScanOptions.prefix(prefix).withFrom(name(keys.get(0))).withLimit(ScanOptions.MAX_LIMIT);
    record(
        call,
        each(keys),
        call.store()
            .scan(options)
            .thenApply(page ->
                require(page.next().isEmpty(), "the scan needs a second page", page.entries())));
  }

  private static List<StoreEntry> require(boolean holds, String otherwise, List<StoreEntry> read) {
    if (!holds) {
      throw new KringleException(KringleException.Kind.REFUSED, otherwise);
    }
    return read;
  }

  private void update(ClientCall call, Append append) {
    record(
        call,
        List.of(List.of(append)),
        call.store()
            .updateText(name(append.key()), list -> Update.set(appended(list.orElse(""), append)))
            .thenApply(updated -> List.of()));
  }

  private static String appended(String list, Append append) {
    return Padding.add(Padding.remove(list) + append.element() + "\n");
  }

  private void putIfVersion(ClientCall call, Append append) {
    KringleStore store = call.store();
    record(
        call,
        List.of(List.of(append)),
        store
            .get(name(append.key()))
            .thenCompose(list ->
                store.putIfVersion(
                    list.key(), appended(list.text().orElse(""), append), list.version()))
            .thenApply(result -> require(result.written(), "the condition failed", List.of())));
  }

  /** Reads the lists that get appends, and then commits on the condition of their versions. */
  private void commit(ClientCall call, List<Step> steps) {
    List<Step> changes = steps.stream().filter(Append.class::isInstance).toList();
    record(
        call,
        List.of(steps),
        entries(call, names(changes))
            .thenCompose(read ->
                call.store()
                    .commit(
                        new TreeMap<>(),
                        List.copyOf(new Execution(changes, read).writes.values()),
                        names(steps)))
            .thenApply(
                result -> require(result.committed(), "a condition failed", result.reads())));
  }

  private void transact(ClientCall call, List<Step> steps) {
    record(
        call,
        List.of(steps),
        call.transact(
            names(steps),
            (transaction, read) -> {
              new Execution(steps, read)
                  .writes.forEach(
                      (key, write) -> transaction.put(key, write.value().orElseThrow()));
              return read;
            }));
  }

  private List<String> names(List<Step> steps) {
    return steps.stream().map(step -> name(step.key())).distinct().toList();
  }

  /** The keys are in the order of the numbers. */
  private String name(int key) {
    return prefix + (FIRST_NUMBER + key);
  }

  /** The results and writes of steps that start from some entries. Other lists are empty. */
  private final class Execution {
    final List<Step> done = new ArrayList<>();
    final Map<String, StoreWrite> writes = new LinkedHashMap<>();

    Execution(List<Step> steps, List<StoreEntry> read) {
      Map<String, StoreEntry> entries = new HashMap<>();
      read.forEach(entry -> entries.put(entry.key(), entry));
      for (Step step : steps) {
        String key = name(step.key());
        StoreEntry entry = entries.getOrDefault(key, new StoreEntry(key, 0, Optional.empty()));
        String text = Padding.remove(entry.text().orElse(""));
        if (step instanceof Append append) {
          byte[] value = Bytes.utf8(appended(text, append)).array();
          entries.put(key, new StoreEntry(key, entry.version(), Optional.of(value)));
          writes.put(key, StoreWrite.put(key, value).when(WriteCondition.version(entry.version())));
          done.add(append);
        } else {
          done.add(new Read(step.key(), text.lines().map(Integer::valueOf).toList()));
        }
      }
    }
  }
}
