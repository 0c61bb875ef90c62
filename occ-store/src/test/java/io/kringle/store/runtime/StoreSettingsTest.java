package io.kringle.store.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.RequestLimits;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StoreSettingsTest {
  @Test
  void theSettingsOfTheStoreLimitTheRequestsOfANode() {
    RequestLimits limits =
        NodeConfig.load(Optional.empty(), Map.of("store.timeout", "2s", "store.max-value", "1 KiB"))
            .requestLimits();

    assertThat(limits.timeout()).hasSeconds(2);
    assertThat(limits.maxValueBytes()).isEqualTo(1024);
  }
}
