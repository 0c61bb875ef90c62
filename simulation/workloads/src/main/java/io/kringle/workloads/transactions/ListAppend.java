package io.kringle.workloads.transactions;

import io.kringle.ScanOptions;
import io.kringle.StorePage;
import io.kringle.Update;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.sim.SeededRandom;
import io.kringle.store.protocol.KeyValues.Entry;
import io.kringle.store.protocol.OneShotTransaction;
import io.kringle.store.protocol.TransactionBody;
import io.kringle.store.protocol.TransactionBody.Decision;
import io.kringle.store.protocol.UpdateOptions;
import io.kringle.workloads.transactions.ListTransaction.Append;
import io.kringle.workloads.transactions.ListTransaction.Outcome;
import io.kringle.workloads.transactions.ListTransaction.Read;
import io.kringle.workloads.transactions.ListTransaction.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Reads lists and appends unique elements to them, with transactions and with operations on single
 * keys, and records the history. A list that has got enough appends makes room for a new one.
 */
final class ListAppend {
  private static final String PREFIX = "list/";
  private static final int MAX_APPENDS = 32;
  private static final int MAX_STEPS = 4;
  private static final UpdateOptions UPDATE = UpdateOptions.DEFAULT.withAttempts(5);

  private final SeededRandom random;
  private final List<ListTransaction> history = new ArrayList<>();

  /** The lists in use, in ascending order. */
  private final List<Integer> active = new ArrayList<>();

  /** The number of attempted appends to each list, which is also its latest element. */
  private final List<Integer> appends = new ArrayList<>();

  /** The number of calls and responses so far. */
  private long events;

  ListAppend(SeededRandom random, int lists) {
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
  void act(Call call) {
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
      active.remove(key);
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

  /** Records a call, and returns what records its response from the entries that it has read. */
  private Consumer<Result<List<Entry>>> begin(List<Step> steps) {
    int index = history.size();
    long invoked = events++;
    history.add(new ListTransaction(steps, Outcome.UNKNOWN, invoked, ListTransaction.NEVER));
    return result -> {
      List<Step> done = result.fold(read -> new Execution(steps, read).done, failure -> steps);
      history.set(index, new ListTransaction(done, Call.outcomeOf(result), invoked, events++));
    };
  }

  private Consumer<Result<List<Entry>>> begin(Call call, List<Step> steps) {
    return begin(steps).andThen(call::end);
  }

  void get(Call call, int key) {
    Consumer<Result<List<Entry>>> done = begin(call, List.of(read(key)));
    call.store().get(name(key), result -> done.accept(result.map(List::of)));
  }

  /**
   * Neither a batch nor a scan is a snapshot, so each of their keys counts as a read of its own.
   */
  private Consumer<Result<List<Entry>>> beginEach(Call call, List<Integer> keys) {
    Consumer<Result<List<Entry>>> all = call::end;
    for (int key : keys) {
      all = all.andThen(begin(List.of(read(key))));
    }
    return all;
  }

  private void getAll(Call call, List<Integer> keys) {
    Consumer<Result<List<Entry>>> done = beginEach(call, keys);
    List<String> names = keys.stream().map(ListAppend::name).toList();
    call.store().getAll(names, result -> done.accept(result.then(Result::all)));
  }

  private void scan(Call call, List<Integer> keys) {
    Consumer<Result<List<Entry>>> done = beginEach(call, keys);
    ScanOptions options =
        ScanOptions.prefix(PREFIX).withFrom(name(keys.get(0))).withLimit(ScanOptions.MAX_LIMIT);
    call.store()
        .scan(options, false, List.of(), page -> done.accept(page.then(ListAppend::listed)));
  }

  private static Result<List<Entry>> listed(StorePage page) {
    return page.next().isPresent()
        ? Result.failed(Failure.Kind.TOO_LARGE, "the scan needs a second page")
        : Result.ok(
            page.entries().stream()
                .map(each -> new Entry(each.key(), each.version(), each.value().map(Bytes::of)))
                .toList());
  }

  private void update(Call call, Append append) {
    Consumer<Result<List<Entry>>> done = begin(call, List.of(append));
    call.store()
        .update(
            name(append.key()),
            entry -> Update.set(appendTo(entry, append).value().orElseThrow()),
            UPDATE,
            result -> done.accept(result.map(updated -> List.of())));
  }

  private static Write appendTo(Entry entry, Append append) {
    return new Execution(List.of(append), List.of(entry)).writes().get(0);
  }

  private void putIfVersion(Call call, Append append) {
    Consumer<Result<List<Entry>>> done = begin(call, List.of(append));
    Consumer<Result<WriteOutcome>> written =
        result ->
            done.accept(result.then(it -> ifHeld(it instanceof WriteOutcome.Written, List.of())));
    Consumer<Entry> put = entry -> call.store().put(appendTo(entry, append), written);
    call.store().get(name(append.key()), read -> read.proceed(done, put));
  }

  private static Result<List<Entry>> ifHeld(boolean hasHeld, List<Entry> read) {
    return hasHeld ? Result.ok(read) : Result.failed(Failure.Kind.REFUSED, "a condition failed");
  }

  /** Reads the lists that get appends, and then commits on the condition of their versions. */
  private void commit(Call call, List<Step> steps) {
    Consumer<Result<List<Entry>>> done = begin(call, steps);
    List<Step> changes = steps.stream().filter(Append.class::isInstance).toList();
    Consumer<List<Entry>> commit =
        read -> {
          List<Write> writes = new Execution(changes, read).writes();
          OneShotTransaction body = new OneShotTransaction(new TreeMap<>(), writes, names(steps));
          Function<TransactionBody.Committed<Map<String, Entry>>, Result<List<Entry>>> outcome =
              it -> ifHeld(body.result(it).committed(), List.copyOf(it.result().values()));
          call.store().transact(body, result -> done.accept(result.then(outcome)));
        };
    call.store().getAll(names(changes), read -> read.then(Result::all).proceed(done, commit));
  }

  private void transact(Call call, List<Step> steps) {
    call.transact(
        names(steps),
        read -> new Decision<>(new Execution(steps, read).writes(), Result.ok(read)),
        begin(call, steps));
  }

  private static List<String> names(List<Step> steps) {
    return steps.stream().map(step -> name(step.key())).distinct().toList();
  }

  /** The keys are in the order of the numbers. */
  private static String name(int key) {
    return String.format(Locale.ROOT, "%s%06d", PREFIX, key);
  }

  /** The results and writes of steps that start from some entries. Other lists are empty. */
  private static final class Execution {
    final List<Step> done = new ArrayList<>();
    private final Map<String, Entry> entries = new HashMap<>();
    private final Map<String, Write> writes = new LinkedHashMap<>();

    Execution(List<Step> steps, List<Entry> read) {
      read.forEach(entry -> entries.put(entry.key(), entry));
      for (Step step : steps) {
        String key = name(step.key());
        Entry entry = entries.getOrDefault(key, new Entry(key, 0, Optional.empty()));
        String text = entry.value().map(Bytes::toUtf8).orElse("");
        if (step instanceof Append append) {
          Optional<Bytes> value = Optional.of(Bytes.utf8(text + append.element() + "\n"));
          entries.put(key, new Entry(key, entry.version(), value));
          writes.put(key, new Write(key, WriteCondition.version(entry.version()), value));
          done.add(append);
        } else {
          done.add(new Read(step.key(), text.lines().map(Integer::valueOf).toList()));
        }
      }
    }

    List<Write> writes() {
      return List.copyOf(writes.values());
    }
  }
}
