package io.kringle.calls.runtime;

import io.kringle.CallContext;
import io.kringle.CallOptions;
import io.kringle.calls.messages.ServiceResponse;
import io.kringle.calls.protocol.IdempotencyStore;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.HeapShares;
import io.kringle.common.Result;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.MemberOnly;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.AdmissionController;
import io.kringle.node.spi.admission.InFlightRequests;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.routing.Delivery;
import io.kringle.routing.Responder;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Dispatches incoming requests to the application's services, and sends the responses.
 *
 * <p>Invariant: the number and total size of unanswered requests are within the configured limits,
 * of which no service can take all. Every request passes the {@link AdmissionController}, and no
 * handler starts after the caller is known to have given up.
 */
final class ServiceDispatcher {
  private static final Logger LOG = Logs.get(ServiceDispatcher.class);

  /** The maximum number of substitutes that a rejection names. */
  private static final int OTHERS = 3;

  private static final Duration MAX_CALL = CallOptions.MAX_TIMEOUT;

  private final Map<String, Service> services = new ConcurrentHashMap<>();
  private final CallQueue calls;
  private final MemberOnly memberOnly;
  private final FairShare share;
  private final AdmissionController admission;
  private final LongSupplier nanos;
  private final HandlerResults results;

  private final TransitTimes transit = new TransitTimes();

  /** The requests that the current instance has not answered. */
  private final Map<CallId, Answer> unanswered = new HashMap<>();

  /**
   * Requests that wait for admission by the current instance. They are released if it ends first.
   */
  private final Set<Answer> asking = new LinkedHashSet<>();

  private final InFlightRequests inFlight = new InFlightRequests();

  /** The boot id of the current instance, drawn on first use. */
  private long bootId = BootIds.UNKNOWN;

  /** The handler of one service, on serialized requests. */
  @FunctionalInterface
  interface Handler {
    /** Handles a request; {@code call} creates its context on demand. */
    CompletionStage<byte[]> answer(byte[] request, Supplier<CallContext> call);
  }

  private record Service(
      Handler answering,
      ServiceOptions options,
      Executor where,
      int threads,
      Consumer<Throwable> logFailure) {}

  private record CallId(Id caller, long number) {}

  private record Job(
      ProtocolStack stack,
      Id key,
      Id caller,
      Service service,
      CallMessage.ServiceRequest request,
      long deadline,
      Answer answer) {}

  ServiceDispatcher(NodeContext context, CallsConfig limits) {
    calls = context.calls();
    memberOnly = context.memberOnly();
    long maxBytes = Math.min(limits.requestBytes(), HeapShares.SERVICE_REQUESTS.bytes());
    share = new FairShare(limits.requests(), maxBytes);
    admission = context.admission();
    nanos = context.loopClock()::nanos;
    results = new HandlerResults(context.meters(), context.payloadTypes());
  }

  /** Adds a service, or returns false if its name is taken. */
  boolean add(String service, Handler answering, ServiceOptions options, Handlers where) {
    memberOnly.require(
        "a client owns no keys, so it cannot serve '"
            + service
            + "'; register the service on the members, or accept anycasts or tasks instead");
    String name = "service '" + service + "'";
    Service added =
        new Service(
            answering,
            options,
            where.concurrent(name),
            where.defaultConcurrency(),
            thrown -> where.failed(name, thrown));
    return services.putIfAbsent(service, added) == null;
  }

  void remove(String service, Handler answering) {
    services.computeIfPresent(
        service, (name, entry) -> entry.answering() == answering ? null : entry);
  }

  /**
   * Redirects further requests to the next owners of their keys, so that callers do not wait while
   * this node stops. Completes when all earlier requests are answered.
   */
  CompletionStage<Void> stop() {
    return inFlight.stop();
  }

