package io.kringle.replication.service;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.CommandId;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends requests to the collections of one {@link ReplicatedService}, wherever they are led. Call
 * it within a step of the node. Callbacks run in a later step. The kind in a collection's id is
 * replaced with that of the service.
 *
 * <p>A call is retried with back-off until its timeout: after a lost message or leader, after a
 * handler's {@code UNAVAILABLE}, and while the leader has too many pending changes. Any other
 * failure, a lack of space, and the suspension of the collection end it at once. It fails with
 *
 * <ul>
 *   <li>{@code UNAVAILABLE} or {@code OVERLOADED} if no attempt had or will have an effect;
 *   <li>{@code OUTCOME_UNKNOWN} if one may have, or the response has an unexpected type. A query
 *       fails with {@code UNAVAILABLE} instead;
 *   <li>{@code TIMEOUT} if the leader has {@linkplain OpenRequest held} it until the timeout;
 *   <li>any other kind if the handler has returned that.
 * </ul>
 */
public final class ServiceClient {
  /** The default timeout, which outlasts the election of a new leader. */
  public static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Ends all attempts of a command long before its receipt expires. */
  private static final Duration MAX_COMMAND_TIMEOUT = Receipts.RETENTION.dividedBy(2);

  /** Keeps a deadline in nanoseconds from overflowing. */
  private static final Duration MAX_TIMEOUT = Duration.ofDays(36_500);

  private static final Failure UNCONFIRMED =
      Failure.of(
          Failure.Kind.OUTCOME_UNKNOWN, "the request is not confirmed yet; this node keeps trying");

  private final ServiceHost host;
  private final CollectionKind kind;
  private final Function<LeaderRequest<?>, Mode> modes;
  private final CommandSessions sessions;
  private final Deliveries deliveries;

  /** The treatment of a type of request. */
  enum Mode {
    COMMAND,
    IDEMPOTENT,
    QUERY,
    LONG_POLL
  }

  ServiceClient(ServiceHost host, CollectionKind kind, Function<LeaderRequest<?>, Mode> modes) {
    this.host = host;
    this.kind = kind;
    this.modes = modes;
    sessions = new CommandSessions(host.world());
    deliveries = new Deliveries(host.world());
  }

  /** Sends a request with the default timeout. {@code done} runs exactly once. */
  public <R extends Message> void call(
      Id collection, LeaderRequest<R> request, Consumer<Result<R>> done) {
    call(collection, request, TIMEOUT, done);
  }

  /** Sends a request; a command for at most five minutes. {@code done} runs exactly once. */
  public <R extends Message> void call(
      Id collection, LeaderRequest<R> request, Duration timeout, Consumer<Result<R>> done) {
    Call<R> call = new Call<>(collection, request);
    call.send(timeout, call.releasing(done));
  }

  /**
   * Sends a long poll that also outlasts outages, overload and suspension. {@code done} runs
   * exactly once: with the handler's verdict, or after the timeout with {@code TIMEOUT}.
   *
   * @param late the message of that failure
   */
  public <R extends Message> void await(
      Id collection,
      LeaderRequest<R> poll,
      Duration timeout,
      String late,
      Consumer<Result<R>> done) {
    new Wait<>(collection, poll, done).start(timeout, late);
  }

  /**
   * Sends a small request until a leader answers it, however long an outage lasts, and also while
   * the collection is suspended or overloaded. It serves cleanup that others wait for although its
   * caller has left. Such requests may overtake each other. Beyond 16 384 unconfirmed requests, a
   * request is only {@linkplain #call called}. A command may take effect again if an outage
   * outlasts its receipt, after ten minutes.
   */
  public <R extends Message> void deliver(Id collection, LeaderRequest<R> request) {
    deliver(collection, request, result -> {});
  }

  /** Delivers a request. {@code done} receives the final result, unless the node stops first. */
  public <R extends Message> void deliver(
      Id collection, LeaderRequest<R> request, Consumer<Result<R>> done) {
    Call<R> call = new Call<>(collection, request);
    deliveries.deliver(call.collection, request, call::send, call.releasing(done));
  }

  /**
   * Delivers a request for a caller that waits only for a while. {@code done} runs exactly once,
   * after the timeout with {@code OUTCOME_UNKNOWN}; the delivery then continues.
   */
  public <R extends Message> void deliver(
      Id collection, LeaderRequest<R> request, Duration timeout, Consumer<Result<R>> done) {
    Deque<Consumer<Result<R>>> caller = new ArrayDeque<>(List.of(done));
    Timer timer =
        host.world().after(timeout, () -> caller.remove().accept(Result.failed(UNCONFIRMED)));
    deliver(
        collection,
        request,
        result -> {
          if (!caller.isEmpty()) {
            timer.cancel();
            caller.remove().accept(result);
          }
        });
  }

