package io.kringle.workloads.store;

import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.StoreWrite;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Acknowledged;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Transfers money between accounts in a lifecycle simulation. Every consistent read of all accounts
 * must find the same total, even in a ring that was restored from a backup taken during transfers.
 * Each transfer also writes a receipt, which must exist at the end if it was acknowledged.
 */
public final class BankActivity implements Driver {
  private static final Figure FIGURE = Figure.total("transfers", "acknowledged transfers");
  private static final List<String> ACCOUNTS =
      IntStream.range(0, 8).mapToObj(i -> "account/" + i).toList();
  private static final int MAX_AMOUNT = 1_000;

  private static final Duration INTERVAL = Duration.ofMillis(300);

  public static final Provider PROVIDER = new Provider(FIGURE, BankActivity::new);

  private final RingContext context;
  private final Acknowledged receipts;
  private final boolean isOpen;
  private int transfers;
  private boolean isAudited;

  private BankActivity(RingContext context) {
    this.context = context;
    receipts = new Acknowledged(context, "transfers have no receipt");
    isOpen = context.mayNeedCuts();
  }

  @Override
  public void act(Application node) {
    KringleStore store = node.kringle().store();
    int choice = context.random().between(0, 9);
    if (isOpen && choice < 4) {
      read(store, context.random().some(ACCOUNTS, 2), pair -> transfer(store, pair));
    } else if (isOpen && choice == 4) {
      read(store, ACCOUNTS, this::checkTotal);
    }
  }

  private void read(KringleStore store, List<String> keys, Consumer<List<StoreEntry>> next) {
    context.onSuccess(
        store.commit(Collections.emptyMap(), List.of(), keys),
        result -> next.accept(result.reads()));
  }

  private void transfer(KringleStore store, List<StoreEntry> pair) {
    int amount = context.random().between(1, MAX_AMOUNT);
    String receipt = "receipt/" + ++transfers;
    Map<String, WriteCondition> unchanged = new TreeMap<>();
    pair.forEach(
        account -> unchanged.put(account.key(), WriteCondition.version(account.version())));
    List<StoreWrite> writes =
        List.of(
            put(pair.get(0).key(), balance(pair.get(0)) - amount),
            put(pair.get(1).key(), balance(pair.get(1)) + amount),
            put(receipt, amount));
    context.onSuccess(
        store.commit(unchanged, writes),
        result -> {
          if (result.committed()) {
            receipts.add(receipt);
            context.count(FIGURE);
          }
        });
  }

  private static StoreWrite put(String key, long number) {
    return StoreWrite.put(key, Bytes.utf8(Long.toString(number)).array());
  }

  /** Accounts start at zero, and may be overdrawn. */
  private static long balance(StoreEntry account) {
    return account.text().map(Long::parseLong).orElse(0L);
  }

  private void checkTotal(List<StoreEntry> accounts) {
    List<Long> balances = accounts.stream().map(BankActivity::balance).toList();
    long total = balances.stream().mapToLong(Long::longValue).sum();
    if (total != 0) {
      context.fail("the balances %s add up to %d instead of 0".formatted(balances, total));
    }
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    receipts.keepUntil(backupNanos);
  }

  @Override
  public Duration interval() {
    return INTERVAL;
  }

  @Override
  public void audit() {
    context.complete(this::unaudited);
  }

  private Optional<String> unaudited(Application node) {
    KringleStore store = node.kringle().store();
    receipts.unconfirmed().forEach(key -> context.onSuccess(store.get(key), this::found));
    if (isAudited) {
      return receipts.pending();
    }
    read(
        store,
        ACCOUNTS,
        accounts -> {
          checkTotal(accounts);
          isAudited = true;
        });
    return Optional.of("the accounts cannot be read");
  }

  private void found(StoreEntry receipt) {
    if (receipt.isPresent()) {
      receipts.confirm(receipt.key());
    } else {
      context.fail("the acknowledged transfer with '%s' is lost".formatted(receipt.key()));
    }
  }
}