  void attach(ProtocolStack stack) {
    if (!memberOnly.isAllowed() && !services.isEmpty()) {
      LOG.warn(
          "this node has become a client, so no calls reach its services {}", services.keySet());
    }
    asking.forEach(Answer::release);
    asking.forEach(Answer::cancel);
    asking.clear();
    unanswered.clear();
    inFlight.forget();
    bootId = BootIds.UNKNOWN;
    stack
        .routing()
        .onDeliver(
            CallMessage.ServiceRequest.class,
            (delivery, request, responder) -> serve(stack, delivery, request, responder));
    stack.routing().onDeliver(CallMessage.CancelRequest.class, this::cancel);
  }

  private void cancel(Delivery delivery, CallMessage.CancelRequest request, Responder responder) {
    Answer answer = unanswered.get(new CallId(delivery.origin().id(), request.number()));
    if (answer != null) {
      answer.cancel();
    }
    responder.fail(Failure.Kind.INVALID, "a cancellation has no response");
  }

  private void serve(
      ProtocolStack stack,
      Delivery delivery,
      CallMessage.ServiceRequest request,
      Responder responder) {
    Service service = services.get(request.service());
    if (request.isForMember() && !delivery.key().equals(stack.ring().self().id())) {
      responder.fail(Failure.Kind.NOT_FOUND, "another node owns the member's id");
    } else if (inFlight.isStopping()) {
      responder.reply(stopping(stack, delivery.key()));
    } else if (service == null) {
      responder.fail(
          Failure.Kind.NO_SERVICE,
          "node "
              + stack.ring().self()
              + " has no service '"
              + request.service()
              + "'; register it on every member");
    } else if (request.once() && !service.options().remembers()) {
      responder.fail(
          Failure.Kind.INVALID,
          "service '"
              + request.service()
              + "' is not deduplicated, so it accepts no idempotency key");
    } else if (!service.options().needs().isEmpty() && !isAddressee(stack, request)) {
      responder.reply(new CallMessage.Misdirected(stack.ring().self(), bootId));
    } else if (inFlight.tryBegin()) {
      accept(stack, delivery, service, request, responder);
    } else {
      responder.reply(stopping(stack, delivery.key()));
    }
  }

  private CallMessage.ServiceStopping stopping(ProtocolStack stack, Id key) {
    return new CallMessage.ServiceStopping(stack.ring().self(), bootId, others(stack, key));
  }

  private static List<Peer> others(ProtocolStack stack, Id key) {
    return stack.ring().leafSet().closest(key, OTHERS + 1).stream()
        .filter(node -> !node.equals(stack.ring().self()))
        .limit(OTHERS)
        .toList();
  }

  private boolean isAddressee(ProtocolStack stack, CallMessage.ServiceRequest request) {
    if (bootId == BootIds.UNKNOWN) {
      bootId = BootIds.draw(stack);
    }
    return request.addressee() == bootId || request.addressee() == BootIds.ANY;
  }

  private void accept(
      ProtocolStack stack,
      Delivery delivery,
      Service service,
      CallMessage.ServiceRequest request,
      Responder responder) {
    Id caller = delivery.origin().id();
    long now = nanos.getAsLong();
    long within = TimeUnit.MILLISECONDS.toNanos(request.withinMillis());
    long left = within - transit.delay(caller, request, now);
    if (left <= 0) {
      responder.reply(new CallMessage.Expired());
      inFlight.end();
    } else if (share.tryTake(request.service(), request.size())) {
      Answer answer = new Answer(responder, () -> share.release(request.service(), request.size()));
      Job job = new Job(stack, delivery.key(), caller, service, request, now + left, answer);
      unanswered.put(new CallId(caller, request.number()), answer);
      if (service.options().remembers() && !request.id().isEmpty()) {
        admitOnce(job);
      } else {
        admit(job, result -> respond(job, result));
      }
    } else {
      responder.fail(
          Failure.Kind.OVERLOADED,
          "node " + stack.ring().self() + " is overloaded: " + share.describe(request.service()));
      inFlight.end();
    }
  }

