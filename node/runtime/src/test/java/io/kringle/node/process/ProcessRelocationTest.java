package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.node.config.NodeConfig;
import io.kringle.ring.Id;
import io.kringle.ring.placement.EvenIds;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node moves only to an id that it can prove. */
final class ProcessRelocationTest {
  private static final Id CURRENT = Id.ofKey("node");
  private static final Id TARGET = EvenIds.at(0.5, CURRENT);

  @TempDir Path data;

  private static ProcessRelocation of(Map<String, ?> settings) {
    NodeConfig config = NodeConfig.load(Optional.empty(), settings);
    return new ProcessRelocation(config, new ProcessNodeFactory(config, null));
  }

  @Test
  void theTargetMustBeAnotherPositionOfTheSameKey() {
    ProcessRelocation open = of(Map.of());

    assertThat(open.obstacle()).isEmpty();
    assertThat(open.prepare(CURRENT, TARGET)).isNotNull();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> open.prepare(CURRENT, CURRENT))
        .withMessageContaining("already has this id");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> open.prepare(CURRENT, Id.MAX))
        .withMessageContaining("would not prove");
  }

  @Test
  void aConfiguredIdCannotChange() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> of(Map.of("id", CURRENT.toString())).prepare(CURRENT, TARGET))
        .withMessageContaining("kringle.id fixes its id");
  }

  @Test
  void anIdInAPublicRingCannotChange() {
    assertThat(
            of(Map.of("security.mode", "public", "security.id-work", 0, "data", data.toString()))
                .obstacle())
        .contains("ids cannot be chosen in a public ring");
  }
}
