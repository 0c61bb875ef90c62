package io.kringle.workloads.entities;

import io.kringle.EntityRef;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleMap;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.DerivedHeaders;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.testkit.history.Operation;
import io.kringle.workloads.entities.JournalChecker.Sent;
import io.kringle.workloads.entities.Journals.Command;
import io.kringle.workloads.entities.Journals.Journal;
import io.kringle.workloads.entities.Journals.Tail;
import io.kringle.workloads.store.StoreChecker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Sends bursts of commands to durable entities ({@link Journals}) in a simulation. Accounts
 * transfer money and start timers. Registers are only appended to and read, and must be
 * linearizable, with their size as the version.
 */
public final class EntitiesDriver implements Driver {
  private static final Figure FIGURE = Figure.total("commands", "acknowledged entity commands");
  private static final int ACCOUNTS = 5;
  private static final int REGISTERS = 2;
  private static final int MAX_BURST = 3;
  private static final int MAX_AMOUNT = 1_000;
  private static final int MAX_DELAY_MILLIS = 20_000;

  /** The share of a delay that passes even on the fastest clock. */
  private static final double DRIFT = 0.975;

  /** The same under random faults, whose clocks drift more. */
  private static final double FAULTY_DRIFT = 0.95;

  private static final Duration INTERVAL = Duration.ofMillis(200);

  /** A flood takes as long as several other runs, so only one seed in this many has one. */
  private static final int SEEDS_PER_FLOOD = 100;

  /** The further figures of a run that has only entities. */
  public static final List<Figure> FIGURES = List.of(KeyFlood.AT_QUOTA);

  public static final Provider PROVIDER = new Provider(FIGURE, EntitiesDriver::new);

  private final RingContext context;
  private final JournalChecker checker = new JournalChecker();
  private final List<Operation> history = new ArrayList<>();
  private final Set<String> keys = new TreeSet<>();
  private final Map<String, Journal> audited = new TreeMap<>();
  private final RepeatedCommands repeats;
  private final Optional<KeyFlood> flood;
  private int bursts;

  /** Part of the names of the registers, because a restore takes them back in time. */
  private int restores;

  private EntitiesDriver(RingContext context) {
    this.context = context;
    repeats = new RepeatedCommands(context);
    flood =
        Optional.of(new KeyFlood(context))
            .filter(_ ->
                !context.isLight()
                    && context.config().seed() % SEEDS_PER_FLOOD == SEEDS_PER_FLOOD - 1);
  }

  /** About every second burst activates its entity. */
  @Override
  public Map<String, Object> settings() {
    return Collections.singletonMap("entities.idle-timeout", "5s");
  }

  @Override
  public void install(Application node) {
    if (context.hosts(node)) {
      var _ = node.kringle().entities().register(new Journals(context).definition());
    }
  }

  @Override
  public void act(Application node) {
    bursts++;
    repeats.act(node);
    flood.ifPresent(keys -> keys.act(node));
    boolean isAccount = context.random().chance(0.4);
    String key =
        isAccount
            ? account()
            : "register/%d/%d".formatted(restores, context.random().between(1, REGISTERS));
    keys.add(key);
    for (int i = context.random().between(1, MAX_BURST); i > 0; i--) {
      int choice = context.random().between(0, 9);
      if (isAccount && choice < 7) {
        transfer(node, key);
      } else if (isAccount) {
        schedule(node, key);
      } else if (choice < 5) {
        read(node, key);
      } else {
        append(node, key, choice < 9);
      }
    }
  }

  private String account() {
    String key = "account/" + context.random().between(1, ACCOUNTS);
    keys.add(key);
    return key;
  }

  private void transfer(Application node, String key) {
    Sent sent = checker.add(key, bursts);
    sent.hasSequel = true;
    sent.isTransfer = true;
    int amount = context.random().between(1, MAX_AMOUNT);
    track(node, sent, ask(node, key, new Journals.Transfer(sent.id, account(), amount)));
  }

  private void schedule(Application node, String key) {
    Sent sent = checker.add(key, bursts);
    sent.hasSequel = true;
    int millis = context.random().between(0, MAX_DELAY_MILLIS);
    long earliest =
        context.now()
            + Duration.ofMillis((long) ((context.hasOperator() ? DRIFT : FAULTY_DRIFT) * millis))
                .toNanos();
    Journals.Fire fire = new Journals.Fire(sent.id, earliest);
    track(node, sent, ask(node, key, new Journals.Schedule(sent.id, millis, fire)));
  }

