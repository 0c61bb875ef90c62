package io.kringle.checks;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static io.kringle.checks.MainClasses.KRINGLE;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.Architectures;
import io.kringle.pubsub.fixture.TopicThatKnowsTheStore;
import io.kringle.ring.fixture.RingThatKnowsItsUsers;
import io.kringle.store.fixture.StoredThing;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The layers, by package: each knows those below it that it is built on, and no other. */
final class LayersTest {
  /**
   * The layers from the bottom up, as in docs/internals/architecture.md, and those that each may
   * know.
   */
  private static final Map<String, List<String>> LAYERS = layers();

  private static final ArchRule DOWNWARDS = downwards();

  private static Map<String, List<String>> layers() {
    Map<String, List<String>> layers = new LinkedHashMap<>();
    layers.put("api", List.of());
    layers.put("common", List.of());
    layers.put("auth", List.of("api", "common"));
    layers.put("http", List.of("api", "common", "auth"));
    layers.put("console", List.of("api", "common", "auth", "http"));
    layers.put("webrtc", List.of("api", "common", "auth", "http"));
    layers.put("ring", List.of("common"));
    layers.put("codec", List.of("common", "ring"));
    layers.put("transport", List.of("common", "ring", "codec"));
    layers.put("grpc", List.of("api", "auth", "http", "common", "ring"));
    layers.put("testkit", List.of("common", "ring"));
    layers.put("routing", List.of("common", "ring"));
    layers.put("replication", List.of("api", "common", "ring", "routing"));
    layers.put("node.spi", List.of("api", "transport", "common", "ring", "routing", "replication"));
    layers.put(
        "store",
        List.of("api", "auth", "http", "common", "ring", "routing", "replication", "node.spi"));
    layers.put(
        "pubsub",
        List.of("api", "auth", "http", "common", "ring", "routing", "replication", "node.spi"));
    layers.put("storage", List.of("api", "common", "ring", "routing", "replication"));
    layers.put(
        "calls",
        List.of("api", "auth", "http", "common", "ring", "routing", "replication", "node.spi"));
    layers.put(
        "tasks",
        List.of("api", "auth", "http", "common", "ring", "routing", "replication", "node.spi"));

    layers.put(
        "sagas",
        List.of("api", "auth", "http", "common", "ring", "replication", "node.spi", "tasks"));
    layers.put(
        "leases",
        List.of("api", "auth", "http", "common", "ring", "routing", "replication", "node.spi"));
    layers.put(
        "blobs",
        List.of(
            "api",
            "transport",
            "auth",
            "http",
            "common",
            "ring",
            "routing",
            "replication",
            "node.spi"));
    layers.put(
        "caches", List.of("api", "auth", "http", "common", "ring", "replication", "node.spi"));
    layers.put(
        "entities",
        List.of("api", "auth", "http", "common", "ring", "routing", "replication", "node.spi"));
    layers.put("peers", List.of("api", "transport", "auth", "http", "common", "ring", "node.spi"));
    layers.put(
        "node",
        List.of(
            "api",
            "auth",
            "codec",
            "transport",
            "common",
            "ring",
            "routing",
            "replication",
            "storage",
            "node.spi"));
    layers.put(
        "testing",
        List.of(
            "api",
            "codec",
            "transport",
            "common",
            "ring",
            "testkit",
            "replication",
            "storage",
            "node.spi",
            "node"));
    layers.put(
        "sim",
        allBut(
            layers,
            "auth",
            "http",
            "console",
            "store",
            "pubsub",
            "calls",
            "tasks",
            "leases",
            "sagas",
            "caches",
            "entities",
            "peers",
            "blobs",
            "grpc",
            "webrtc"));
    layers.put("workloads", allBut(layers, "auth", "http", "console", "grpc", "webrtc"));
    layers.put(
        "cli", allBut(layers, "codec", "routing", "replication", "storage", "testing", "grpc"));
    layers.put("bench", allBut(layers, "sim", "workloads", "cli"));
    layers.put("actors", List.of("api"));
    layers.put("bucket4j", List.of("api"));
    layers.put("samples", List.of("api", "actors", "bucket4j", "entities"));
    return layers;
  }

  private static List<String> allBut(Map<String, List<String>> layers, String... unknown) {
    List<String> known = new ArrayList<>(layers.keySet());
    known.removeAll(List.of(unknown));
    return known;
  }

  private static ArchRule downwards() {
    Architectures.LayeredArchitecture rule =
        layeredArchitecture().consideringOnlyDependenciesInLayers().withOptionalLayers(true);
    for (String layer : LAYERS.keySet()) {
      rule = rule.layer(layer).definedBy(packages(layer));
    }
    for (Map.Entry<String, List<String>> layer : LAYERS.entrySet()) {
      String[] known = layer.getValue().toArray(String[]::new);
      rule =
          known.length == 0
              ? rule.whereLayer(layer.getKey()).mayNotAccessAnyLayer()
              : rule.whereLayer(layer.getKey()).mayOnlyAccessLayers(known);
    }
    return rule;
  }

  private static String[] packages(String layer) {
    if (layer.equals("node")) {
      return Stream.of("", ".config", ".files", ".process", ".tokens", ".fixture")
          .map(part -> "io.kringle.node" + part)
          .toArray(String[]::new);
    }
    return layer.equals("api")
        ? new String[] {"io.kringle", "io.kringle.spi"}
        : new String[] {"io.kringle." + layer + ".."};
  }

  /** A tracer reads the clock and draws random ids, which no simulation could replay. */
  @Test
  void protocolsMakeNoSpans() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "io.kringle.ring..",
            "io.kringle.routing..",
            "io.kringle.transport..",
            "io.kringle.replication..",
            "..protocol..",
            "..messages..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.micrometer.observation..",
            "io.micrometer.tracing..",
            "io.kringle.node.spi.observe..")
        .check(KRINGLE);
  }

  @Test
  void layersDependDownwardsOnly() {
    DOWNWARDS.check(KRINGLE);
  }

  @Test
  void everyDeclaredLayerIsAnalyzed() {
    assertThat(LAYERS.keySet())
        .filteredOn(layer -> !layer.equals("bench") || Boolean.getBoolean("kringle.bench"))
        .allMatch(layer -> KRINGLE.containPackage(packages(layer)[0].replace("..", "")));
  }

  @Test
  void detectsDependencyBetweenSiblingLayers() {
    JavaClasses broken =
        new ClassFileImporter().importClasses(TopicThatKnowsTheStore.class, StoredThing.class);

    assertThat(DOWNWARDS.evaluate(broken).getFailureReport().toString())
        .contains(TopicThatKnowsTheStore.class.getSimpleName());
  }

  @Test
  void detectsDependencyOnHigherLayer() {
    JavaClasses broken =
        new ClassFileImporter().importClasses(RingThatKnowsItsUsers.class, StoredThing.class);

    assertThat(DOWNWARDS.evaluate(broken).getFailureReport().toString())
        .contains(RingThatKnowsItsUsers.class.getSimpleName());
  }
}