  private void respond(Job job, Result<ServiceResponse> result) {
    asking.remove(job.answer());
    unanswered.remove(new CallId(job.caller(), job.request().number()), job.answer());
    job.answer().give(result);
    inFlight.end();
  }

  private Duration timeLeft(Job job) {
    return Duration.ofNanos(Math.max(0, job.deadline() - nanos.getAsLong()));
  }

  private CallContext describe(Job job) {
    CallMessage.ServiceRequest request = job.request();
    return new CallContext(
        request.key().isEmpty() ? job.key().toString() : request.key(),
        request.id(),
        job.caller().toString(),
        timeLeft(job));
  }

  /** Requests admission only if the handler must run, not if a stored response is replayed. */
  private void admitOnce(Job job) {
    CallMessage.ServiceRequest request = job.request();
    ServiceOptions options = job.service().options();
    long within = Math.min(Math.max(1, timeLeft(job).toMillis()), MAX_CALL.toMillis());
    asking.add(job.answer());
    job.stack()
        .layer(IdempotencyStore.class)
        .once(
            request.key(),
            request.service() + '\n' + request.id(),
            new IdempotencyStore.Policy(
                options.keep(), options.isIdempotent(), Duration.ofMillis(within)),
            given -> admit(job, given),
            result -> respond(job, result));
  }

  /** Runs a request once it is admitted. It holds its resources until its handler ends. */
  private void admit(Job job, Consumer<Result<ServiceResponse>> given) {
    asking.add(job.answer());
    long within = Math.max(1, timeLeft(job).toMillis());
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
                job.service().options().needs(),
                job.request().priority(),
                within,
                job.request().withinMillis() - within,
                job.service().threads(),
                job.request().once(),
                permit -> {
                  job.answer().whenReleased(permit::release);
                  inStep.execute(() -> handle(job, permit, given));
                },
                refusal -> inStep.execute(() -> refuse(job, refusal, given))));
    isEntering.set(false);
    job.answer().whenCancelled(withdraw);
  }

  private static void refuse(
      Job job, AdmissionController.Refusal refusal, Consumer<Result<ServiceResponse>> given) {
    Peer self = job.stack().ring().self();
    List<Peer> others =
        job.service().options().isAnywhere() ? others(job.stack(), job.key()) : List.of();
    if (!job.answer().isCancelled()) {
      long retryMillis = Math.max(1, refusal.retryAfter().toMillis());
      job.answer()
          .refuseWith(new CallMessage.ServiceRefused(self, refusal.reason(), retryMillis, others));
    }
    given.accept(Result.failed(Failure.Kind.OVERLOADED, refusal.reason()));
  }

  /** Runs the handler, and passes its result to {@code given} in a step of the node. */
  private void handle(
      Job job, AdmissionController.Permit permit, Consumer<Result<ServiceResponse>> given) {
    asking.remove(job.answer());
    Consumer<Result<ServiceResponse>> done =
        result -> {
          job.answer().release();
          calls.enter(job.stack(), () -> given.accept(result));
        };
    job.service().where().execute(() -> run(job, permit, done));
  }

  /** Calls the handler on this thread, and {@code done} once, on any thread. */
  private void run(
      Job job, AdmissionController.Permit permit, Consumer<Result<ServiceResponse>> done) {
    if (job.answer().isCancelled() || timeLeft(job).isZero()) {
      done.accept(
          Result.failed(Failure.Kind.OVERLOADED, "the caller gave up before the handler started"));
      return;
    }
    Service service = job.service();
    byte[] request = job.request().payload().array();
    HandlerResults.HandledCall call =
        new HandlerResults.HandledCall(job.caller(), job.request(), service.logFailure());
    Handlers.call(
        () -> {
          Handlers.stageOf(() -> service.answering().answer(request, () -> describe(job)))
              .whenComplete((reply, failure) -> done.accept(results.of(call, reply, failure)));
          permit.releaseThread();
        },
        error -> done.accept(results.failed(call, error)));
  }

  int waiting() {
    return share.requests();
  }
}
