package io.kringle.calls.protocol;

import io.kringle.calls.messages.IdempotencyMessage;
import io.kringle.calls.messages.ServiceResponse;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.service.CollectionContext;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Runs a service's handler for the first copy of a request, and answers duplicates with the stored
 * response. It asks the key's leader for permission, sends heartbeats while the handler runs, and
 * stores the response before returning it.
 */
public final class IdempotentRequest {
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  /** The minimum time spent trying to store a response, which the next caller will need. */
  private static final Duration MIN_STORE_TIMEOUT = Duration.ofSeconds(10);

  /** Keeps a withdrawn token, so that a delayed message with it cannot claim the request again. */
  private static final Duration KEEP_WITHDRAWN = Duration.ofMinutes(1);

  private final CollectionContext node;
  private final Id collection;
  private final IdempotencyMessage.Begin begin;
  private final Consumer<Consumer<Result<ServiceResponse>>> handler;
  private final Consumer<Result<ServiceResponse>> done;
  private long until;
  private Timer heartbeatTimer = () -> {};
  private boolean isHandled;

  public IdempotentRequest(
      CollectionContext node,
      String key,
      String name,
      IdempotencyStore.Memory memory,
      Consumer<Consumer<Result<ServiceResponse>>> handler,
      Consumer<Result<ServiceResponse>> done) {
    this.node = node;
    this.collection = IdempotencyStore.KIND.collection(key);
    this.begin =
        new IdempotencyMessage.Begin(
            Id.ofKey(name).toString(),
            node.world().random().nextLong(),
            memory.isIdempotent(),
            memory.keep().toMillis());
    this.handler = handler;
    this.done = done;
    this.until = node.world().now() + memory.within().toNanos();
  }

  private Duration left() {
    return Duration.ofNanos(Math.max(1, until - node.world().now()));
  }

  public void begin() {
    node.collections().longPoll(collection, begin, left(), this::mayBegin);
  }

  private void mayBegin(Result<Message> result) {
    if (!(result instanceof Result.Ok<Message> ok)) {
      done.accept(result.then(none -> unknown("")));
    } else if (ok.value() instanceof IdempotencyMessage.Granted) {
      handle();
    } else if (ok.value() instanceof IdempotencyMessage.Completed known) {
      done.accept(response(known.response()));
    } else if (ok.value() instanceof IdempotencyMessage.InProgress && node.world().now() < until) {
      begin();
    } else if (ok.value() instanceof IdempotencyMessage.InProgress) {
      done.accept(unknown("the request is still being handled"));
    } else if (ok.value() instanceof IdempotencyMessage.Rejected rejected) {
      done.accept(Result.failed(rejected.kind(), rejected.reason()));
    } else {
      done.accept(unknown("the node that was handling the request was lost"));
    }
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
    heartbeatTimer = node.world().after(HEARTBEAT_INTERVAL, this::heartbeat);
    handler.accept(
        result -> {
          isHandled = true;
          heartbeatTimer.cancel();
          until = Math.max(until, node.world().now() + MIN_STORE_TIMEOUT.toNanos());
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
    node.collections()
        .request(
            collection,
            begin,
            HEARTBEAT_INTERVAL.multipliedBy(2),
            answer -> {
              if (!isHandled) {
                heartbeatTimer = node.world().after(HEARTBEAT_INTERVAL, this::heartbeat);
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
    node.collections()
        .request(
            collection,
            end,
            left(),
            noted -> {
              if (noted instanceof Result.Ok<Message> ok
                  && ok.value() instanceof IdempotencyMessage.Completed known) {
                boolean isMine = known.response().equals(end.response());
                done.accept(isMine ? result : response(known.response()));
              } else if (node.world().now() < until) {
                node.world().after(RETRY_DELAY, () -> remember(end, result));
              } else {
                done.accept(
                    unknown("the request was handled, but its response may not have been stored"));
              }
            });
  }
}
