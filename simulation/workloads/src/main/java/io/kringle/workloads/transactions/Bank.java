package io.kringle.workloads.transactions;

import io.kringle.KringleFuture;
import io.kringle.StoreEntry;
import io.kringle.StoreWrite;
import io.kringle.Transaction;
import io.kringle.common.Bytes;
import io.kringle.sim.Figure;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.fleet.Acknowledged;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Transfers money between accounts in a simulation, and checks that every consistent read finds all
 * of it, even after a restore from a backup taken during transfers. An empty account is deleted,
 * and there is so little money that many are, so transactions often depend on absent keys whose
 * tombstones are collected. Some transfers also write a receipt, which must exist at the end if it
 * was acknowledged.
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
  private static final Duration RECEIPT_INTERVAL = Duration.ofSeconds(2);

  final Acknowledged receipts;
  private final RingContext context;
  private final SeededRandom random;
  private int seals;
  private long nextReceiptNanos;

  Bank(RingContext context) {
    this.context = context;
    random = context.random();
    receipts = new Acknowledged(context, "transfers have no receipt");
  }

  private static List<String> keys(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
  }

  /** Puts all money into the first account. */
  void open(ClientCall call) {
    call.follow(
        call.store().put(ACCOUNTS.get(0), String.valueOf(TOTAL)), written -> {}, failure -> {});
  }

  /** Starts a random transaction. */
  void act(ClientCall call) {
    switch (random.between(0, 9)) {
      case 0, 1 -> audit(call, ACCOUNTS, Bank::wrongTotal);
      case 2 -> audit(call, SEALS, Bank::unequal);
      case 3 -> seal(call);
      default -> transfer(call);
    }
  }

  private static int balance(StoreEntry account) {
    return account.text().map(Integer::parseInt).orElse(0);
  }

  private static void setBalance(Transaction transaction, String account, int balance) {
    if (balance == 0) {
      transaction.delete(account);
    } else {
      transaction.put(account, String.valueOf(balance));
    }
  }

  private void transfer(ClientCall call) {
    int wanted = random.between(1, TOTAL / 2);
    Optional<String> receipt = nextReceipt();
    KringleFuture<Integer> moved =
        call.transact(
            random.some(ACCOUNTS, 2),
            (transaction, accounts) -> {
              boolean isReversed = balance(accounts.get(0)) == 0;
              StoreEntry from = accounts.get(isReversed ? 1 : 0);
              int amount = Math.min(wanted, balance(from));
              for (StoreEntry account : amount == 0 ? List.<StoreEntry>of() : accounts) {
                setBalance(
                    transaction,
                    account.key(),
                    balance(account) + (account.key().equals(from.key()) ? -amount : amount));
              }
              receipt.ifPresent(key -> transaction.put(key, String.valueOf(amount)));
              return amount;
            });
    call.follow(
        moved,
        amount -> {
          context.count(TRANSFERS, Integer.signum(amount));
          receipt.ifPresent(receipts::add);
        },
        failure -> {});
  }

  private Optional<String> nextReceipt() {
    if (context.now() < nextReceiptNanos) {
      return Optional.empty();
    }
    nextReceiptNanos = context.now() + RECEIPT_INTERVAL.toNanos();
    return Optional.of("receipt/" + context.now());
  }

  private void seal(ClientCall call) {
    byte[] value = Bytes.utf8(String.valueOf(++seals)).array();
    List<StoreWrite> writes =
        random.some(SEALS, SEALS.size()).stream().map(key -> StoreWrite.put(key, value)).toList();
    call.follow(call.store().commit(new TreeMap<>(), writes), result -> {}, failure -> {});
  }

  /** The function fails if it sees an inconsistent state, which must never reach the caller. */
  private void audit(ClientCall call, List<String> keys, Predicate<List<StoreEntry>> isWrong) {
    KringleFuture<Boolean> audited =
        call.transact(
            random.some(keys, keys.size()),
            (transaction, read) -> {
              if (isWrong.test(read)) {
                throw new IllegalStateException(INCONSISTENT + describe(read));
              }
              return true;
            });
    call.follow(
        audited,
        any -> context.count(AUDITS, keys.equals(ACCOUNTS) ? 1 : 0),
        failure -> {
          if (String.valueOf(failure.getMessage()).contains(INCONSISTENT)) {
            context.fail(String.valueOf(failure.getMessage()));
          }
        });
  }

  /** Returns the calls that check the final state, and that every key can still be written. */
  List<Consumer<ClientCall>> finalCalls() {
    return List.of(
        call -> audit(call, SEALS, Bank::unequal),
        this::seal,
        this::rewrite,
        call -> audit(call, ACCOUNTS, Bank::wrongTotal));
  }

  private void rewrite(ClientCall call) {
    KringleFuture<Boolean> rewritten =
        call.transact(
            ACCOUNTS,
            (transaction, accounts) -> {
              accounts.forEach(each -> setBalance(transaction, each.key(), balance(each)));
              return true;
            });
    call.follow(rewritten, any -> {}, failure -> {});
  }

  /** Reads the receipts that are not found yet, and describes them. */
  Optional<String> unauditedReceipts(Application node) {
    for (String key : receipts.unconfirmed()) {
      context.onSuccess(
          node.kringle().store().get(key),
          receipt -> {
            if (receipt.isPresent()) {
              receipts.confirm(key);
            } else {
              context.fail("the acknowledged transfer with '%s' is lost".formatted(key));
            }
          });
    }
    return receipts.pending();
  }

  private static boolean wrongTotal(List<StoreEntry> accounts) {
    return accounts.stream().mapToInt(Bank::balance).sum() != TOTAL;
  }

  private static boolean unequal(List<StoreEntry> seals) {
    return seals.stream().map(StoreEntry::text).distinct().count() > 1;
  }

  private static String describe(List<StoreEntry> entries) {
    return entries.stream()
        .map(each -> "%s is %d at version %d".formatted(each.key(), balance(each), each.version()))
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
