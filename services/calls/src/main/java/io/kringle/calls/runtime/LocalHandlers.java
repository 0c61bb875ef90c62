package io.kringle.calls.runtime;

import io.kringle.CallContext;
import io.kringle.Headers;
import io.kringle.HostedName;
import io.kringle.calls.messages.ServiceResponse;
import io.kringle.common.Failure;
import io.kringle.common.HandlerProgress;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Envelope;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.AdmissionController;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.node.spi.observe.ApiOperation;
import io.kringle.node.spi.observe.HandlerCall;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the application's service handlers on this node.
 *
 * <p>Invariant: every request passes the {@link AdmissionController}, and no handler starts after
 * the caller is known to have given up.
 */
final class LocalHandlers {
  static final Result<ServiceResponse> ABANDONED =
      Result.failed(Failure.Kind.OVERLOADED, "the caller gave up before the handler started");

  private static final Result<ServiceResponse> INTERRUPTED =
      Result.failed(
          Failure.Kind.OUTCOME_UNKNOWN, "its host has stopped before the handler had finished");

  /** The maximum number of substitutes that a rejection names. */
  private static final int OTHERS = 3;

  private final CallQueue calls;
  private final AdmissionController admission;
  private final HandlerResults results;
  private final Handlers handlers;

  /**
   * Requests that wait for admission by the current instance. They are released if it ends first.
   */
  private final Set<Answer> asking;

  /** The handler of one service, on serialized requests. */
  @FunctionalInterface
  interface Handler {
    /** Handles a request; {@code call} creates its context on demand. */
    CompletionStage<byte[]> answer(byte[] request, Supplier<CallContext> call);
  }

  /** A service that is registered on this node. */
  record Service(
      Handler answering,
      ServiceOptions options,
      CallMessage.HostedOptions forOwners,
      Executor where,
      int threads,
      BiConsumer<HandlerCall, Throwable> logFailure) {}

  LocalHandlers(NodeContext context, Set<Answer> asking) {
    this.asking = asking;
    calls = context.calls();
    admission = context.admission();
    handlers = context.handlers();
    results = new HandlerResults(context.meters(), context.payloadTypes());
  }

  /**
   * Runs a request once it is admitted. It holds its resources until its handler ends.
   *
   * @param given receives the result once, in a step of the node
   */
  void admit(IncomingCall job, Service service, Consumer<Result<ServiceResponse>> given) {
    asking.add(job.answer());
    progressOf(job).offered(job.clock().getAsLong());
    long within = Math.max(1, job.timeLeft().toMillis());
    Thread loop = Thread.currentThread();
    AtomicBoolean isEntering = new AtomicBoolean(true);
    // An immediate decision, the common case, needs no further step.
    Executor inStep =
        task -> {
          if (isEntering.get() && loop.equals(Thread.currentThread())) {
            task.run();
          } else {
            calls.enter(job.stack(), task);
          }
        };
    Runnable withdraw =
        admission.enter(
            new AdmissionController.Request(
                job.request().service(),
                service.options().needs(),
                job.request().priority(),
                within,
                job.request().withinMillis() - within,
                service.threads(),
                job.request().once(),
                permit -> {
                  job.answer().whenReleased(permit::release);
                  inStep.execute(() -> handle(job, service, permit, given));
                },
                refusal -> inStep.execute(() -> refuse(job, service, refusal, given))));
    isEntering.set(false);
    job.answer().whenCancelled(withdraw);
  }

  private static void refuse(
      IncomingCall job,
      Service service,
      AdmissionController.Refusal refusal,
      Consumer<Result<ServiceResponse>> given) {
    Peer self = job.stack().ring().self();
    List<Peer> others = service.options().isAnywhere() ? others(job.stack(), job.key()) : List.of();
    if (!job.answer().isCancelled()) {
      long retryMillis = Math.max(1, refusal.retryAfter().toMillis());
      job.answer()
          .refuseWith(
              Failure.Kind.OVERLOADED,
              new CallMessage.ServiceRefused(self, refusal.reason(), retryMillis, others));
    }
    given.accept(Result.failed(Failure.Kind.OVERLOADED, refusal.reason()));
  }

