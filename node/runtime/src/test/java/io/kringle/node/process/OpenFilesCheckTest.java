package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleException;
import io.kringle.node.config.NodeConfig;
import org.junit.jupiter.api.Test;

class OpenFilesCheckTest {
  private final NodeConfig defaults = NodeConfig.defaults();

  @Test
  void theDefaultsFitInto16384OpenFiles() {
    assertThat(OpenFilesCheck.check(defaults, 16_384)).isEmpty();
  }

  @Test
  void aLowLimitOfOpenFilesNamesWhatItLowersAndALimitThatSuffices() {
    String warning = OpenFilesCheck.check(defaults, 1_024).orElseThrow();
    int advised = Integer.parseInt(warning.replaceFirst(".*at least (\\d+).*", "$1"));

    assertThat(warning).contains("transport.max-clients to 64", "http-gateway to 96", "ulimit -n");
    assertThat(OpenFilesCheck.check(defaults, advised)).isEmpty();
  }

  @Test
  void aNodeRefusesToStartWithFewerThan1024OpenFiles() {
    assertThatThrownBy(() -> OpenFilesCheck.check(defaults, 1_023))
        .isInstanceOf(KringleException.class)
        .hasMessageContainingAll("only 1023", "LimitNOFILE");
  }
}
