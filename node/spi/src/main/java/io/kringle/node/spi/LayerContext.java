package io.kringle.node.spi;

import io.kringle.common.access.GatewayCallers;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Records;
import io.kringle.replication.service.ClientIdentities;
import io.kringle.replication.service.ServiceHost;
import io.kringle.replication.timing.SlowLog;
import io.kringle.ring.Codec;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.Routing;
import io.kringle.transport.nat.NodeLookup;
import java.util.function.Supplier;

/** Gives a feature's protocol code access to the core protocols and the node's settings. */
public record LayerContext(
    World world,
    Codec codec,
    RingView ring,
    Routing routing,
    Records records,
    Supplier<Ledgers> ledgerSource,
    SlowLog slowLog,
    Supplier<ServiceHost> serviceSource,
    ClientIdentities identities,
    FeatureSettings settings,
    NodeLookup nodes,
    Supplier<GatewayCallers> gateway) {
  public Ledgers ledgers() {
    return ledgerSource.get();
  }

  public ServiceHost services() {
    return serviceSource.get();
  }
}
