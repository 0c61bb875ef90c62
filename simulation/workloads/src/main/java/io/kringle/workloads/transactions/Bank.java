package io.kringle.workloads.transactions;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Write;
import io.kringle.sim.Figure;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.store.protocol.KeyValues.Entry;
import io.kringle.store.protocol.OneShotTransaction;
import io.kringle.store.protocol.TransactionBody.Decision;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Transfers money between accounts, and checks that every consistent read finds all of it. An empty
 * account is deleted, and there is so little money that many are, so transactions often depend on
 * absent keys whose tombstones are collected.
 *
 * <p>Other transactions write one value to several seals without reading them. The seals must
 * always be equal.
 */
final class Bank {
  static final Figure TRANSFERS = Figure.total("transfers", "committed transfers");
  static final Figure AUDITS = Figure.total("audits", "consistent reads of all accounts");

  private static final int TOTAL = 6;
  private static final List<String> ACCOUNTS = keys("account/", 5);
  private static final List<String> SEALS = keys("seal/", 3);
  private static final String INCONSISTENT = "the bank is inconsistent: ";

  private final RunContext context;
  private final SeededRandom random;
  private int seals;

  Bank(RunContext context) {
    this.context = context;
    this.random = context.random();
  }

  private static List<String> keys(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
  }

  /** Puts all money into the first account. */
  void open(Call call) {
    call.store().put(withBalance(ACCOUNTS.get(0), TOTAL), call::end);
  }

  /** Starts a random transaction. */
  void act(Call call) {
    switch (random.between(0, 9)) {
      case 0, 1 -> audit(call, ACCOUNTS, Bank::wrongTotal);
      case 2 -> audit(call, SEALS, Bank::unequal);
      case 3 -> seal(call);
      default -> transfer(call);
    }
  }

  private static int balance(Entry account) {
    return account.value().map(value -> Integer.parseInt(value.toUtf8())).orElse(0);
  }

  private static Write withBalance(String account, int balance) {
    Optional<Bytes> value = Optional.of(Bytes.utf8(String.valueOf(balance)));
    return new Write(account, WriteCondition.NONE, value.filter(any -> balance != 0));
  }

  private void transfer(Call call) {
    int wanted = random.between(1, TOTAL / 2);
    call.transact(
        random.some(ACCOUNTS, 2),
        accounts -> {
          boolean isReversed = balance(accounts.get(0)) == 0;
          Entry from = accounts.get(isReversed ? 1 : 0);
          Entry to = accounts.get(isReversed ? 0 : 1);
          int amount = Math.min(wanted, balance(from));
          List<Write> writes =
              List.of(
                  withBalance(from.key(), balance(from) - amount),
                  withBalance(to.key(), balance(to) + amount));
          return new Decision<>(
              amount == 0 ? List.of() : random.some(writes, 2), Result.ok(amount));
        },
        result -> {
          context.count(TRANSFERS, result.fold(Integer::signum, failure -> 0));
          call.end(result);
        });
  }

  private void seal(Call call) {
    Optional<Bytes> value = Optional.of(Bytes.utf8(String.valueOf(++seals)));
    List<Write> writes =
        random.some(SEALS, SEALS.size()).stream()
            .map(key -> new Write(key, WriteCondition.NONE, value))
            .toList();
    call.store().transact(new OneShotTransaction(new TreeMap<>(), writes, List.of()), call::end);
  }

  /** The function fails if it sees an inconsistent state, which must never reach the caller. */
  private void audit(Call call, List<String> keys, Predicate<List<Entry>> isWrong) {
    call.transact(
        random.some(keys, keys.size()),
        read ->
            isWrong.test(read)
                ? Decision.failed(Failure.of(Failure.Kind.REFUSED, INCONSISTENT + describe(read)))
                : new Decision<>(List.of(), Result.ok(read)),
        result -> {
          String failure = result.fold(read -> "", Failure::message);
          if (failure.startsWith(INCONSISTENT)) {
            context.fail(failure);
          }
          context.count(AUDITS, result.isOk() && keys.equals(ACCOUNTS) ? 1 : 0);
          call.end(result);
        });
  }

  /** Returns the calls that check the final state, and that every key can still be written. */
  List<Consumer<Call>> finalCalls() {
    Function<List<Entry>, Decision<Boolean>> rewrite =
        read ->
            new Decision<>(
                read.stream().map(each -> withBalance(each.key(), balance(each))).toList(),
                Result.ok(true));
    return List.of(
        call -> audit(call, SEALS, Bank::unequal),
        this::seal,
        call -> call.transact(ACCOUNTS, rewrite, call::end),
        call -> audit(call, ACCOUNTS, Bank::wrongTotal));
  }

  private static boolean wrongTotal(List<Entry> accounts) {
    return accounts.stream().mapToInt(Bank::balance).sum() != TOTAL;
  }

  private static boolean unequal(List<Entry> seals) {
    return seals.stream().map(Entry::value).distinct().count() > 1;
  }

  private static String describe(List<Entry> entries) {
    return entries.stream()
        .map(each -> "%s is %d at version %d".formatted(each.key(), balance(each), each.version()))
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