  /** Returns the members that would own a key without this node, in order. */
  static List<Peer> others(ProtocolStack stack, Id key) {
    return stack.ring().leafSet().closest(key, OTHERS + 1).stream()
        .filter(node -> !node.equals(stack.ring().self()))
        .limit(OTHERS)
        .toList();
  }

  private void handle(
      IncomingCall job,
      Service service,
      AdmissionController.Permit permit,
      Consumer<Result<ServiceResponse>> given) {
    asking.remove(job.answer());
    HandlerProgress progress = progressOf(job);
    CompletableFuture<Void> cancelled = new CompletableFuture<>();
    if (!job.request().once()) {
      // The call's own threads may all be busy with handlers that wait for this.
      job.answer()
          .alsoWhenCancelled(
              () -> handlers.run("a cancelled call", () -> cancelled.complete(null)));
    }
    Consumer<Result<ServiceResponse>> done =
        result -> {
          job.answer().release();
          calls.enter(job.stack(), () -> given.accept(result));
        };
    service.where().execute(() -> run(job, service, permit, new Run(progress, cancelled, done)));
  }

  private static HandlerProgress progressOf(IncomingCall job) {
    return job.stack()
        .layer(Hosts.class)
        .progress(HostedName.Kind.SERVICE, job.request().service());
  }

  /** Where a running call reports to, and how it learns of its cancellation. */
  private record Run(
      HandlerProgress progress,
      CompletionStage<Void> cancelled,
      Consumer<Result<ServiceResponse>> done) {}

  /** Calls the handler on this thread, and {@code done} once, on any thread. */
  private void run(IncomingCall job, Service service, AdmissionController.Permit permit, Run run) {
    Consumer<Result<ServiceResponse>> done = run.done();
    if (job.answer().isCancelled() || job.timeLeft().isZero()) {
      done.accept(ABANDONED);
      return;
    }
    long now = job.clock().getAsLong();
    job.answer().timing.start(now);
    Duration timeout = job.timeLeft();
    run.progress().begun(now, timeout);
    CallMessage.ServiceRequest sent = job.request();
    Envelope request = Envelope.open(sent.payload());
    HandlerCall observed =
        HandlerCall.ofRequest(
            ApiOperation.call("ask", sent.service(), sent.key()), sent.id(), request.headers());
    Supplier<CompletionStage<byte[]>> handler =
        () ->
            service
                .answering()
                .answer(request.payload(), () -> describe(job, request.headers(), run.cancelled()));
    HandlerResults.HandledCall call =
        new HandlerResults.HandledCall(
            job.caller(), sent, thrown -> service.logFailure().accept(observed, thrown));
    Handlers.call(
        () -> {
          Handlers.stageOf(() -> calls.tracing().callAsync(observed, handler))
              .whenComplete((reply, failure) -> {
                if (failure != null && job.answer().isCancelled()) {
                  run.progress().cancelled(job.timeLeft(), timeout);
                } else if (failure == null || ApiFailures.unfinished(failure).isEmpty()) {
                  run.progress().finished();
                }
                done.accept(
                    failure != null && handlers.isInterrupted()
                        ? INTERRUPTED
                        : results.of(call, reply, failure));
              });
          permit.releaseThread();
        },
        error -> done.accept(results.failed(call, error)));
  }

  private static CallContext describe(
      IncomingCall job, Headers headers, CompletionStage<Void> cancelled) {
    CallMessage.ServiceRequest request = job.request();
    return new CallContext(
        request.key().isEmpty() ? job.key().toString() : request.key(),
        request.id(),
        job.caller().toString(),
        job.timeLeft(),
        headers,
        cancelled);
  }
}
