package io.kringle.calls.runtime;

import io.kringle.CallContext;
import io.kringle.CallOptions;
import io.kringle.KringleException;
import io.kringle.calls.IdempotencyStore;
import io.kringle.calls.ServiceResponse;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.AdmissionController;
import io.kringle.ring.Failure;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
import io.kringle.routing.Delivery;
import io.kringle.routing.Responder;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches incoming requests to the application's services, and sends the responses.
 *
 * <p>Invariant: the number and total size of unanswered requests are within the configured limits.
 * Further requests are rejected.
 */
final class ServiceDispatcher {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceDispatcher.class);

  /** The maximum number of substitutes that a rejection names. */
  private static final int OTHERS = 3;

  private static final Duration MAX_CALL = CallOptions.MAX_TIMEOUT;

  private final Map<String, Service> services = new ConcurrentHashMap<>();
  private final CallQueue calls;
  private final CallsConfig limits;
  private final AdmissionController admission;
  private final LongSupplier nanos;
  private final HandlerResults results;

  private final AtomicInteger requests = new AtomicInteger();

  private final AtomicLong bytes = new AtomicLong();

  /**
   * Requests that wait for admission by the current instance. They are released if it ends first.
   */
  private final Set<Answer> asking = new HashSet<>();

  private final InFlightRequests inFlight = new InFlightRequests();

  /** The boot id of the current instance, drawn on first use. */
  private long bootId = BootIds.UNKNOWN;

  private volatile boolean isClient;

  /** The handler of one service, on serialized requests. */
  @FunctionalInterface
  interface Handler {
    /** Handles a request; {@code call} creates its context on demand. */
    CompletionStage<byte[]> answer(byte[] request, Supplier<CallContext> call);
  }

  private record Service(
      Handler answering, ServiceOptions options, Executor where, Consumer<Throwable> logFailure) {}

  private record Job(
      ProtocolStack stack,
      Id key,
      Id caller,
      Service service,
      CallMessage.ServiceRequest request,
      Supplier<CallContext> call,
      Answer answer) {}

  ServiceDispatcher(
      CallQueue calls,
      CallsConfig limits,
      AdmissionController admission,
      LongSupplier nanos,
      HandlerResults results,
      boolean isClient) {
    this.isClient = isClient;
    this.calls = calls;
    this.limits = limits;
    this.admission = admission;
    this.nanos = nanos;
    this.results = results;
  }

  /** Adds a service, or returns false if its name is taken. */
  boolean add(String service, Handler answering, ServiceOptions options, Handlers where) {
    if (isClient) {
      throw new KringleException(
          KringleException.Kind.INVALID,
          "a client owns no keys, so it cannot serve '"
              + service
              + "'; register the service on the members, or accept anycasts or tasks instead");
    }
    String name = "service '" + service + "'";
    Service added =
        new Service(
            answering, options, where.concurrent(name), thrown -> where.failed(name, thrown));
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
    isClient = stack.ring().self().isClient();
    if (isClient && !services.isEmpty()) {
      LOG.warn(
          "this node has become a client, so no calls reach its services {}", services.keySet());
    }
    asking.forEach(Answer::release);
    asking.clear();
    inFlight.forget();
    bootId = BootIds.UNKNOWN;
    stack
        .routing()
        .onDeliver(
            CallMessage.ServiceRequest.class,
            (delivery, request, responder) -> serve(stack, delivery, request, responder));
  }

  private void serve(
      ProtocolStack stack,
      Delivery delivery,
      CallMessage.ServiceRequest request,
      Responder responder) {
    Service service = services.get(request.service());
    if (inFlight.isStopping()) {
      responder.reply(stopping(stack, delivery.key()));
    } else if (service == null) {
      responder.fail(
          Failure.of(
              Failure.Kind.NO_SERVICE,
              "node " + stack.ring().self() + " has no service '" + request.service() + "'"));
    } else if (request.once() && !service.options().remembers()) {
      responder.fail(
          Failure.of(
              Failure.Kind.INVALID,
              "service '"
                  + request.service()
                  + "' is not deduplicated, so it accepts no idempotency key"));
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
    if (take(request.payload().size())) {
      long until = nanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(request.withinMillis());
      Answer answer = new Answer(responder, request.payload().size());
      Supplier<CallContext> call = () -> describe(delivery, request, until);
      Job job =
          new Job(stack, delivery.key(), delivery.origin().id(), service, request, call, answer);
      if (service.options().remembers() && !request.id().isEmpty()) {
        admitOnce(job);
      } else {
        admit(job, answer::give);
      }
    } else {
      responder.fail(
          Failure.of(
              Failure.Kind.OVERLOADED,
              "node "
                  + stack.ring().self()
                  + " is overloaded: "
                  + requests.get()
                  + " requests of "
                  + bytes.get()
                  + " bytes are in flight"));
      inFlight.end();
    }
  }

  /**
   * Counts a request; false if it is over a limit. A single request is never too large. Called in
   * steps of the node only.
   */
  private boolean take(int size) {
    if (requests.get() >= limits.requests()
        || (requests.get() > 0 && bytes.get() + size > limits.requestBytes())) {
      return false;
    }
    requests.incrementAndGet();
    bytes.addAndGet(size);
    return true;
  }

  private CallContext describe(Delivery delivery, CallMessage.ServiceRequest request, long until) {
    return new CallContext(
        request.key().isEmpty() ? delivery.key().toString() : request.key(),
        request.id(),
        delivery.origin().id().toString(),
        Duration.ofNanos(Math.max(0, until - nanos.getAsLong())));
  }

  /** Requests admission only if the handler must run, not if a stored response is replayed. */
  private void admitOnce(Job job) {
    CallMessage.ServiceRequest request = job.request();
    ServiceOptions options = job.service().options();
    long within = Math.min(Math.max(1, request.withinMillis()), MAX_CALL.toMillis());
    asking.add(job.answer());
    CallsLayer.replies(job.stack())
        .once(
            request.key(),
            request.service() + '\n' + request.id(),
            new IdempotencyStore.Memory(
                options.keep(), options.isIdempotent(), Duration.ofMillis(within)),
            given -> admit(job, given),
            job.answer()::give);
  }

  /** Runs a request once it is admitted. It holds its resources until its handler ends. */
  private void admit(Job job, Consumer<Result<ServiceResponse>> given) {
    if (job.service().options().needs().isEmpty()) {
      handle(job, given);
      return;
    }
    asking.add(job.answer());
    admission.enter(
        new AdmissionController.Request(
            job.request().service(),
            job.service().options().needs(),
            job.request().priority(),
            job.request().withinMillis(),
            end -> {
              job.answer().whenReleased(end);
              calls.enter(job.stack(), () -> handle(job, given));
            },
            refusal -> calls.enter(job.stack(), () -> refuse(job, refusal, given))));
  }

  private static void refuse(
      Job job, AdmissionController.Refusal refusal, Consumer<Result<ServiceResponse>> given) {
    Peer self = job.stack().ring().self();
    List<Peer> others =
        job.service().options().isAnywhere() ? others(job.stack(), job.key()) : List.of();
    job.answer().refusal =
        new CallMessage.ServiceRefused(
            self, refusal.reason(), Math.max(1, refusal.retryAfter().toMillis()), others);
    given.accept(Result.failed(Failure.Kind.OVERLOADED, refusal.reason()));
  }

  /** Runs the handler, and passes its result to {@code given} in a step of the node. */
  private void handle(Job job, Consumer<Result<ServiceResponse>> given) {
    asking.remove(job.answer());
    begin(
        job,
        result -> {
          job.answer().release();
          calls.enter(job.stack(), () -> given.accept(result));
        });
  }

  /** Runs the handler, and calls {@code done} once, on any thread. */
  private void begin(Job job, Consumer<Result<ServiceResponse>> done) {
    Service service = job.service();
    byte[] request = job.request().payload().array();
    HandlerResults.HandledCall call =
        new HandlerResults.HandledCall(job.caller(), job.request(), service.logFailure());
    service
        .where()
        .execute(
            () ->
                Handlers.call(
                    () ->
                        Handlers.stageOf(() -> service.answering().answer(request, job.call()))
                            .whenComplete(
                                (reply, failure) -> done.accept(results.of(call, reply, failure))),
                    error -> done.accept(results.failed(call, error))));
  }

  int waiting() {
    return requests.get();
  }

  /** The pending response to one request. It counts against the limits until it is released. */
  private final class Answer {
    private final Responder responder;
    private final int size;

    /** Replaces {@code OVERLOADED} if admission rejected the request. Used in steps of the node. */
    private CallMessage.@Nullable ServiceRefused refusal;

    /** Guarded by this, like the field below. */
    private boolean isReleased;

    private Runnable released = () -> {};

    Answer(Responder responder, int size) {
      this.responder = responder;
      this.size = size;
    }

    /** Runs an action on release, or now if the request is already released. */
    void whenReleased(Runnable then) {
      synchronized (this) {
        if (!isReleased) {
          released = then;
          return;
        }
      }
      then.run();
    }

    /** Called on any thread. */
    void release() {
      Runnable then;
      synchronized (this) {
        if (isReleased) {
          return;
        }
        isReleased = true;
        then = released;
      }
      requests.decrementAndGet();
      bytes.addAndGet(-size);
      then.run();
    }

    /** Sends the response. Called once, in a step of the node. */
    void give(Result<ServiceResponse> result) {
      asking.remove(this);
      release();
      if (result instanceof Result.Ok<ServiceResponse> ok) {
        responder.reply(new CallMessage.ServiceReply(ok.value().payload(), ok.value().errorCode()));
      } else if (result instanceof Result.Failed<ServiceResponse> failed) {
        if (refusal != null && failed.failure().kind() == Failure.Kind.OVERLOADED) {
          responder.reply(refusal);
        } else {
          responder.fail(failed.failure());
        }
      }
      inFlight.end();
    }
  }
}
