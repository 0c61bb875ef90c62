package io.kringle.entities.runtime;

import io.kringle.DurableEntity;
import io.kringle.EntityEffect;
import io.kringle.EntityType;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** A durable entity for tests. */
final class Accounts {
  static final EntityType<Order, Long> TYPE = EntityType.of("account", Order.class, Long.class);

  /** Deposits fail while this is set, as with a faulty release. */
  volatile boolean isBroken;

  record Account(long balance, List<Long> deposits) {
    Account plus(long amount) {
      return new Account(
          balance + amount, Stream.concat(deposits.stream(), Stream.of(amount)).toList());
    }
  }

  sealed interface Order {}

  record Deposit(long amount) implements Order {}

  record Withdraw(long amount) implements Order {}

  record Transfer(String to, long amount, boolean thenThrows) implements Order {}

  record Schedule(long millis, long amount) implements Order {}

  record Cancel() implements Order {}

  record Read() implements Order {}

  record Close() implements Order {}

  record Grow(int entries) implements Order {}

  DurableEntity<Account, Order, Long> definition() {
    return DurableEntity.of(TYPE, Account.class, new Account(0, List.of()), this::handle);
  }

  private EntityEffect<Account, Order, Long> handle(
      Account account, Order order, EntityEffect<Account, Order, Long> effect) {
    if (order instanceof Deposit deposit) {
      if (isBroken) {
        throw new IllegalStateException("deposits are broken");
      }
      Account next = account.plus(deposit.amount());
      return effect.persist(next).reply(next.balance());
    }
    if (order instanceof Withdraw withdraw) {
      return withdraw.amount() > account.balance()
          ? effect.reply(-1L)
          : effect.persist(account.plus(-withdraw.amount())).reply(withdraw.amount());
    }
    if (order instanceof Transfer transfer) {
      EntityEffect<Account, Order, Long> result =
          effect
              .persist(new Account(account.balance() - transfer.amount(), account.deposits()))
              .send(TYPE, transfer.to(), new Deposit(transfer.amount()));
      if (transfer.thenThrows()) {
        throw new AssertionError("changed my mind");
      }
      return result;
    }
    if (order instanceof Schedule schedule) {
      Duration delay = Duration.ofMillis(schedule.millis());
      return effect.startTimer("interest", delay, new Deposit(schedule.amount()));
    }
    if (order instanceof Grow grow) {
      return effect.persist(new Account(0, Collections.nCopies(grow.entries(), 1_000_000L)));
    }
    if (order instanceof Cancel) {
      return effect.cancelTimer("interest");
    }
    return order instanceof Close ? effect.delete() : effect.reply(account.balance());
  }
}
