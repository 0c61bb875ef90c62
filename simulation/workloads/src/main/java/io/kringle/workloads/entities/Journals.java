package io.kringle.workloads.entities;

import io.kringle.DurableEntity;
import io.kringle.EntityEffect;
import io.kringle.EntityType;
import io.kringle.sim.fleet.DerivedHeaders;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A durable entity for simulations that lists all that has happened to it: the id of each command,
 * and the negated id when the message or the timer of that command arrives.
 */
record Journals(RingContext context) {
  static final EntityType<Command, Tail> TYPE = EntityType.of("journal", Command.class, Tail.class);
  static final Journal EMPTY = new Journal(0, List.of());

  /** The state. Balances start at zero, and may be overdrawn. */
  record Journal(long balance, List<Long> entries) {
    Journal plus(long entry, long amount) {
      return new Journal(
          balance + amount, Stream.concat(entries.stream(), Stream.of(entry)).toList());
    }

    Tail tail() {
      return new Tail(entries.size(), entries.isEmpty() ? 0 : entries.getLast());
    }
  }

  /** The reply: the end of the journal after the command. */
  record Tail(int size, long last) {}

  sealed interface Command {}

  record Read() implements Command {}

  record Append(long id, long amount) implements Command {}

  /** Has an effect but no reply, so an {@code ask} is refused. */
  record Mute(long id) implements Command {}

  record Transfer(long id, String to, long amount) implements Command {}

  record Schedule(long id, long millis, Fire fire) implements Command {}

  record Fire(long id, long earliestNanos) implements Command {}

  /** Names the call that has caused a command, whose headers its messages and timers inherit. */
  static String origin(Command command) {
    long id = 0;
    if (command instanceof Append append) {
      id = Math.abs(append.id());
    } else if (command instanceof Transfer transfer) {
      id = transfer.id();
    } else if (command instanceof Schedule timer) {
      id = timer.id();
    } else if (command instanceof Fire fire) {
      id = fire.id();
    }
    return "command " + id;
  }

  DurableEntity<Journal, Command, Tail> definition() {
    return DurableEntity.of(TYPE, Journal.class, EMPTY, this::handle);
  }

  private EntityEffect<Journal, Command, Tail> handle(
      Journal journal, Command command, EntityEffect<Journal, Command, Tail> effect) {
    DerivedHeaders.check(context, origin(command), effect.headers());
    if (command instanceof Append append) {
      return store(effect, journal.plus(append.id(), append.amount()));
    }
    if (command instanceof Mute mute) {
      return effect.persist(journal.plus(mute.id(), 0));
    }
    if (command instanceof Transfer transfer) {
      return store(effect, journal.plus(transfer.id(), -transfer.amount()))
          .send(TYPE, transfer.to(), new Append(-transfer.id(), transfer.amount()));
    }
    if (command instanceof Schedule timer) {
      return store(effect, journal.plus(timer.id(), 0))
          .startTimer("timer " + timer.id(), Duration.ofMillis(timer.millis()), timer.fire());
    }
    if (command instanceof Fire fire) {
      long early = Duration.ofNanos(fire.earliestNanos() - context.now()).toMillis();
      if (early > 0) {
        context.fail(
            "the timer of command %d to '%s' fired %d ms early"
                .formatted(fire.id(), effect.key(), early));
      }
      return store(effect, journal.plus(-fire.id(), 0));
    }
    return effect.reply(journal.tail());
  }

  private static EntityEffect<Journal, Command, Tail> store(
      EntityEffect<Journal, Command, Tail> effect, Journal next) {
    return effect.persist(next).reply(next.tail());
  }
}
