package io.kringle.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kringle.Durability;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.ring.Endpoint;
import io.kringle.storage.RocksMemory;
import io.kringle.transport.tcp.TcpConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeConfigTest {
  @TempDir Path temporary;

  private Optional<Path> file(String hocon) throws IOException {
    return Optional.of(Files.writeString(temporary.resolve("node.conf"), hocon));
  }

  @Test
  void theReferenceIsACompleteConfiguration() {
    NodeConfig config = NodeConfig.defaults();

    assertThat(config.listen()).isEqualTo(new Endpoint("127.0.0.1", 7400));
    assertThat(config.http()).contains(new Endpoint("127.0.0.1", 7070));
    assertThat(config.data()).isEmpty();
    assertThat(config.durability()).isEqualTo(Durability.OS);
    assertThat(config.requestLimits().maxValueBytes()).isEqualTo(900 * 1024);
  }

  @Test
  void theFileOverridesTheReferenceAndTheCallerOverridesTheFile() throws IOException {
    Optional<Path> file =
        file("kringle { replicas = 5, durability = fsync, store.timeout = 2s, seeds = [\"a:1\"] }");

    NodeConfig config =
        NodeConfig.load(file, Map.of("replicas", 1, "seeds", List.of("b:2", "c:3")));

    assertThat(config.replicas()).isEqualTo(1);
    assertThat(config.durability()).isEqualTo(Durability.FSYNC);
    assertThat(config.requestLimits().timeout()).isEqualTo(Duration.ofSeconds(2));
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
  void aWildcardNeedsAnAddressThatOthersCanDial() {
    for (String listen : List.of("0.0.0.0:7400", "[::]:7400", "0:7400")) {
      assertThatThrownBy(() -> NodeConfig.load(Optional.empty(), Map.of("listen", listen)))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("kringle.listen is the wildcard address " + listen)
          .hasMessageContaining("--advertise");
      NodeConfig.load(Optional.empty(), Map.of("listen", listen, "advertise", "10.0.0.1:7400"));
    }
  }

  @Test
  void addressesThatLeadNowhereAreRefusedByName() {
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
  void anAdvertisedNameThatThisMachineDoesNotKnowIsRefusedAtTheStart() {
    assertThatThrownBy(() -> Kringle.builder().advertise("nowhere.invalid:7400").startAndWait())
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
  void anUnknownSettingIsNamed() throws IOException {
    Optional<Path> file = file("kringle { store { max-valu = 5 } }");

    assertThatThrownBy(() -> NodeConfig.load(file, Map.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("kringle.store.max-valu")
        .hasMessageContaining("node.conf");
  }

  @Test
  void whatIsOutOfRangeIsNamed() {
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
  void theReferenceSaysWhatTheLayersDoByDefault() {
    NodeConfig config = NodeConfig.defaults();

    assertThat(config.layers()).isEqualTo(StackConfig.DEFAULT);
    assertThat(config.storage().rocksdb()).isEqualTo(RocksMemory.DEFAULT);
    assertThat(config.transport().limits(1 << 30))
        .usingRecursiveComparison()
        .ignoringFields("maxQueuedInAll")
        .isEqualTo(TcpConfig.Limits.DEFAULT);
  }

  /** A setting that no code reads would be a promise without an effect. */
  @Test
  void everyAmountThatIsSetChangesTheConfiguration() {
    NodeConfig defaults = NodeConfig.defaults();
    for (String name : amounts()) {
      // How many of the seeds are expected has its own test: here there is none.
      if (name.equals("expect")) {
        continue;
      }
      boolean hasEffect =
          Stream.of("8", "11s", "0.2", "3000000")
              .flatMap(value -> read(name, value).stream())
              .anyMatch(config -> !config.equals(defaults));
      assertThat(hasEffect).as(name).isTrue();
    }
  }

  @Test
  void anAmountBelowZeroIsRefusedByTheNameOfItsSetting() {
    for (String name : amounts()) {
      assertThatThrownBy(() -> NodeConfig.load(Optional.empty(), Map.of(name, "-1")))
          .as(name)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(name);
    }
  }

  /** The comment of a setting says the range in the words of the refusal, so that it stays true. */
  @Test
  void theReferenceSaysTheRangeThatIsChecked() {
    KnownSettings known = KnownSettings.read();
    for (String name : amounts()) {
      // Its range depends on the seeds.
      if (name.equals("expect")) {
        continue;
      }
      List<String> lines = known.defaults().getValue(name).origin().comments();
      String comment = String.join("", lines);

      assertThat(comment).as(name).contains(range(name));
    }
  }

  /** A size below zero is refused before its rule is asked; one that may be zero has no other. */
  private static String range(String name) {
    return Stream.of("-1", "0")
        .map(value -> catchThrowable(() -> NodeConfig.load(Optional.empty(), Map.of(name, value))))
        .filter(Objects::nonNull)
        .map(refusal -> Pattern.compile(" must be (.*), was ").matcher(refusal.getMessage()))
        .filter(Matcher::find)
        .map(rule -> rule.group(1).replaceFirst("^between (.*) and ", "$1 to "))
        .map(
            range -> range.replaceFirst("^0s to", "0 to").replaceAll("(\\d)(ms|s|h|d)\\b", "$1 $2"))
        .findFirst()
        .orElse("at least 0");
  }

  /** Empty if the value is refused. */
  private static Optional<NodeConfig> read(String name, String value) {
    try {
      return Optional.of(NodeConfig.load(Optional.empty(), Map.of(name, value)));
    } catch (IllegalArgumentException refused) {
      String inItsObject = name.substring(name.lastIndexOf('.') + 1);
      assertThat(refused).hasMessageContaining(inItsObject);
      return Optional.empty();
    }
  }

  /** Numbers, sizes and durations: all settings whose default begins with a digit. */
  private static List<String> amounts() {
    KnownSettings known = KnownSettings.read();
    List<String> amounts =
        known.names().stream()
            .filter(name -> !known.isList(name))
            .filter(name -> known.defaults().getString(name).matches("[0-9]+(\\.[0-9]+)?( ?\\w+)?"))
            .toList();
    assertThat(amounts).hasSizeGreaterThan(50);
    return amounts;
  }

  @Test
  void mistakesAreOneLine() throws IOException {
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
