package io.kringle.calls.runtime;

import io.kringle.CallOptions;
import io.kringle.HostedName;
import io.kringle.ServiceException;
import io.kringle.calls.messages.ServiceResponse;
import io.kringle.calls.runtime.CallMessage.CancelRequest;
import io.kringle.calls.runtime.CallMessage.Expired;
import io.kringle.calls.runtime.CallMessage.HostedOptions;
import io.kringle.calls.runtime.CallMessage.HostedRequest;
import io.kringle.calls.runtime.CallMessage.NoHost;
import io.kringle.calls.runtime.CallMessage.ServiceRefused;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Passes the calls for this node's keys to other nodes that host their services. Used in steps of
 * the node.
 *
 * <p>Invariants: a call goes to a second host only after the first has reported that it did
 * nothing. After the loss of a host, the caller repeats the call unless that could break the
 * service's deduplication.
 */
final class HostedCalls {
  private static final int MAX_OTHERS = 3;

  /** The time by which a deduplicated call may outlast its caller, who may retry. */
  private static final Duration MAX_OVERRUN = Duration.ofHours(1);

  private final CallQueue calls;
  private final LongSupplier numbers;
  private final RetryBudget budget;

  /** {@code numbers} is the source of the numbers of all calls that this node sends. */
  HostedCalls(NodeContext context, LongSupplier numbers) {
    calls = context.calls();
    this.numbers = numbers;
    budget = new RetryBudget(context.meters());
  }

  /** Returns the options of a host; those of a plain service if it has sent something else. */
  static HostedOptions options(Hosts.Host host) {
    return host.options() instanceof HostedOptions options
        ? options
        : ServiceOptions.DEFAULT.forOwners();
  }

  /** Passes a call to the current host of its key. {@code done} runs once. */
  void pass(IncomingCall call, HostedOptions options, Consumer<Result<ServiceResponse>> done) {
    if (options.isAnywhere()) {
      budget.earn(call.request().service());
    }
    new Attempts(call, options, done).begin();
  }

  private final class Attempts {
    private final IncomingCall call;
    private final HostedOptions options;
    private final Consumer<Result<ServiceResponse>> done;
    private final Hosts hosts;
    private final List<Peer> overloaded = new ArrayList<>(0);

    Attempts(IncomingCall call, HostedOptions options, Consumer<Result<ServiceResponse>> done) {
      this.call = call;
      this.options = options;
      this.done = done;
      hosts = call.stack().layer(Hosts.class);
    }

    void begin() {
      next().ifPresentOrElse(host -> send(host, false), this::withoutHost);
    }

    private Optional<Hosts.Host> next() {
      return hosts.choose(
          HostedName.Kind.SERVICE, call.request().service(), call.key(), overloaded);
    }

    private void send(Hosts.Host host, boolean resetsClock) {
      Duration left = call.timeLeft();
      if (call.answer().isCancelled() || left.isZero()) {
        done.accept(LocalHandlers.ABANDONED);
        return;
      }
      call.answer().timing.start(call.clock().getAsLong());
      long number = numbers.getAsLong();
      CallMessage.ServiceRequest request =
          call.request().passedOn(number, left, call.clock().getAsLong(), resetsClock);
      call.answer()
          .whenCancelled(() -> calls.enter(call.stack(), () -> cancel(host.peer(), number)));
      host.ask(
          new HostedRequest(call.key(), call.caller(), request),
          options.remembers() ? left.plus(MAX_OVERRUN) : left,
          result ->
              result.ifOkOrElse(response -> answered(host, response, resetsClock), this::failed),
          this::lost);
    }

    private void cancel(Peer host, long number) {
      call.stack().routing().ask(host, new CancelRequest(number), AskOptions.DEFAULT, any -> {});
    }

    private void answered(Hosts.Host host, Message response, boolean hasResetClock) {
      if (response instanceof ServiceResponse given && isValid(given)) {
        done.accept(Result.ok(given));
      } else if (response instanceof ServiceRefused refusal) {
        refused(host.peer(), refusal);
      } else if (response instanceof NoHost gone && gone.isInDoubt()) {
        lost(gone.reason());
      } else if (response instanceof NoHost withdrawn) {
        retry(Failure.Kind.UNAVAILABLE, withdrawn.reason());
      } else if (!(response instanceof Expired)) {
        String reason = "host " + host.peer() + " sent an invalid response";
        done.accept(Result.failed(Failure.Kind.REFUSED, reason));
      } else if (hasResetClock) {
        done.accept(LocalHandlers.ABANDONED);
      } else {
        send(host, true);
      }
    }

    private static boolean isValid(ServiceResponse response) {
      return response.errorCode().isEmpty() || ServiceException.isCode(response.errorCode());
    }

    private void refused(Peer host, ServiceRefused refusal) {
      overloaded.add(host);
      Optional<Hosts.Host> other =
          options.isAnywhere() && overloaded.size() <= MAX_OTHERS ? next() : Optional.empty();
      if (other.isPresent() && budget.spend(call.request().service())) {
        send(other.get(), false);
        return;
      }
      long retryMillis =
          Math.max(1, Math.min(refusal.retryMillis(), CallOptions.MAX_TIMEOUT.toMillis()));
      end(
          Failure.of(Failure.Kind.OVERLOADED, refusal.reason()),
          new ServiceRefused(host, refusal.reason(), retryMillis, List.of()));
    }

    private void failed(Failure failure) {
      switch (failure.kind()) {
        case NO_SERVICE -> retry(Failure.Kind.UNAVAILABLE, failure.message());
        case TIMEOUT ->
            done.accept(
                Result.failed(
                    options.remembers() ? Failure.Kind.OUTCOME_UNKNOWN : failure.kind(),
                    failure.message()));
        case INVALID, OVERLOADED, UNAVAILABLE, OUTCOME_UNKNOWN, TOO_LARGE ->
            done.accept(Result.failed(failure));
        default -> done.accept(Result.failed(Failure.Kind.REFUSED, failure.message()));
      }
    }

    private void withoutHost() {
      retry(
          Failure.Kind.UNAVAILABLE,
          hosts.explainAbsence(HostedName.Kind.SERVICE, call.request().service()));
    }

    private void lost(String reason) {
      if (!options.mayRepeat()) {
        done.accept(Result.failed(Failure.Kind.OUTCOME_UNKNOWN, reason));
      } else {
        retry(Failure.Kind.OUTCOME_UNKNOWN, reason);
      }
    }

    private void retry(Failure.Kind kind, String reason) {
      end(Failure.of(kind, reason), new NoHost(reason, kind == Failure.Kind.OUTCOME_UNKNOWN));
    }

    private void end(Failure failure, CallMessage response) {
      call.answer().refuseWith(failure.kind(), response);
      done.accept(Result.failed(failure));
    }
  }
}
