package io.kringle.sim.lifecycle;

import io.kringle.DurationText;
import io.kringle.Kringle;
import io.kringle.node.spi.ApiFailures;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Fleet;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Lets a simulated administrator run blocking commands in virtual time, and keeps their history.
 * Every wait throws {@link RingContext.Abort} once the run has failed.
 */
final class OperatorTerminal {

  private static final int LATEST_STEPS = 16;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration SLOW_POLL_INTERVAL = Duration.ofSeconds(3);

  /** After this time without a step of the operator, little is likely to happen. */
  private static final Duration LULL = Duration.ofSeconds(30);

  private final RingContext context;
  private final Fleet fleet;
  private final List<String> history = new ArrayList<>();
  private final List<Integer> headlines = new ArrayList<>();
  private String lastError = "";
  private long lastStepNanos;

  OperatorTerminal(RingContext context, Fleet fleet) {
    this.context = context;
    this.fleet = fleet;
  }

  /** Records a step of a procedure. */
  void note(String step) {
    lastStepNanos = context.now();
    context.log("operator: " + step);
    history.add(String.format(Locale.ROOT, "%10.3f s  %s", context.now() / 1e9, step));
  }

  /** Records a line that {@link #summary} never omits. */
  void headline(String title) {
    headlines.add(history.size());
    note("== " + title);
  }

  /** Returns the headlines and the latest steps, one per line. */
  String summary() {
    return IntStream.range(0, history.size())
        .filter(line -> headlines.contains(line) || line >= history.size() - LATEST_STEPS)
        .mapToObj(history::get)
        .collect(Collectors.joining("\n"));
  }

  /** Returns whether the operator has waited for long. A lull should cost little real time. */
  boolean isInLull() {
    return context.now() - lastStepNanos > LULL.toNanos();
  }

  /** Waits for a condition that is cheap enough to be checked after every event. */
  void await(String what, BooleanSupplier condition) {
    if (!context.runUntil(condition, RingContext.OPERATOR_TIMEOUT)) {
      throw gaveUp(what);
    }
  }

  /** Repeats an attempt until it has a result, and returns at that very moment. */
  <T> T retry(String what, Supplier<Optional<T>> attempt) {
    long end = context.now() + RingContext.OPERATOR_TIMEOUT.toNanos();
    lastError = "";
    Optional<T> result = attempt.get();
    while (result.isEmpty()) {
      if (context.now() > end) {
        throw gaveUp(lastError.isEmpty() ? what : what + ": " + lastError);
      }
      context.sleep(isInLull() ? SLOW_POLL_INTERVAL : POLL_INTERVAL);
      result = attempt.get();
    }
    return result.get();
  }

  /** Returns why the latest attempt or command has no result. */
  String lastError() {
    return lastError;
  }

  /** Gives the reason why an attempt has no result. */
  <T> Optional<T> failed(String reason) {
    lastError = reason;
    return Optional.empty();
  }

  private static RingContext.Abort gaveUp(String what) {
    return new RingContext.Abort(
        "waited %s in vain for %s".formatted(DurationText.of(RingContext.OPERATOR_TIMEOUT), what));
  }

  /** Runs a command on a node. The result is empty if it fails or the process ends. */
  <T> Optional<T> ask(SimulatedMachine machine, Function<Kringle, CompletionStage<T>> command) {
    Optional<Application> process = machine.running();
    if (process.isEmpty()) {
      return failed(machine + " is down");
    }
    CompletableFuture<T> result = command.apply(process.get().kringle()).toCompletableFuture();
    await("a response of " + machine, () -> result.isDone() || !process.get().isRunning());
    return result
        .handle((value, thrown) ->
            thrown == null
                ? Optional.of(value)
                : this.<T>failed(String.valueOf(ApiFailures.cause(thrown).getMessage())))
        .getNow(Optional.empty());
  }

  /** Runs a command on a random member. */
  <T> Optional<T> askAny(Function<Kringle, CompletionStage<T>> command) {
    List<SimulatedMachine> joined =
        fleet.members().stream().filter(SimulatedMachine::hasJoined).toList();
    return joined.isEmpty()
        ? failed("no member runs")
        : ask(context.random().pick(joined), command);
  }

  /** Repeats a command on random members until it succeeds. */
  <T> T insist(String what, Function<Kringle, CompletionStage<T>> command) {
    return retry(what, () -> askAny(command));
  }
}
