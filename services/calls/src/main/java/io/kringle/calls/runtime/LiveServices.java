package io.kringle.calls.runtime;

import io.kringle.Headers;
import io.kringle.KringleFuture;
import io.kringle.KringleServices;
import io.kringle.Registration;
import io.kringle.common.Bytes;
import io.kringle.common.RequestKey;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.OutgoingRequests;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Implements {@link KringleServices}: registers handlers and sends requests.
 *
 * @param requests limits the outgoing calls, and lets a graceful stop wait for them
 */
record LiveServices(
    CallQueue calls,
    ServiceDispatcher dispatcher,
    Handlers handlers,
    ServiceCalls outgoing,
    OutgoingRequests requests,
    PayloadTypes types)
    implements KringleServices, FeatureRuntime {

  @Override
  public Map<Class<?>, Object> apis() {
    return Map.of(KringleServices.class, this);
  }

  @Override
  public void attach(ProtocolStack stack) {
    dispatcher.attach(stack);
  }

  @Override
  public void metrics(ProtocolStack stack, MetricsSnapshot metrics) {
    metrics.gauge("handlers.requests", dispatcher.waiting());
  }

  @Override
  public KringleServices onLoop() {
    return new LiveServices(calls, dispatcher, handlers.onLoop(), outgoing, requests, types);
  }

  /**
   * Redirects further requests to other nodes. Completes when all earlier incoming and outgoing
   * requests have finished.
   */
  @Override
  public CompletionStage<Void> drain() {
    return dispatcher.stop().runAfterBoth(requests.drain(), () -> {});
  }

  @Override
  public <Q, A> LiveService<Q, A> service(String name, Class<Q> request, Class<A> answer) {
    return new LiveService<>(
        this,
        Objects.requireNonNull(name),
        types.of(request),
        types.of(answer),
        ServiceOptions.DEFAULT);
  }

  Registration register(String service, ServiceOptions options, LocalHandlers.Handler answering) {
    if (!dispatcher.add(service, answering, options, handlers)) {
      throw new IllegalArgumentException(
          "service '" + service + "' is already registered on this node");
    }
    return () -> dispatcher.remove(service, answering);
  }

  @Override
  public KringleFuture<byte[]> askId(String id, String service, byte[] request, Duration timeout) {
    return ask(id, false, service, request, timeout);
  }

  @Override
  public KringleFuture<byte[]> askMember(
      String id, String service, byte[] request, Duration timeout) {
    return ask(id, true, service, request, timeout);
  }

  private KringleFuture<byte[]> ask(
      String id, boolean isMember, String service, byte[] request, Duration timeout) {
    return calls.validating(() -> {
      OutgoingCall.Target target =
          new OutgoingCall.Target(
              Id.ofHex(id), Optional.empty(), Objects.requireNonNull(service), isMember);
      Bytes payload = Arguments.copy(request);
      OutgoingCall.Options options =
          new OutgoingCall.Options(
              Arguments.timeout(timeout), Optional.empty(), 1, Headers.NONE, RequestKey.UNCHECKED);
      return new OutgoingCall<>(this, target, payload, options, types.of(byte[].class)).start();
    });
  }
}
