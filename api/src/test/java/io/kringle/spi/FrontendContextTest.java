package io.kringle.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class FrontendContextTest {
  private record Declared(int port) {}

  private final FrontendContext context =
      new FrontendContext(
          null,
          Optional.empty(),
          Optional.empty(),
          List.of(new RestorePlan(0, 0, 0), new Declared(80)));

  @Test
  void settingsAreFoundByTheirType() {
    assertThat(context.settings(Declared.class).port()).isEqualTo(80);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> context.settings(HttpSettings.class))
        .withMessageContaining("HttpSettings");
  }

  @Test
  void aSharedObjectIsCreatedOnceAndMayUseAnother() {
    assertThat(context.shared(String.class, () -> "port " + context.shared(Integer.class, () -> 1)))
        .isEqualTo("port 1");
    assertThat(context.shared(String.class, () -> "again")).isEqualTo("port 1");
    assertThat(context.shared(Integer.class, () -> 2)).isEqualTo(1);
  }
}
