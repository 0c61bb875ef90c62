package io.kringle.calls.runtime;

import io.kringle.Headers;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.calls.messages.ServiceResponse;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.Envelope;
import io.kringle.node.spi.FailureDetails;
import io.kringle.node.spi.OutgoingRequests;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.node.spi.observe.ApiOperation;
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

  /** The destination of a call, which has no key if it is addressed to an id. */
  record Target(Id id, Optional<String> key, String service, boolean isMember) {}

  /** Like {@link io.kringle.CallOptions}, but with the longer timeouts of a call to an id. */
  record Options(
      Duration timeout,
      Optional<String> idempotencyKey,
      int priority,
      Headers headers,
      long fingerprint) {}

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
    ApiOperation operation = ApiOperation.call("ask", target.service(), target.key().orElse(""));
    KringleFuture<Bytes> answered =
        services
            .calls()
            .tracing()
            .send(
                operation,
                options.headers(),
                headers -> start(operation, Envelope.seal(headers, payload)));
    return services.calls().decode(answered, answer, this::decode);
  }

  private KringleFuture<Bytes> start(ApiOperation operation, Bytes stored) {
    var charge = new OutgoingRequests.Charge(target.service(), Optional.empty(), stored.size());
    return services
        .requests()
        .send(
            operation,
            Lane.NONE,
            charge,
            details::exception,
            (stack, done) -> send(stack, stored, done));
  }

  private Runnable send(ProtocolStack stack, Bytes stored, Consumer<Result<Bytes>> done) {
    CallMessage.ServiceRequest request = request(stack, stored);
    return services
        .outgoing()
        .call(
            stack,
            target.id(),
            request,
            details::setRetryAfter,
            reply -> done.accept(received(stack.ring().self().id(), request, reply)));
  }

  private CallMessage.ServiceRequest request(ProtocolStack stack, Bytes stored) {
    String id =
        target.key().isEmpty()
            ? ""
            : options.idempotencyKey().orElseGet(() -> stack.drawId().toString());
    return new CallMessage.ServiceRequest(
        target.service(),
        stored,
        target.key().orElse(""),
        id,
        Math.max(1, options.timeout().toMillis()),
        options.idempotencyKey().isPresent(),
        options.priority(),
        BootIds.ANY,
        services.outgoing().nextNumber(),
        begun,
        false,
        target.isMember(),
        options.fingerprint());
  }

  private Result<Bytes> received(
      Id self, CallMessage.ServiceRequest request, Result<Message> reply) {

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
      return details.serviceError(given.errorCode(), given.payload(), services.types());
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
}
