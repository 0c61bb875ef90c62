package io.kringle.calls.runtime;

import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.ServiceException;
import io.kringle.calls.messages.ServiceResponse;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.FailureDetails;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.ServiceErrors;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Takes one service call from the application's thread to {@link ServiceCalls}, and back. The
 * timeout counts from the creation of the call. Cancelling its future withdraws the request.
 */
final class OutgoingCall<A> {
  private final LiveServices services;
  private final Target target;
  private final Bytes payload;
  private final Options options;
  private final PayloadType<A> answer;
  private final long begun;
  private final FailureDetails details = new FailureDetails();

  /** Guarded by this, like the fields below. */
  private boolean isCancelled;

  private boolean isAnswered;
  private Runnable withdraw = () -> {};

  /** The destination of a call, which has no key if it is addressed to an id. */
  record Target(Id id, Optional<String> key, String service, boolean isMember) {}

  /** Like {@link io.kringle.CallOptions}, but with the longer timeouts of a call to an id. */
  record Options(Duration timeout, Optional<String> idempotencyKey, int priority) {}

  OutgoingCall(
      LiveServices services, Target target, Bytes payload, Options options, PayloadType<A> answer) {
    this.services = services;
    this.target = target;
    this.payload = payload;
    this.options = options;
    this.answer = answer;
    begun = services.calls().nanos();
  }

  KringleFuture<A> start() {
    if (!services.slots().tryTake(target.service(), payload.size())) {
      return services
          .calls()
          .failed(
              new KringleException(
                  KringleException.Kind.OVERLOADED,
                  "this node has sent too many calls (kringle.max-calls,"
                      + " kringle.handlers.request-bytes): "
                      + services.slots().describe(target.service())));
    }
    KringleFuture<Bytes> answered =
        services.calls().ask("ask", Lane.NONE, details::exception, this::send);
    if (services.inFlight().tryBegin()) {
      answered.onLoop().whenComplete((value, failure) -> services.inFlight().end());
    }
    KringleFuture<A> result = services.calls().decode(answered, answer, this::decode);
    answered
        .onLoop()
        .whenComplete(
            (value, failure) -> services.slots().release(target.service(), payload.size()));
    result.onLoop().whenComplete((value, failure) -> cancel());
    return result;
  }

  private void send(ProtocolStack stack, Consumer<Result<Bytes>> done) {
    if (isCancelled()) {
      done.accept(Result.failed(Failure.Kind.UNAVAILABLE, "the call was cancelled"));
      return;
    }
    CallMessage.ServiceRequest request = request(stack);
    Runnable cancel =
        services
            .outgoing()
            .call(
                stack,
                target.id(),
                request,
                details::setRetryAfter,
                reply -> done.accept(received(stack.ring().self().id(), request, reply)));
    synchronized (this) {
      withdraw = () -> services.calls().enter(stack, cancel);
    }
    if (isCancelled()) {
      cancel.run();
    }
  }

  private synchronized boolean isCancelled() {
    return isCancelled;
  }

  /** Withdraws the request, unless it has been answered. */
  private void cancel() {
    Runnable then;
    synchronized (this) {
      isCancelled = true;
      then = isAnswered ? () -> {} : withdraw;
    }
    then.run();
  }

  private CallMessage.ServiceRequest request(ProtocolStack stack) {
    String id =
        target.key().isEmpty()
            ? ""
            : options.idempotencyKey().orElseGet(() -> stack.drawId().toString());
    return new CallMessage.ServiceRequest(
        target.service(),
        payload,
        target.key().orElse(""),
        id,
        Math.max(1, options.timeout().toMillis()),
        options.idempotencyKey().isPresent(),
        options.priority(),
        BootIds.ANY,
        services.outgoing().nextNumber(),
        begun,
        false,
        target.isMember());
  }

  private Result<Bytes> received(
      Id self, CallMessage.ServiceRequest request, Result<Message> reply) {
    synchronized (this) {
      isAnswered = true;
    }
    if (reply instanceof Result.Failed<Message> failed) {
      LocalCauses.get(new LocalCauses.FailedCall(self, request, failed.failure().message()))
          .ifPresent(details::setCause);
    }
    return reply.then(this::read);
  }

  private Result<Bytes> read(Message reply) {
    if (!(reply instanceof ServiceResponse given)) {
      return Result.failed(Failure.Kind.INVALID, "unexpected response from a service: " + reply);
    }
    if (!given.errorCode().isEmpty()) {
      return error(given.errorCode(), given.payload());
    }
    return Result.ok(given.payload());
  }

  private A decode(Bytes response) {
    try {
      return answer.read(response.array());
    } catch (MalformedEntityException mismatch) {
      throw new KringleException(
          KringleException.Kind.INVALID,
          "invalid response from the service: " + mismatch.getMessage(),
          mismatch);
    }
  }

  private Result<Bytes> error(String code, Bytes body) {
    if (!ServiceException.isCode(code) || body.size() > ServiceException.MAX_BODY_BYTES) {
      return Result.failed(Failure.Kind.INVALID, "the service reported a malformed error");
    }
    details.setException(() -> ServiceErrors.received(code, body, services.types()));
    return Result.failed(Failure.Kind.SERVICE_ERROR, code);
  }
}
