package io.kringle.common.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class GatewayCallersTest {
  private final GatewayCallers callers = new GatewayCallers();

  @Test
  void aChangeThatItsStackNeverEndedIsChargedNoLonger() {
    Runnable late = callers.beginInStack("ann", "kv/a");

    callers.stackReplaced();
    assertThat(callers.isIdle()).isTrue();

    var _ = callers.beginInStack("ann", "kv/a");
    late.run();
    assertThat(callers.tokenOf("kv/a")).isEqualTo("ann");
  }
}
