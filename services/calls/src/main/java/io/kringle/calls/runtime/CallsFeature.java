package io.kringle.calls.runtime;

import io.kringle.KringleServices;
import io.kringle.calls.messages.CallWireNumbers;
import io.kringle.calls.messages.ServiceResponse;
import io.kringle.calls.protocol.IdempotencyStore;
import io.kringle.common.HeapShares;
import io.kringle.common.access.Role;
import io.kringle.common.settings.SettingsReader;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.OutgoingRequests;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import java.util.List;

/** Installs service calls in a node. */
public final class CallsFeature implements Feature {
  @Override
  public int order() {
    return 400;
  }

  @Override
  public void messages(Schema schema) {
    schema
        .addCarried(250, CallMessage.ServiceRequest.class)
        .addCarried(251, ServiceResponse.class)
        .addCarried(257, CallMessage.ServiceRefused.class)
        .addCarried(258, CallMessage.Misdirected.class)
        .addCarried(259, CallMessage.ServiceStopping.class)
        .addCarried(268, CallMessage.CancelRequest.class)
        .addCarried(269, CallMessage.Expired.class)
        .addCarried(470, CallMessage.HostedOptions.class)
        .addCarried(471, CallMessage.HostedRequest.class)
        .addCarried(472, CallMessage.NoHost.class)
        .allowFromClients(
            CallMessage.ServiceRequest.class,
            request -> Requirement.name(request.service(), Role.PUBLISH))
        // It finds only the calls of its own sender.
        .allowFromAllClients(CallMessage.CancelRequest.class);
    CallWireNumbers.register(schema);
  }

  @Override
  public List<Record> settings(SettingsReader reader) {
    return List.of(reader.read("handlers.", CallsConfig.class));
  }

  @Override
  public List<String> operations() {
    return List.of("ask");
  }

  @Override
  public List<Class<?>> onDemandApis() {
    return List.of(KringleServices.class);
  }

  @Override
  public Layer layer(LayerContext context) {
    return new IdempotencyStore(context.services());
  }

  @Override
  public FeatureRuntime runtime(NodeContext context) {
    CallsConfig limits = context.settings().get(CallsConfig.class);
    ServiceCalls outgoing = new ServiceCalls(context);
    return new LiveServices(
        context.calls(),
        new ServiceDispatcher(context, limits, outgoing::nextNumber),
        context.handlers(),
        outgoing,
        new OutgoingRequests(
            context.calls(),
            Math.min(limits.requestBytes(), HeapShares.SERVICE_CALLS.bytes()),
            "calls (kringle.max-calls, kringle.handlers.request-bytes)"),
        context.payloadTypes());
  }
}