  /** Runs an action once: as soon as all deliveries are confirmed, or after the timeout. */
  public void whenDelivered(Duration timeout, Runnable action) {
    deliveries.whenIdle(timeout, action);
  }

  /**
   * Visits the unconfirmed deliveries, so that a restarted instance of the node can repeat them.
   */
  public void forEachUndelivered(BiConsumer<Id, Message> visitor) {
    deliveries.forEachPending(visitor);
  }

  /** A series of calls that ends with a verdict or at a deadline. */
  private final class Wait<R extends Message> {
    private static final Duration PAUSE = Duration.ofMillis(250);

    private final Id collection;
    private final LeaderRequest<R> poll;
    private final Consumer<Result<R>> done;
    private Timer deadline = Timer.NONE;
    private boolean isOver;

    Wait(Id collection, LeaderRequest<R> poll, Consumer<Result<R>> done) {
      this.collection = collection;
      this.poll = poll;
      this.done = done;
    }

    void start(Duration timeout, String late) {
      deadline = host.world().after(timeout, () -> end(Result.failed(Failure.Kind.TIMEOUT, late)));
      send();
    }

    private void send() {
      if (!isOver) {
        host.collections.longPoll(kind.collection(collection), poll, TIMEOUT, this::onResponse);
      }
    }

    private void onResponse(Result<Message> response) {
      Result<R> result = response.then(message -> ResponseTypes.cast(poll, message));
      if (result instanceof Result.Failed<R> failed) {
        switch (failed.failure().kind()) {
          case TIMEOUT -> send();
          case UNAVAILABLE, OVERLOADED, OUTCOME_UNKNOWN -> host.world().after(PAUSE, this::send);
          default -> end(result);
        }
      } else {
        end(result);
      }
    }

    private void end(Result<R> result) {
      if (!isOver) {
        isOver = true;
        deadline.cancel();
        done.accept(result);
      }
    }
  }

  /** One request, with the same id in all of its attempts. */
  private final class Call<R extends Message> {
    private final Id collection;
    private final LeaderRequest<R> request;
    private final Mode mode;
    private final Optional<CommandId> id;

    /** Whether an attempt may have had an effect. */
    private boolean isInDoubt;

    Call(Id anyKind, LeaderRequest<R> request) {
      this.collection = kind.collection(anyKind);
      this.request = request;
      mode = modes.apply(request);
      id =
          mode == Mode.COMMAND
              ? Optional.of(sessions.acquire(collection, request))
              : Optional.empty();
    }

    Consumer<Result<R>> releasing(Consumer<Result<R>> done) {
      return result -> {
        id.ifPresent(used -> sessions.release(collection, request, used));
        done.accept(result);
      };
    }

    void send(Duration timeout, Consumer<Result<R>> done) {
      Duration max = id.isPresent() ? MAX_COMMAND_TIMEOUT : MAX_TIMEOUT;
      long nanos = (timeout.compareTo(max) < 0 ? timeout : max).toNanos();
      attempt(host.world().now() + nanos, false, done);
    }

    private void attempt(long deadline, boolean wasHeld, Consumer<Result<R>> done) {
      Duration left = Duration.ofNanos(Math.max(1, deadline - host.world().now()));
      Consumer<Result<Message>> receiver =
          result -> {
            Result<R> typed = result.then(response -> ResponseTypes.cast(request, response));
            if (typed instanceof Result.Failed<R> failed) {
              onFailure(failed.failure(), deadline, wasHeld, done);
            } else {
              done.accept(typed);
            }
          };
      if (id.isPresent()) {
        host.collections.command(collection, id.get(), request, left, receiver);
      } else if (mode == Mode.LONG_POLL) {
        host.collections.longPoll(collection, request, left, receiver);
      } else {
        host.collections.request(collection, request, left, receiver);
      }
    }

    private void onFailure(
        Failure failure, long deadline, boolean wasHeld, Consumer<Result<R>> done) {
      boolean isHeld = failure.kind() == Failure.Kind.TIMEOUT;
      boolean isLate = host.world().now() - deadline >= 0;
      isInDoubt |= isHeld || failure.kind() == Failure.Kind.OUTCOME_UNKNOWN;
      if (isHeld && !isLate) {
        attempt(deadline, true, done);
      } else if (wasHeld && isLate) {
        done.accept(Result.failed(OpenRequest.NOT_YET));
      } else {
        done.accept(Result.failed(reported(failure.kind()), failure.message()));
      }
    }

    private Failure.Kind reported(Failure.Kind failure) {
      if (mode == Mode.QUERY) {
        return failure == Failure.Kind.OUTCOME_UNKNOWN ? Failure.Kind.UNAVAILABLE : failure;
      }
      return isInDoubt && Rejections.isPerAttempt(failure) ? Failure.Kind.OUTCOME_UNKNOWN : failure;
    }
  }
}