  private void append(Application node, String key, boolean hasReply) {
    Sent sent = checker.add(key, bursts);
    Command command = hasReply ? new Journals.Append(sent.id, 0) : new Journals.Mute(sent.id);
    KringleFuture<Tail> reply =
        hasReply && context.random().chance(0.5)
            ? repeats.ask(node, key, command, "command " + sent.id)
            : ask(node, key, command);
    track(node, sent, reply);
    Operation.Invocation write = new Operation.Write(value(sent.id), new Operation.Always());
    record(node, key, write, reply, tail -> new Operation.Written(tail.size()));
  }

  private void read(Application node, String key) {
    record(
        node,
        key,
        new Operation.Get(),
        ask(node, key, new Journals.Read()),
        tail -> new Operation.Read(tail.size(), value(tail.last())));
  }

  private static Optional<String> value(long entry) {
    return entry == 0 ? Optional.empty() : Optional.of(Long.toString(entry));
  }

  private static KringleFuture<Tail> ask(Application node, String key, Command command) {
    return node.kringle()
        .entities()
        .of(Journals.TYPE)
        .ref(key)
        .ask(
            command,
            EntityRef.DEFAULT_OPTIONS.headers(DerivedHeaders.of(Journals.origin(command))));
  }

  private void track(Application node, Sent sent, KringleFuture<Tail> reply) {
    context.follow(
        node,
        "the " + sent,
        reply,
        tail -> {
          sent.acknowledgedNanos = context.now();
          context.count(FIGURE);
        },
        failure -> sent.isRejected = hadNoEffect(failure));
  }

  private static boolean hadNoEffect(KringleException failure) {
    return switch (failure.kind()) {
      case OVERLOADED, UNAVAILABLE, REFUSED, NO_SERVICE -> true;
      default -> false;
    };
  }

  private void record(
      Application node,
      String key,
      Operation.Invocation call,
      KringleFuture<Tail> reply,
      Function<Tail, Operation.Outcome> outcome) {
    int index = history.size();
    long began = context.now();
    Function<Operation.Outcome, Operation> ended =
        result -> new Operation(index, key, call, result, began, context.now());
    history.add(ended.apply(new Operation.Unknown()));
    context.follow(
        node,
        "a command to " + key,
        reply,
        tail -> history.set(index, ended.apply(outcome.apply(tail))),
        failure -> {
          if (hadNoEffect(failure)) {
            history.set(index, ended.apply(new Operation.Failed()));
          }
        });
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    checker.keepUntil(backupNanos);
    repeats.clear();
    restores++;
  }

  @Override
  public Duration interval() {
    return INTERVAL;
  }

  /** Reads through the store, so that only their alarms can wake the entities. */
  @Override
  public void audit() {
    context.complete(this::unaudited);
  }

  private Optional<String> unaudited(Application node) {
    KringleMap<Journal> states = node.kringle().store().map(Journals.TYPE.mapName(), Journal.class);
    for (String key : keys) {
      context.onSuccess(states.get(key), state -> audited.put(key, state.orElse(Journals.EMPTY)));
    }
    if (audited.size() < keys.size()) {
      return Optional.of("the states of entities cannot be read");
    }
    checker.violation(audited).ifPresent(context::fail);
    Optional<String> pending = checker.pending(audited);
    if (pending.isEmpty() && context.violation().isEmpty()) {
      checkTotal();
      StoreChecker.contradiction(history.stream().map(this::resolved).toList())
          .ifPresent(context::fail);
    }
    return pending;
  }

  /**
   * Takes the outcome of an append that had no response from the final journal. The search for a
   * valid order is exponential in the number of unknown outcomes, and a burst leaves many.
   */
  private Operation resolved(Operation operation) {
    if (operation.outcome() instanceof Operation.Unknown
        && operation.call() instanceof Operation.Write write
        && operation.key().startsWith("register/" + restores + "/")) {
      Long entry = Long.valueOf(write.value().orElseThrow());
      int size = audited.getOrDefault(operation.key(), Journals.EMPTY).entries().indexOf(entry) + 1;
      Operation.Outcome outcome = size == 0 ? new Operation.Failed() : new Operation.Written(size);
      return new Operation(
          operation.client(), operation.key(), write, outcome, operation.invoked(), context.now());
    }
    return operation;
  }

  private void checkTotal() {
    long total = audited.values().stream().mapToLong(Journal::balance).sum();
    if (total != 0) {
      context.fail("the balances of the entities add up to %d instead of 0".formatted(total));
    }
  }
}
