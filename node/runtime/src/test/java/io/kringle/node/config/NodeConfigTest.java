package io.kringle.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Durability;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.ring.Endpoint;
import io.kringle.storage.rocks.RocksMemory;
import io.kringle.transport.dns.LocalAddresses;
import io.kringle.transport.tcp.TcpConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeConfigTest {
  @TempDir Path temporary;

  private Optional<Path> file(String hocon) throws IOException {
    return Optional.of(Files.writeString(temporary.resolve("node.conf"), hocon));
  }

  @Test
  void referenceConfProvidesAllDefaults() {
    NodeConfig config = NodeConfig.defaults();

    assertThat(config.listen()).isEqualTo(new Endpoint("127.0.0.1", 7400));
    assertThat(config.http()).contains(new Endpoint("127.0.0.1", 7070));
    assertThat(config.data()).isEmpty();
    assertThat(config.durability()).isEqualTo(Durability.FSYNC);
    assertThat(config.requestLimits().maxValueBytes()).isEqualTo(900 * 1024);
  }

  @Test
  void theFileOverridesTheReferenceAndTheCallerOverridesTheFile() throws IOException {
    Optional<Path> file =
        file("kringle { replicas = 5, durability = fsync, restarts = 7, seeds = [\"a:1\"] }");

    NodeConfig config =
        NodeConfig.load(file, Map.of("replicas", 1, "seeds", List.of("b:2", "c:3")));

    assertThat(config.replicas()).isEqualTo(1);
    assertThat(config.durability()).isEqualTo(Durability.FSYNC);
    assertThat(config.restarts()).isEqualTo(7);
    assertThat(config.seeds()).containsExactly(new Endpoint("b", 2), new Endpoint("c", 3));
  }

  private static NodeConfig withEngine(String engine, String data) {
    return NodeConfig.load(Optional.empty(), Map.of("store.engine", engine, "data", data));
  }

  @Test
  void theStorageEngineFollowsFromTheDataDirectoryUnlessItIsSet() {
    assertThat(withEngine("", "").storageProvider().name()).isEqualTo("memory");
    assertThat(withEngine("", "/data").storageProvider().name()).isEqualTo("rocksdb");
    assertThat(withEngine("memory", "/data").persistsRecords()).isFalse();
    assertThatThrownBy(() -> withEngine("floppy", "/data"))
        .hasMessageContaining("kringle.store.engine")
        .hasMessageContaining("available engines: memory, rocksdb");
    assertThatThrownBy(() -> withEngine("rocksdb", "")).hasMessageContaining("set kringle.data");
  }

  @Test
  void wildcardListenAddressWithoutAFixedPortRequiresAdvertisedAddress() {
    for (String listen : List.of("0.0.0.0:0", "[::]:0", "0:0")) {
      assertThatThrownBy(() -> NodeConfig.load(Optional.empty(), Map.of("listen", listen)))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("kringle.listen is the wildcard address " + listen)
          .hasMessageContaining("--advertise");
      NodeConfig.load(Optional.empty(), Map.of("listen", listen, "advertise", "10.0.0.1:7400"));
    }
  }

  @Test
  void wildcardListenAddressAdvertisesTheAddressOfAMachineThatHasOnlyOne() {
    List<String> hosts = LocalAddresses.external();
    Map<String, String> settings = Map.of("listen", "0.0.0.0:7400");
    if (hosts.size() == 1) {
      assertThat(NodeConfig.load(Optional.empty(), settings).advertise())
          .contains(new Endpoint(hosts.get(0), 7400));
    } else {
      assertThatThrownBy(() -> NodeConfig.load(Optional.empty(), settings))
          .hasMessageContainingAll("--advertise", hosts.toString());
    }
  }

  @Test
  void oneSeedNameMayStandForAllExpectedNodes() {
    Map<String, ?> named = Map.of("seeds", List.of("kringle:7400"), "expect", 3);
    Map<String, ?> literal = Map.of("seeds", List.of("10.0.0.1:7400"), "expect", 3);

    assertThat(NodeConfig.load(Optional.empty(), named).expect()).isEqualTo(3);
    assertThatThrownBy(() -> NodeConfig.load(Optional.empty(), literal))
        .hasMessageContaining("kringle.expect");
  }

  @Test
  void aNodeWithASeedNameMayNotStartARingByItself() {
    Map<String, ?> settings = Map.of("seeds", List.of("kringle:7400"), "may-start-ring", true);

    assertThatThrownBy(() -> NodeConfig.load(Optional.empty(), settings))
        .hasMessageContainingAll("kringle.may-start-ring", "kringle.expect");
  }

  @Test
  void rejectsUnreachableAddressesAndNamesSetting() {
    for (String endpoint : List.of("0.0.0.0:7400", "[::]:7400", "node:0", "no host:1")) {
      for (String key : List.of("advertise", "seeds")) {
        Object value = key.equals("seeds") ? List.of(endpoint) : endpoint;
        assertThatThrownBy(() -> NodeConfig.load(Optional.empty(), Map.of(key, value)))
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageContaining("kringle." + key + " has " + endpoint);
      }
    }
  }

  @Test
  @Tag("integration")
  void rejectsUnresolvableAdvertisedHostAtStart() {
    assertThatThrownBy(() ->
            Kringle.builder()
                .advertise("nowhere.invalid:7400")
                .set("security.mode", "open")
                .set("start-timeout", "1ms")
                .startAndWait())
        .isInstanceOf(KringleException.class)
        .hasMessageContaining("kringle.advertise, nowhere.invalid:7400");
  }

  @Test
  void malformedNamesAndTagsAreRefused() {
    assertThatThrownBy(() -> Kringle.builder().name("my node").settings())
        .hasMessage("kringle.name must have 1 to 64 letters, digits or . _ = : -, was 'my node'");
    assertThatThrownBy(() -> Kringle.builder().tags("gpu", "").settings())
        .hasMessageStartingWith("kringle.tags must each have 1 to 64");
    String[] many = IntStream.range(0, 33).mapToObj(i -> "tag" + i).toArray(String[]::new);
    assertThatThrownBy(() -> Kringle.builder().tags(many).settings())
        .hasMessage("kringle.tags must be at most 32, was 33");
  }

  @Test
  void errorNamesUnknownSetting() throws IOException {
    Optional<Path> file = file("kringle { store { max-valu = 5 } }");

    assertThatThrownBy(() -> NodeConfig.load(file, Map.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("kringle.store.max-valu")
        .hasMessageContaining("node.conf");
  }

  @Test
  void outOfRangeValueErrorNamesSetting() {
    assertThatThrownBy(() -> NodeConfig.load(Optional.empty(), Map.of("replicas", 0)))
        .hasMessage("kringle.replicas must be between 1 and 9, was 0");
    assertThatThrownBy(() -> NodeConfig.load(Optional.empty(), Map.of("durability", "disk")))
        .hasMessageContaining("kringle.durability");
    assertThatThrownBy(() -> NodeConfig.load(Optional.empty(), Map.of("listen", "nowhere")))
        .hasMessageContaining("nowhere");
    assertThatThrownBy(() -> NodeConfig.load(Optional.empty(), Map.of("stop-timeout", "0s")))
        .hasMessage("kringle.stop-timeout must be between 1ms and 365d, was 0s");
  }

  /** Simulations and protocol tests run with the same defaults as a node. */
  @Test
  void referenceConfMatchesDefaultsInCode() {
    NodeConfig config = NodeConfig.defaults();

    assertThat(config.layers()).isEqualTo(StackConfig.DEFAULT);
    assertThat(config.storage().engineSettings()).containsExactly(RocksMemory.DEFAULT);
    assertThat(config.transport().limits())
        .usingRecursiveComparison()
        .ignoringFields("maxQueuedInAll")
        .isEqualTo(TcpConfig.Limits.DEFAULT);
  }

  @Test
  void configurationErrorsAreSingleLine() throws IOException {
    for (String wrong :
        List.of(
            "kringle { replicas = many }", "kringle {", "kringle.store = 3", "kringle.ring = 3")) {
      Optional<Path> file = file(wrong);
      assertThatThrownBy(() -> NodeConfig.load(file, Map.of()))
          .isInstanceOf(IllegalArgumentException.class)
          .satisfies(thrown -> assertThat(thrown.getMessage()).doesNotContain("\n"));
    }
  }

  @Test
  void aFileThatIsNotThereIsAnError() {
    assertThatThrownBy(() -> NodeConfig.load(Optional.of(temporary.resolve("missing")), Map.of()))
        .hasMessageContaining("missing");
  }
}
