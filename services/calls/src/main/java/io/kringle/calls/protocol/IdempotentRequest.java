package io.kringle.calls.protocol;

import io.kringle.calls.messages.IdempotencyMessage;
import io.kringle.calls.messages.IdempotencyMessage.Verdict;
import io.kringle.calls.messages.ServiceResponse;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.service.ServiceClient;
import io.kringle.ring.Id;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs a service's handler for the first copy of a request, and answers duplicates with the stored
 * response. It asks the key's leader for permission, sends heartbeats while the handler runs, and
 * stores the response before returning it.
 */
final class IdempotentRequest {
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);

  /** The minimum time spent trying to store a response, which the next caller will need. */
  private static final Duration MIN_STORE_TIMEOUT = Duration.ofSeconds(10);

  /** Keeps a withdrawn token, so that a delayed message with it cannot claim the request again. */
  private static final Duration KEEP_WITHDRAWN = Duration.ofMinutes(1);

  private final World world;
  private final ServiceClient client;
  private final Id collection;
  private final IdempotencyMessage.Begin begin;
  private final Consumer<Consumer<Result<ServiceResponse>>> handler;
  private final Consumer<Result<ServiceResponse>> done;
  private long until;
  private Timer heartbeatTimer = Timer.NONE;
  private boolean isHandled;

  IdempotentRequest(
      World world,
      ServiceClient client,
      String key,
      String name,
      IdempotencyStore.Policy memory,
      Consumer<Consumer<Result<ServiceResponse>>> handler,
      Consumer<Result<ServiceResponse>> done) {
    this.world = world;
    this.client = client;
    this.collection = IdempotencyStore.KIND.collection(key);
    this.begin =
        new IdempotencyMessage.Begin(
            Id.ofKey(name).toString(),
            world.random().nextLong(),
            memory.isIdempotent(),
            memory.keep().toMillis(),
            memory.fingerprint());
    this.handler = handler;
    this.done = done;
    this.until = world.now() + memory.within().toNanos();
  }

  private Duration left() {
    return Duration.ofNanos(Math.max(1, until - world.now()));
  }

  void begin() {
    client.call(collection, begin, left(), this::mayBegin);
  }

  private void mayBegin(Result<Verdict> result) {
    if (result instanceof Result.Failed<Verdict> failed) {
      boolean isHeld = failed.failure().kind() == Failure.Kind.TIMEOUT;
      done.accept(
          isHeld ? unknown("the request is still being handled") : Result.failed(failed.failure()));
    } else if (result.equals(Result.ok(new IdempotencyMessage.Granted()))) {
      handle();
    } else {
      done.accept(
          stored(result)
              .map(IdempotentRequest::response)
              .orElse(unknown("the node that was handling the request was lost")));
    }
  }

  private static Optional<IdempotencyMessage.Response> stored(Result<Verdict> result) {
    return result instanceof Result.Ok<Verdict> ok
            && ok.value() instanceof IdempotencyMessage.Completed known
        ? Optional.of(known.response())
        : Optional.empty();
  }

  private static Result<ServiceResponse> unknown(String reason) {
    return Result.failed(Failure.Kind.OUTCOME_UNKNOWN, reason);
  }

  private static Result<ServiceResponse> response(IdempotencyMessage.Response response) {
    return response.isOk()
        ? Result.ok(new ServiceResponse(response.answer(), response.errorCode()))
        : Result.failed(response.kind(), response.reason());
  }

  private void handle() {
    heartbeatTimer = world.after(HEARTBEAT_INTERVAL, this::heartbeat);
    handler.accept(result -> {
      isHandled = true;
      heartbeatTimer.cancel();
      until = Math.max(until, world.now() + MIN_STORE_TIMEOUT.toNanos());
      remember(end(result), result);
    });
  }

  private IdempotencyMessage.Complete end(Result<ServiceResponse> result) {
    boolean isWithdrawn = result.fold(answer -> false, this::isRetryable);
    long keep = isWithdrawn ? KEEP_WITHDRAWN.toMillis() : begin.keepMillis();
    return new IdempotencyMessage.Complete(
        begin.request(), begin.token(), toRemember(result), keep, isWithdrawn);
  }

  private boolean isRetryable(Failure failure) {
    return switch (failure.kind()) {
      case UNAVAILABLE, OVERLOADED -> true;
      case OUTCOME_UNKNOWN -> begin.isIdempotent();
      default -> false;
    };
  }

  private void heartbeat() {
    client.call(
        collection,
        new IdempotencyMessage.Heartbeat(begin),
        HEARTBEAT_INTERVAL.multipliedBy(2),
        answer -> {
          if (!isHandled) {
            heartbeatTimer = world.after(HEARTBEAT_INTERVAL, this::heartbeat);
          }
        });
  }

  private static IdempotencyMessage.Response toRemember(Result<ServiceResponse> result) {
    return result.fold(
        answer ->
            answer.payload().size() <= IdempotencyStore.MAX_REPLY_BYTES
                ? new IdempotencyMessage.Response(
                    true, answer.payload(), Failure.Kind.REFUSED, "", answer.errorCode())
                : failed(
                    Failure.Kind.OUTCOME_UNKNOWN,
                    "the request was handled, but its response of "
                        + answer.payload().size()
                        + " bytes was too large to store"),
        failure -> failed(failure.kind(), failure.message()));
  }

  private static IdempotencyMessage.Response failed(Failure.Kind kind, String reason) {
    return new IdempotencyMessage.Response(false, Bytes.EMPTY, kind, reason, "");
  }

  /**
   * Returns the stored response to the caller. An oversized one is returned from this node only.
   */
  private void remember(IdempotencyMessage.Complete end, Result<ServiceResponse> result) {
    Result<ServiceResponse> unstored =
        unknown("the request was handled, but its response may not have been stored");
    client.call(
        collection,
        end,
        left(),
        verdict ->
            done.accept(
                stored(verdict)
                    .map(known -> known.equals(end.response()) ? result : response(known))
                    .orElse(unstored)));
  }
}
