package io.kringle.leases.runtime;

import io.kringle.KringleLeases;
import io.kringle.KringleSingletons;
import io.kringle.common.settings.SettingsReader;
import io.kringle.leases.KeyedAcquisitions;
import io.kringle.leases.LeasesConfig;
import io.kringle.leases.messages.LeaseWireNumbers;
import io.kringle.leases.protocol.LeasePermissions;
import io.kringle.leases.protocol.LeasesLayer;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.MemberSettings;
import io.kringle.node.spi.NodeContext;
import io.kringle.ring.Schema;
import java.util.List;

/** Installs leases, pools and singletons in a node. */
public final class LeasesFeature implements Feature {

  @Override
  public int order() {
    return 400;
  }

  @Override
  public void messages(Schema schema) {
    LeaseWireNumbers.register(schema);
    LeasePermissions.declare(schema);
  }

  @Override
  public List<Record> settings(SettingsReader reader) {
    return List.of(reader.read("leases.", LeasesConfig.class));
  }

  @Override
  public List<String> operations() {
    return List.of("lease_acquire", "lease_renew", "lease_release", "lease_manage");
  }

  @Override
  public List<Class<?>> onDemandApis() {
    return List.of(KringleLeases.class, KeyedAcquisitions.class, KringleSingletons.class);
  }

  @Override
  public Layer layer(LayerContext context) {
    String name =
        context
            .settings()
            .get(MemberSettings.class)
            .name()
            .orElse(MemberSettings.defaultName(context.ring().self().id()));
    return new LeasesLayer(context.services(), name, context.settings().get(LeasesConfig.class));
  }

  @Override
  public FeatureRuntime runtime(NodeContext context) {
    return new LiveLeases(context);
  }
}
