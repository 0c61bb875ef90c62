package io.kringle.replication.service;

import io.kringle.common.Callbacks;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.CommandId;
import io.kringle.replication.ItemCollections.RequestOptions;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Sends requests to the collections of one {@link ReplicatedService}, wherever they are led. Call
 * it within a step of the node. Handlers and callbacks run in a later step, also on this node. The
 * kind in a collection's id is replaced with that of the service.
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
 *   <li>{@code TOO_LARGE} if the request or its response exceeds 975 KiB. In the latter case, the
 *       handler has run;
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

  /** The pause after a failed call, which bounds the rate of failures that come at once. */
  private static final Duration PAUSE = Duration.ofMillis(100);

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
    ASYNC,
    LONG_POLL;

    boolean mayBeHeld() {
      return this == ASYNC || this == LONG_POLL;
    }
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
    PendingRequest<R> call = new PendingRequest<>(collection, request);
    call.send(timeout, call.releasing(done));
  }

  /**
   * Passes on a command under an id that its origin has chosen, so that it takes effect once even
   * if another node passes it on again. {@code done} runs exactly once.
   */
  public <R extends Message> void forward(
      Id collection,
      CommandId id,
      LeaderRequest<R> command,
      Duration timeout,
      Consumer<Result<R>> done) {
    host.collections.request(
        kind.collection(collection),
        command,
        RequestOptions.command(id, timeout),
        result -> done.accept(result.then(response -> ResponseTypes.cast(command, response))));
  }

  /**
   * Sends a request that also outlasts outages, suspension and a lack of space, for as long as it
   * is wanted. A command may take effect again if that outlasts its receipt, after ten minutes.
   *
   * @param timeout of each of the calls in a row
   * @param done runs exactly once, when no call is in flight
   */
  public <R extends Message> void callWhile(
      Id collection,
      LeaderRequest<R> request,
      Duration timeout,
      BooleanSupplier isWanted,
      Consumer<Result<R>> done) {
    PendingRequest<R> call = new PendingRequest<>(collection, request);
    call.isWanted = isWanted;
    call.repeat(timeout, Rejections::isOutage, call.releasing(done));
  }

  /**
   * Sends an idempotent request that must not be dropped, until it succeeds or is denied. The
   * caller must bound the number of such requests.
   */
  public <R extends Message> void callUntilOk(
      Id collection, LeaderRequest<R> request, Runnable done) {
    new PendingRequest<>(collection, request)
        .repeat(
            TIMEOUT,
            failure -> failure.kind() != Failure.Kind.PERMISSION_DENIED,
            response -> done.run());
  }

  /**
   * Sends one of an endless series of long polls. {@code done} runs exactly once, and learns of a
   * failure after a pause, so it may always send the next poll at once.
   */
  public <R extends Message> void poll(
      Id collection, LeaderRequest<R> poll, Consumer<Result<R>> done) {
    call(
        collection,
        poll,
        result -> {
          if (result.isOk()) {
            done.accept(result);
          } else {
            host.world().after(PAUSE, () -> done.accept(result));
          }
        });
  }

  /**
   * Sends a long poll that also outlasts outages, overload and suspension, until it has the
   * handler's verdict or the caller no longer waits.
   *
   * @param ended runs exactly once, when no poll is in flight
   */
  public <R extends Message> void await(
      Id collection, LeaderRequest<R> poll, Callbacks.Timed<R> caller, Runnable ended) {
    PendingRequest<R> call = new PendingRequest<>(collection, poll);
    call.isWanted = caller::isWaiting;
    call.repeat(
        TIMEOUT,
        Rejections::mayPass,
        call.releasing(result -> {
          ended.run();
          caller.accept(result);
        }));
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
    PendingRequest<R> call = new PendingRequest<>(collection, request);
    deliveries.deliver(call.collection, request, call::send, call.releasing(done));
  }

  /**
   * Delivers a request for a caller that waits only for a while. {@code done} runs exactly once,
   * after the timeout with {@code OUTCOME_UNKNOWN}; the delivery then continues.
   */
  public <R extends Message> void deliver(
      Id collection, LeaderRequest<R> request, Duration timeout, Consumer<Result<R>> done) {
    deliver(collection, request, Callbacks.within(host.world(), timeout, UNCONFIRMED, done));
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

  /** One request, with the same id in all of its attempts. */
  private final class PendingRequest<R extends Message> {
    private final Id collection;
    private final LeaderRequest<R> request;
    private final Mode mode;
    private final Optional<CommandId> id;

    /** Whether an attempt may have had an effect. */
    private boolean isInDoubt;

    /** Whether the request is sent again after it was held, or by {@link #repeat}. */
    private BooleanSupplier isWanted = () -> true;

    PendingRequest(Id anyKind, LeaderRequest<R> request) {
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
        host.world().guard(done).accept(result);
      };
    }

    /** Sends the request, and again after each failure of some kinds while it is wanted. */
    void repeat(Duration timeout, Predicate<Failure> isRetried, Consumer<Result<R>> done) {
      Consumer<Result<R>> again =
          result -> {
            if (isWanted.getAsBoolean()) {
              repeat(timeout, isRetried, done);
            } else {
              done.accept(result);
            }
          };
      send(
          timeout,
          result -> {
            if (result.fold(ok -> false, isRetried::test) && isWanted.getAsBoolean()) {
              host.world().after(PAUSE, () -> again.accept(result));
            } else {
              done.accept(result);
            }
          });
    }

    void send(Duration timeout, Consumer<Result<R>> done) {
      Duration max = id.isPresent() ? MAX_COMMAND_TIMEOUT : MAX_TIMEOUT;
      long nanos = (timeout.compareTo(max) < 0 ? timeout : max).toNanos();
      attempt(host.world().now() + nanos, false, done);
    }

    private void attempt(long deadline, boolean wasHeld, Consumer<Result<R>> done) {
      Duration left = Duration.ofNanos(Math.max(1, deadline - host.world().now()));
      Consumer<Failure> failed = failure -> onFailure(failure, deadline, wasHeld, done);
      Consumer<Result<Message>> receiver =
          result ->
              result
                  .then(response -> ResponseTypes.cast(request, response))
                  .ifOkOrElse(response -> done.accept(Result.ok(response)), failed);
      host.collections.request(
          collection, request, new RequestOptions(left, id, mode == Mode.LONG_POLL), receiver);
    }

    private void onFailure(
        Failure failure, long deadline, boolean wasHeld, Consumer<Result<R>> done) {
      boolean isHeld = mode.mayBeHeld() && failure.kind() == Failure.Kind.TIMEOUT;
      boolean isLate = host.world().now() - deadline >= 0;
      isInDoubt |= isHeld || failure.kind() == Failure.Kind.OUTCOME_UNKNOWN;
      if (isHeld && !isLate && isWanted.getAsBoolean()) {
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
