package io.kringle.cli.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.node.spi.Features;
import io.kringle.sim.lifecycle.Activity;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Only the command line has both all features and all workloads on its class path. */
final class LifecycleCoverageTest {
  @Test
  void workloadCoversEveryFeatureThatStoresData() {
    List<String> activities =
        Activity.Provider.all().stream()
            .map(provider -> provider.getClass().getEnclosingClass().getSimpleName())
            .toList();

    assertThat(Features.all())
        .map(feature -> feature.getClass().getSimpleName().replace("Feature", "Activity"))
        .filteredOn(expected -> !activities.contains(expected))
        .containsOnly("MembersActivity", "PeersActivity");
  }
}
