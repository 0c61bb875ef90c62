package io.kringle.calls.runtime;

import io.kringle.CallOptions;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleService;
import io.kringle.KringleServices;
import io.kringle.Registration;
import io.kringle.ServiceException;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.FailureDetails;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.json.MalformedEntityException;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Result;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Implements {@link KringleServices}: registers handlers and sends requests.
 *
 * @param inFlight the outgoing calls that a graceful stop waits for
 */
record LiveServices(
    CallQueue calls,
    ServiceDispatcher dispatcher,
    Handlers handlers,
    ServiceCalls outgoing,
    InFlightRequests inFlight,
    PayloadTypes types)
    implements KringleServices {

  @Override
  public KringleServices onLoop() {
    return new LiveServices(calls, dispatcher, handlers.onLoop(), outgoing, inFlight, types);
  }

  /**
   * Redirects further requests to other nodes. Completes when all earlier incoming and outgoing
   * requests have finished.
   */
  CompletionStage<Void> stop() {
    return dispatcher.stop().runAfterBoth(inFlight.stop(), () -> {});
  }

  @Override
  public <Q, A> KringleService<Q, A> service(String name, Class<Q> request, Class<A> answer) {
    return new LiveService<>(
        this,
        Objects.requireNonNull(name),
        types.of(request),
        types.of(answer),
        ServiceOptions.DEFAULT);
  }

  Registration register(
      String service, ServiceOptions options, ServiceDispatcher.Handler answering) {
    if (!dispatcher.add(service, answering, options, handlers)) {
      throw new IllegalArgumentException(
          "service '" + service + "' is already registered on this node");
    }
    return () -> dispatcher.remove(service, answering);
  }

  @Override
  public KringleFuture<byte[]> askId(String id, String service, byte[] request, Duration timeout) {
    return calls.validating(
        () -> {
          CallMessage.ServiceRequest message =
              new CallMessage.ServiceRequest(
                  Objects.requireNonNull(service), Bytes.of(Arguments.bytes(request)));
          return ask(Id.ofHex(id), stack -> message, timeout, bytes -> bytes);
        });
  }

  /**
   * Sends a request to the owner of a key.
   *
   * @param answer deserializes the response, or throws {@link MalformedEntityException}
   */
  <A> KringleFuture<A> call(
      String key, String service, byte[] request, CallOptions how, Function<byte[], A> answer) {
    return ask(
        Id.ofKey(key),
        stack ->
            new CallMessage.ServiceRequest(
                service,
                Bytes.of(request),
                key,
                how.idempotencyKey().orElseGet(() -> stack.drawId().toString()),
                how.timeout().toMillis(),
                how.idempotencyKey().isPresent(),
                how.priority(),
                BootIds.ANY),
        how.timeout(),
        answer);
  }

  private <A> KringleFuture<A> ask(
      Id id,
      Function<ProtocolStack, CallMessage.ServiceRequest> message,
      Duration timeout,
      Function<byte[], A> answer) {
    Duration within = Arguments.timeout(timeout);
    FailureDetails details = new FailureDetails();
    KringleFuture<A> answered =
        calls.<A>ask(
            "ask",
            details::exception,
            (stack, done) -> {
              CallMessage.ServiceRequest request = message.apply(stack);
              outgoing.call(
                  stack,
                  id,
                  request,
                  within,
                  details::setRetryAfter,
                  reply -> {
                    if (reply instanceof Result.Failed<Message> failed) {
                      Id self = stack.ring().self().id();
                      LocalCauses.get(
                              new LocalCauses.FailedCall(self, request, failed.failure().message()))
                          .ifPresent(details::setCause);
                    }
                    done.accept(reply.then(each -> read(each, answer, details)));
                  });
            });
    if (inFlight.tryBegin()) {
      answered.whenComplete((value, failure) -> inFlight.end());
    }
    return answered;
  }

  private <A> Result<A> read(Message reply, Function<byte[], A> answer, FailureDetails details) {
    if (!(reply instanceof CallMessage.ServiceReply given)) {
      return Result.failed(Failure.Kind.INVALID, "unexpected response from a service: " + reply);
    }
    if (!given.errorCode().isEmpty()) {
      return error(given.errorCode(), given.payload(), details);
    }
    try {
      return Result.ok(answer.apply(given.payload().array()));
    } catch (MalformedEntityException mismatch) {
      return Result.failed(
          Failure.Kind.INVALID, "invalid response from the service: " + mismatch.getMessage());
    }
  }

  private <A> Result<A> error(String code, Bytes body, FailureDetails details) {
    if (!ServiceException.isCode(code) || body.size() > ServiceException.MAX_BODY_BYTES) {
      return Result.failed(Failure.Kind.INVALID, "the service reported a malformed error");
    }
    details.setException(() -> ServiceException.received(code, body.array(), this::readErrorBody));
    return Result.failed(Failure.Kind.SERVICE_ERROR, code);
  }

  private Object readErrorBody(byte[] body, Class<?> type) {
    try {
      return types.of(type).read(body);
    } catch (MalformedEntityException mismatch) {
      throw new KringleException(
          KringleException.Kind.INVALID, "invalid error body: " + mismatch.getMessage(), mismatch);
    }
  }
}
