package io.kringle.calls.runtime;

import io.kringle.CallOptions;
import io.kringle.HostedName;
import io.kringle.Names;
import io.kringle.calls.messages.ServiceResponse;
import io.kringle.calls.protocol.IdempotencyStore;
import io.kringle.calls.runtime.CallMessage.HostedOptions;
import io.kringle.calls.runtime.CallMessage.ServiceRequest;
import io.kringle.calls.runtime.LocalHandlers.Handler;
import io.kringle.calls.runtime.LocalHandlers.Service;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.HeapShares;
import io.kringle.common.Result;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.InFlightRequests;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.replication.timing.SlowLog;
import io.kringle.replication.timing.Timing;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.Delivery;
import io.kringle.routing.Responder;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches incoming requests to the application's services, on this node or on another host, and
 * sends the responses. The owner of a key deduplicates its requests, and their host admits them.
 *
 * <p>Invariant: the number and total size of unanswered requests are within the configured limits,
 * of which no service can take all.
 */
final class ServiceDispatcher {

  private static final Duration MAX_CALL = CallOptions.MAX_TIMEOUT;

  /** The time after a call's timeout in which a copy of its request may still arrive. */
  private static final Duration MAX_TRANSIT = Duration.ofMinutes(10);

  private final Map<String, Service> services = new ConcurrentHashMap<>();
  private final CallQueue calls;
  private final FairShare share;
  private final LongSupplier nanos;
  private final LocalHandlers local;
  private final HostedCalls hosted;
  private final TransitTimes transit = new TransitTimes();

  /** The requests that the current instance has not answered. */
  private final Map<CallId, Answer> unanswered = new HashMap<>();

  /** Requests that no local handler has. They are released if the current instance ends first. */
  private final Set<Answer> asking = new LinkedHashSet<>();

  private final InFlightRequests inFlight = new InFlightRequests();

  /** Tells the current instance. A later one reads the services when it joins. */
  private volatile Runnable offersChanged = () -> {};

  /** The boot id of the current instance, drawn on first use. */
  private long bootId = BootIds.UNKNOWN;

  private record CallId(Id sender, long number) {}

  /** {@code numbers} is the source of the numbers of all calls that this node sends. */
  ServiceDispatcher(NodeContext context, CallsConfig limits, LongSupplier numbers) {
    calls = context.calls();
    long maxBytes = Math.min(limits.requestBytes(), HeapShares.SERVICE_REQUESTS.bytes());
    share = new FairShare(limits.requests(), maxBytes);
    nanos = context.loopClock()::nanos;
    local = new LocalHandlers(context, asking);
    hosted = new HostedCalls(context, numbers);
  }

  /** Adds a service, or returns false if its name is taken. */
  boolean add(String service, Handler answering, ServiceOptions options, Handlers where) {
    String name = "service '" + service + "'";
    Service added =
        new Service(
            answering,
            options,
            options.forOwners(),
            where.concurrent(name),
            where.defaultConcurrency(),
            (call, thrown) -> where.failed(name, call.describe(), thrown));
    boolean isNew = services.putIfAbsent(service, added) == null;
    offersChanged.run();
    return isNew;
  }

  // Justification: an equal object would not do; it must be the same one.
  @SuppressWarnings("ReferenceEquality")
  void remove(String service, Handler answering) {
    services.computeIfPresent(
        service, (name, entry) -> entry.answering() == answering ? null : entry);
    offersChanged.run();
  }

  private SortedMap<String, Message> offers() {
    SortedMap<String, Message> offers = new TreeMap<>();
    services.forEach((name, service) -> offers.put(name, service.forOwners()));
    return offers;
  }

  /**
   * Redirects further requests to the next owners of their keys, so that callers do not wait while
   * this node stops. Completes when all earlier requests are answered.
   */
  CompletionStage<Void> stop() {
    return inFlight.stop();
  }

