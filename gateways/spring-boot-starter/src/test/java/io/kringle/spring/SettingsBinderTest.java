package io.kringle.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.node.config.NodeConfig;
import io.kringle.node.config.SettingDescription;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

final class SettingsBinderTest {
  private static NodeConfig bind(Map<String, Object> file, Map<String, Object> variables) {
    StandardEnvironment environment = new StandardEnvironment();
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    environment
        .getPropertySources()
        .replace(name, new SystemEnvironmentPropertySource(name, variables));
    environment.getPropertySources().addLast(new MapPropertySource("file", file));
    return NodeConfig.load(Optional.empty(), new SettingsBinder(environment).bind());
  }

  @Test
  void everySettingAcceptsItsDefault() {
    Map<String, Object> file = new HashMap<>();
    SettingDescription.all()
        .forEach(setting -> file.put("kringle." + setting.name(), setting.defaultValue()));

    NodeConfig config = bind(file, Map.of());

    assertThat(config).usingRecursiveComparison().isEqualTo(NodeConfig.defaults());
  }

  @Test
  void namesAndValuesFollowSpringsNotation() {
    NodeConfig config =
        bind(
            Map.of(
                "kringle.stopTimeout", "PT1M30S",
                "kringle.start_timeout", 1500,
                "kringle.store.reserve", "2MB",
                "kringle.store.max-value", "64 KiB",
                "kringle.seeds[0]", "${host}:1",
                "kringle.seeds[1]", "b:2",
                "host", "a"),
            Map.of());

    assertThat(config.stopTimeout()).isEqualTo(Duration.ofSeconds(90));
    assertThat(config.startTimeout()).isEqualTo(Duration.ofMillis(1500));
    assertThat(config.storage().reserveBytes()).isEqualTo(2 << 20);
    assertThat(config.requestLimits().maxValueBytes()).isEqualTo(64 << 10);
    assertThat(config.seeds()).map(Object::toString).isEqualTo(List.of("a:1", "b:2"));
  }

  @Test
  void acceptsUnitsForSizesThatDefaultToZero() {
    StandardEnvironment environment = new StandardEnvironment();
    Map<String, Object> file =
        Map.of("kringle.store.rocksdb.cache", "64MB", "kringle.store.rocksdb.memtable", "16MB");
    environment.getPropertySources().addLast(new MapPropertySource("file", file));

    assertThat(new SettingsBinder(environment).bind())
        .containsEntry("store.rocksdb.cache", String.valueOf(64 << 20))
        .containsEntry("store.rocksdb.memtable", String.valueOf(16 << 20));
  }

  @Test
  void variablesOverrideFilesAndUnrelatedOnesAreIgnored() {
    NodeConfig config =
        bind(
            Map.of("kringle.max-calls", 1),
            Map.of(
                "KRINGLE_MAX_CALLS", "2",
                "KRINGLE_KEEPPLACE", "3m",
                "KRINGLE_SEEDS", "a:1, b:2",
                "KRINGLE_PORT", "tcp://10.0.0.1:7400"));

    assertThat(config.maxCalls()).isEqualTo(2);
    assertThat(config.keepPlace()).isEqualTo(Duration.ofMinutes(3));
    assertThat(config.seeds()).hasSize(2);
  }

  @Test
  void anUnknownPropertyIsRejectedWithASuggestion() {
    assertThatThrownBy(() -> bind(Map.of("kringle.store.timout", "1s"), Map.of()))
        .isInstanceOf(InvalidConfigurationPropertyValueException.class)
        .hasMessageContainingAll("kringle.store.timout", "did you mean kringle.store.timeout?");
    assertThatThrownBy(() -> bind(Map.of("kringle.listen[0]", "a:1"), Map.of()))
        .hasMessageContaining("no such setting");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"kringle_0123456789abcdef_", "kringle_local_", "-----BEGIN PRIVATE KEY-----"})
  void aSecretInAnUnknownPropertyIsNotQuoted(String start) {
    Map<String, Object> typo = Map.of("kringle.tokn", start + "c2VjcmV0");

    assertThatThrownBy(() -> bind(typo, Map.of()))
        .isNotInstanceOf(InvalidConfigurationPropertyValueException.class)
        .hasMessageContainingAll("kringle.tokn", "did you mean kringle.token?")
        .hasMessageNotContaining("c2VjcmV0");
  }

  @Test
  void aPropertyOfAnAbsentModuleNamesItsArtifact() {
    assertThatThrownBy(() -> bind(Map.of("kringle.webrtc.iceServers[0]", "stun:a"), Map.of()))
        .hasMessageContaining("add the dependency io.kringle:kringle-webrtc:");
    assertThat(bind(Map.of(), Map.of("KRINGLE_WEBRTC_ENABLED", "true")).frontends()).isEmpty();
  }

  @Test
  void anInvalidValueNamesItsSetting() {
    assertThatThrownBy(() -> bind(Map.of("kringle.stop-timeout", "soon"), Map.of()))
        .hasMessageContaining("stop-timeout");
    assertThatThrownBy(() -> bind(Map.of("kringle.replicas", "many"), Map.of()))
        .hasMessageContaining("kringle.replicas");
  }
}
