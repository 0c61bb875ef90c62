package io.kringle.workloads.store;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Cancellations;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.testkit.history.Operation;
import io.kringle.testkit.history.Operation.Invocation;
import io.kringle.testkit.history.Operation.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Records the requests and responses of simulated clients, to be checked later. A client whose node
 * dies gets no response.
 */
final class StoreHistory {
  /** The expected maximum latency while a majority of every arc is reachable. */
  static final Duration SOON = Duration.ofSeconds(2);

  static final Figure OPERATIONS = Figure.total("operations", "client operations");
  static final Figure OK = Figure.total("ok", "reads and writes that succeeded");
  static final Figure CONFLICT = Figure.total("conflict", "writes whose condition did not hold");
  static final Figure UNAVAILABLE =
      Figure.total("unavailable", "operations that failed without effect");
  static final Figure UNKNOWN = Figure.total("unknown", "operations with an unknown outcome");
  static final Figure LOST_WRITES =
      Figure.total("lost_writes", "keys that lost an acknowledged write");
  static final Figure WITHIN_REACH =
      Figure.total(
          "operations_majority_alive", "operations while a majority of every arc was reachable");
  static final Figure LATE =
      Figure.total("late", "operations not served within 2 s despite reachable majorities");
  static final Figure LATE_SHARE =
      new Figure(
          "unavailable_share_majority_alive",
          "share of operations not served within 2 s despite reachable majorities",
          all -> LATE.of(all) / Math.max(1, WITHIN_REACH.of(all)));
  static final List<Figure> FIGURES =
      List.of(
          OPERATIONS,
          OK,
          CONFLICT,
          UNAVAILABLE,
          UNKNOWN,
          Cancellations.CANCELLED,
          LOST_WRITES,
          WITHIN_REACH,
          LATE_SHARE,
          Figure.MESSAGES);

  private final RingContext context;
  private final List<Operation> operations = new ArrayList<>();
  private final Set<Request> open = new LinkedHashSet<>();

  /**
   * The version of the latest increment with each sum. Its client gets the sum in the same step.
   */
  private final Map<Sum, Long> versions = new HashMap<>();

  private record Sum(String key, long value) {}

  StoreHistory(RingContext context) {
    this.context = context;
  }

  enum Answer {
    OK,
    CONFLICT,
    UNAVAILABLE,
    UNKNOWN,
    CANCELLED
  }

  /**
   * An operation on one key that a request implies. It takes effect at least {@code notBefore}
   * after the request.
   */
  record Observation(String key, Invocation call, Outcome outcome, Duration notBefore) {
    Observation(String key, Invocation call, Outcome outcome) {
      this(key, call, outcome, Duration.ZERO);
    }

    private Operation operation(int client, long asked, long ended) {
      long invoked = asked + notBefore.toNanos();
      return new Operation(client, key, call, outcome, invoked, Math.max(invoked, ended));
    }
  }

  /** An open request. */
  final class Request {
    private final int client;
    private final Application at;
    private final List<Observation> ifUnanswered;
    private final long asked = context.now();
    private boolean wasWithinReach = true;
    private boolean isOpen = true;
    private boolean hasSucceeded;

    private Request(int client, Application at, List<Observation> ifUnanswered) {
      this.client = client;
      this.at = at;

      this.ifUnanswered = ifUnanswered;
    }

    boolean isOpen() {
      return isOpen;
    }

    /** Records the outcome of the request's call. */
    <T> Request follow(
        KringleFuture<T> call,
        Function<T, Answer> answer,
        Function<T, List<Observation>> succeeded,
        Function<Outcome, List<Observation>> failed) {
      context.follow(
          at,
          "an operation of client " + client,
          Cancellations.sometimes(context, at, call),
          value -> end(answer.apply(value), succeeded.apply(value)),
          failure -> end(answer(failure), failed.apply(outcome(failure))));
      return this;
    }

    boolean hasSucceeded() {
      return hasSucceeded;
    }

    private void end(Answer answer, List<Observation> what) {
      if (!isOpen) {
        return;
      }
      isOpen = false;
      hasSucceeded = answer == Answer.OK;
      open.remove(this);
      long ended = context.now();
      what.forEach(each -> operations.add(each.operation(client, asked, ended)));
      if (answer != Answer.CANCELLED) {
        count(answer, ended);
      }
    }

    private void count(Answer answer, long ended) {
      context.count(OPERATIONS);
      context.count(
          switch (answer) {
            case OK -> OK;
            case CONFLICT -> CONFLICT;
            case UNAVAILABLE, CANCELLED -> UNAVAILABLE;
            case UNKNOWN -> UNKNOWN;
          },
          1);
      if (wasWithinReach && !isOrphaned()) {
        boolean inTime = ended - asked <= SOON.toNanos();
        boolean served = answer == Answer.OK || answer == Answer.CONFLICT;
        context.count(WITHIN_REACH);
        context.count(LATE, inTime && served ? 0 : 1);
      }
    }

    private boolean isOrphaned() {
      return !at.isRunning();
    }
  }

  private static Answer answer(KringleException failure) {
    return switch (failure.kind()) {
      case OUTCOME_UNKNOWN -> Answer.UNKNOWN;
      case RETRIES_EXHAUSTED, NOT_A_NUMBER, OVERFLOW -> Answer.CONFLICT;
      default -> Cancellations.isCancellation(failure) ? Answer.CANCELLED : Answer.UNAVAILABLE;
    };
  }

  private static Outcome outcome(KringleException failure) {
    return switch (failure.kind()) {
      case OUTCOME_UNKNOWN -> new Operation.Unknown();
      case NOT_A_NUMBER, OVERFLOW -> new Operation.Conflict();
      default -> new Operation.Failed();
    };
  }

  void committed(String key, long sum, long version) {
    versions.put(new Sum(key, sum), version);
  }

  /** Returns the outcome of the increment that has returned a sum. */
  Outcome incremented(String key, long sum) {
    Long version = versions.get(new Sum(key, sum));
    if (version == null) {
      context.fail("an increment of '%s' returned %d, which no write did".formatted(key, sum));
    }
    return new Operation.Incremented(version == null ? 0 : version, sum);
  }

  /** Opens a request. {@code ifUnanswered} is recorded if its node dies. */
  Request begin(int client, Application at, List<Observation> ifUnanswered) {
    Request request = new Request(client, at, ifUnanswered);
    open.add(request);
    return request;
  }

  /**
   * Abandons the requests whose node died, and exempts those without a reachable majority from the
   * latency bound.
   */
  void poll(Predicate<SimulatedMachine> isWithinReach) {
    for (Request request : List.copyOf(open)) {
      if (request.isOrphaned()) {
        request.end(Answer.UNKNOWN, request.ifUnanswered);
      } else if (request.wasWithinReach && context.now() - request.asked <= SOON.toNanos()) {
        request.wasWithinReach = isWithinReach.test(request.at.machine());
      }
    }
  }

  /** Records all open requests with an unknown outcome. */
  void close() {
    List.copyOf(open).forEach(request -> request.end(Answer.UNKNOWN, request.ifUnanswered));
  }

  /** Fails the run because of an impossible response. */
  void violation(String what) {
    context.fail(what);
  }

  boolean isAllAnswered() {
    return open.isEmpty();
  }

  List<Operation> operations() {
    return List.copyOf(operations);
  }
}
