package io.kringle.cli.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.node.spi.Features;
import io.kringle.workloads.Workloads;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Only the command line has both all features and all workloads on its class path. */
final class LifecycleCoverageTest {
  @Test
  void workloadCoversEveryFeatureThatStoresData() {
    List<String> drivers =
        Workloads.DRIVERS.stream()
            .map(provider -> provider.factory().getClass().getNestHost().getSimpleName())
            .toList();

    assertThat(Features.all())
        .map(feature -> feature.getClass().getSimpleName().replace("Feature", "Driver"))
        .filteredOn(expected -> !drivers.contains(expected))
        .containsOnly("GatewaysDriver", "HostsDriver", "MembersDriver", "PeersDriver");
  }
}
