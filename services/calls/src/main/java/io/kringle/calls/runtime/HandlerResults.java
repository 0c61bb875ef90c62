package io.kringle.calls.runtime;

import io.kringle.calls.messages.ServiceResponse;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.ServiceErrors;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.ring.Id;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns what a service's handler returns or throws into the result of the call, and counts expected
 * errors apart from failures. Thread-safe.
 */
final class HandlerResults {

  private final PayloadTypes types;
  private final Counter errors;
  private final Counter failures;

  /** The call that a handler has handled, and the log for its exception. */
  record HandledCall(Id caller, CallMessage.ServiceRequest request, Consumer<Throwable> log) {}

  HandlerResults(MeterRegistry registry, PayloadTypes types) {
    this.types = types;
    errors = registry.counter("kringle.service.errors");
    failures = registry.counter("kringle.service.failures");
  }

  Result<ServiceResponse> of(
      HandledCall call, byte @Nullable [] reply, @Nullable Throwable thrown) {
    if (thrown instanceof MalformedRequestException) {
      return Result.failed(Failure.Kind.INVALID, "invalid request: " + thrown.getMessage());
    }
    if (thrown != null) {
      return ServiceErrors.outcome(thrown, types, this::expected, bug -> logged(call, bug));
    }
    if (reply == null) {
      failures.increment();
      return Result.failed(Failure.Kind.REFUSED, "the service failed: it returned no response");
    }
    return Result.ok(ServiceResponse.of(Bytes.of(reply)));
  }

  private Result<ServiceResponse> expected(String code, Bytes body) {
    errors.increment();
    return Result.ok(new ServiceResponse(body, code));
  }

  private Result<ServiceResponse> logged(HandledCall call, Throwable thrown) {
    call.log().accept(thrown);
    return failed(call, thrown);
  }

  /** Returns the result for an exception that is logged elsewhere. */
  Result<ServiceResponse> failed(HandledCall call, Throwable thrown) {
    failures.increment();
    String message = "the service failed: " + ApiFailures.reason(thrown);
    if (!ApiFailures.isRelayed(thrown)) {
      LocalCauses.put(
          new LocalCauses.FailedCall(call.caller(), call.request(), message),
          ApiFailures.cause(thrown));
    }
    Failure.Kind kind =
        ApiFailures.unfinished(thrown)
            .map(
                work -> work.hasStarted() ? Failure.Kind.OUTCOME_UNKNOWN : Failure.Kind.UNAVAILABLE)
            .orElse(Failure.Kind.REFUSED);
    return Result.failed(kind, message);
  }
}