  void attach(ProtocolStack stack) {
    asking.forEach(Answer::release);
    asking.forEach(Answer::cancel);
    asking.clear();
    unanswered.clear();
    inFlight.forget();
    bootId = BootIds.UNKNOWN;
    offersChanged = () -> calls.enter(stack, stack.layer(Hosts.class)::offersChanged);
    if (!stack.ring().self().isClient()) {
      stack
          .routing()
          .onDeliver(
              ServiceRequest.class,
              (delivery, request, responder) -> serve(stack, delivery, request, responder));
    }
    stack.routing().onDeliver(CallMessage.CancelRequest.class, this::cancel);
    stack
        .layer(Hosts.class)
        .serve(
            HostedName.Kind.SERVICE,
            this::offers,
            (name, owner, request, responder) -> host(stack, name, owner, request, responder));
  }

  private void cancel(Delivery delivery, CallMessage.CancelRequest request, Responder responder) {
    Answer answer = unanswered.get(new CallId(delivery.origin().id(), request.number()));
    if (answer != null) {
      answer.cancel();
    }
    responder.fail(Failure.Kind.INVALID, "a cancellation has no response");
  }

  /** Serves a request as the owner of its key. */
  private void serve(
      ProtocolStack stack, Delivery delivery, ServiceRequest request, Responder responder) {
    Service service = services.get(request.service());
    if (request.isForMember() && !delivery.key().equals(stack.ring().self().id())) {
      responder.fail(Failure.Kind.NOT_FOUND, "another node owns the member's id");
    } else if (inFlight.isStopping()) {
      responder.reply(stopping(stack, delivery.key()));
    } else if (service != null
        && (request.isForMember()
            || !stack
                .layer(Hosts.class)
                .isRelieved(
                    HostedName.Kind.SERVICE,
                    request.service(),
                    delivery.key(),
                    nanos.getAsLong()))) {
      serve(stack, delivery, request, responder, service.forOwners(), service);
    } else if (request.isForMember() || request.service().startsWith(Names.INTERNAL)) {
      responder.fail(
          Failure.Kind.NO_SERVICE,
          "node " + stack.ring().self() + " has no service '" + request.service() + "'");
    } else {
      Hosts hosts = stack.layer(Hosts.class);
      Optional<Hosts.Host> host =
          hosts.choose(HostedName.Kind.SERVICE, request.service(), delivery.key(), List.of());
      if (host.isPresent()) {
        serve(stack, delivery, request, responder, HostedCalls.options(host.get()), null);
      } else {
        String reason = hosts.explainAbsence(HostedName.Kind.SERVICE, request.service());
        responder.reply(new CallMessage.NoHost(reason, false, !isAddressee(stack, request)));
      }
    }
  }

  /** {@code service} is null if another node hosts it. */
  private void serve(
      ProtocolStack stack,
      Delivery delivery,
      ServiceRequest request,
      Responder responder,
      HostedOptions options,
      @Nullable Service service) {
    Id caller = delivery.origin().id();
    if (request.once() && !options.remembers()) {
      responder.fail(
          Failure.Kind.INVALID,
          "service '"
              + request.service()
              + "' is not deduplicated, so it accepts no idempotency key");
    } else if (!isAddressee(stack, request)) {
      responder.reply(new CallMessage.Misdirected(stack.ring().self(), bootId));
    } else if (!inFlight.tryBegin()) {
      responder.reply(stopping(stack, delivery.key()));
    } else {
      IncomingCall call = accept(stack, delivery.key(), caller, caller, request, responder);
      if (call != null && options.remembers() && !request.id().isEmpty()) {
        runOnce(call, options, service);
      } else if (call != null) {
        run(call, options, service, result -> respond(call, result));
      }
    }
  }

  /** Serves a request that the owner of its key has passed on. */
  private void host(
      ProtocolStack stack, String name, Peer owner, Message message, Responder responder) {
    Service service = services.get(name);
    if (!(message instanceof CallMessage.HostedRequest passed)) {
      responder.fail(Failure.Kind.INVALID, "the host does not know this kind of request");
    } else if (service == null || !inFlight.tryBegin()) {
      responder.fail(Failure.Kind.NO_SERVICE, "the host of service '" + name + "' is stopping");
    } else {
      IncomingCall call =
          accept(stack, passed.key(), passed.caller(), owner.id(), passed.request(), responder);
      if (call != null) {
        runHere(call, service, result -> respond(call, result));
      }
    }
  }

  private CallMessage.ServiceStopping stopping(ProtocolStack stack, Id key) {
    return new CallMessage.ServiceStopping(
        stack.ring().self(), bootId, LocalHandlers.others(stack, key));
  }

