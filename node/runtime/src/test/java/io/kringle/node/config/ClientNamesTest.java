package io.kringle.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.node.spi.MemberSettings;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientNamesTest {
  @ParameterizedTest
  @CsvSource({
    "'', web-3, web-3",
    "shop, shop-7d9f-x2k4q, shop-7d9f-x2k4q",
    "My Shop, web-3, My-Shop:web-3",
    "shop, '', shop",
    "'', '', ''"
  })
  void aNameHasTheApplicationAndTheHost(String application, String host, String expected) {
    assertThat(ClientNames.of(application, host)).isEqualTo(expected);
  }

  @Test
  void aLongNameKeepsBothEnds() {
    assertThat(ClientNames.of("shop", "h".repeat(200) + "-x2k4q"))
        .matches(MemberSettings::isWord)
        .startsWith("shop:")
        .endsWith("-x2k4q");
  }

  @Test
  void onlyAClientWithoutANameGetsTheDefault() {
    assertThat(name(Map.of("client", true))).contains(ClientNames.of("shop"));
    assertThat(name(Map.of("client", true, "name", "till"))).contains("till");
    assertThat(name(Map.of())).isEmpty();
  }

  private static Optional<String> name(Map<String, ?> settings) {
    NodeSettings.Sources sources =
        new NodeSettings.Sources("the test", settings, Map.of(), Optional.empty(), Map.of());
    NodeConfig config = NodeSettings.read(sources, new Properties(), "shop").config();
    return config.layers().features().get(MemberSettings.class).name();
  }
}