  private boolean isAddressee(ProtocolStack stack, ServiceRequest request) {
    if (bootId == BootIds.UNKNOWN) {
      bootId = BootIds.draw(stack);
    }
    return request.addressee() == bootId || request.addressee() == BootIds.ANY;
  }

  /** Takes room for a request that is counted as in flight; or rejects it, and returns null. */
  private @Nullable IncomingCall accept(
      ProtocolStack stack,
      Id key,
      Id caller,
      Id sender,
      ServiceRequest request,
      Responder responder) {
    long now = nanos.getAsLong();
    long within = TimeUnit.MILLISECONDS.toNanos(request.withinMillis());
    long left = within - transit.delay(sender, request, now);
    if (left <= 0) {
      responder.reply(new CallMessage.Expired());
    } else if (share.tryTake(request.service(), request.size())) {
      Answer answer =
          new Answer(
              responder, new Timing(now), () -> share.release(request.service(), request.size()));
      unanswered.put(new CallId(sender, request.number()), answer);
      return new IncomingCall(stack, key, caller, sender, request, nanos, now + left, answer);
    } else {
      responder.fail(
          Failure.Kind.OVERLOADED,
          "node " + stack.ring().self() + " is overloaded: " + share.describe(request.service()));
    }
    inFlight.end();
    return null;
  }

  private void respond(IncomingCall call, Result<ServiceResponse> result) {
    asking.remove(call.answer());
    unanswered.remove(new CallId(call.sender(), call.request().number()), call.answer());
    call.answer().give(result);
    inFlight.end();
    SlowLog slow = call.stack().slowLog();
    if (call.sender().equals(call.caller())
        && slow.admits(call.answer().timing, call.request().service())) {
      ServiceRequest request = call.request();
      String target = "services/" + request.service() + "/" + request.key();
      slow.add(
          call.answer().timing,
          request.service(),
          call.caller(),
          new SlowLog.Subject("call", target));
    }
  }

  /** Runs the handler only if no stored response can be replayed. */
  private void runOnce(IncomingCall call, HostedOptions options, @Nullable Service service) {
    ServiceRequest request = call.request();
    long within = Math.min(Math.max(1, call.timeLeft().toMillis()), MAX_CALL.toMillis());
    // Without an idempotency key, only the call itself can repeat its request.
    long keep =
        request.once()
            ? options.keepMillis()
            : Math.min(options.keepMillis(), within + MAX_TRANSIT.toMillis());
    asking.add(call.answer());
    call.stack()
        .layer(IdempotencyStore.class)
        .once(
            request.key(),
            request.service() + '\n' + request.id(),
            new IdempotencyStore.Policy(
                Duration.ofMillis(keep),
                options.isIdempotent(),
                Duration.ofMillis(within),
                request.fingerprint()),
            given -> run(call, options, service, given),
            result -> respond(call, result));
  }

  private void run(
      IncomingCall call,
      HostedOptions options,
      @Nullable Service service,
      Consumer<Result<ServiceResponse>> done) {
    if (service != null) {
      runHere(call, service, done);
    } else {
      asking.add(call.answer());
      hosted.pass(call, options, done);
    }
  }

  /**
   * A request that a closed registration has returned, or that its handler has lost, is repeated.
   */
  private void runHere(IncomingCall call, Service service, Consumer<Result<ServiceResponse>> done) {
    String name = call.request().service();
    local.admit(
        call,
        service,
        result -> {
          if (result.hasFailed(Failure.Kind.UNAVAILABLE) && !service.equals(services.get(name))) {
            String reason = "the host of service '" + name + "' has stopped";
            call.answer()
                .refuseWith(Failure.Kind.UNAVAILABLE, new CallMessage.NoHost(reason, false));
          } else if (result instanceof Result.Failed<ServiceResponse> failed
              && failed.failure().kind() == Failure.Kind.OUTCOME_UNKNOWN
              && service.forOwners().mayRepeat()) {
            call.answer()
                .refuseWith(
                    Failure.Kind.OUTCOME_UNKNOWN,
                    new CallMessage.NoHost(failed.failure().message(), true));
          }
          done.accept(result);
        });
  }

  int waiting() {
    return share.requests();
  }
}
