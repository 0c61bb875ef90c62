package io.kringle.checks;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.Architectures;
import io.kringle.checks.knot.family.Child;
import io.kringle.checks.knot.family.Parent;
import io.kringle.common.HeapShares;
import io.kringle.node.fixture.NodeThatKnowsInternals;
import io.kringle.node.fixture.NodeThatKnowsLogback;
import io.kringle.node.fixture.OwnHeapBudget;
import io.kringle.pubsub.fixture.TopicThatKnowsTheStore;
import io.kringle.replication.internal.consensus.fixture.ConsensusThatKnowsADuty;
import io.kringle.ring.World;
import io.kringle.ring.fixture.RingThatKnowsItsUsers;
import io.kringle.store.fixture.StoredThing;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The layers, by package: each knows those below it that it is built on, and no other. */
final class ArchitectureTest {
  private static final JavaClasses KRINGLE =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.kringle");

  private static final List<String> FEATURES =
      List.of(
          "store",
          "pubsub",
          "calls",
          "tasks",
          "sagas",
          "leases",
          "caches",
          "entities",
          "peers",
          "blobs");

  /**
   * The layers from the bottom up, as in docs/internals/architecture.md, and those that each may
   * know.
   */
  private static final Map<String, List<String>> LAYERS = layers();

  /** More classes of one package than this, each of which needs each other, are a knot. */
  private static final int MAX_IN_A_CYCLE = 5;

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

  /** Sockets, engines and actors stay in the packages that are made for them. */
  private static final ArchRule PROTOCOLS_ARE_PORTABLE =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.kringle.common..",
              "io.kringle.ring..",
              "io.kringle.codec..",
              "io.kringle.transport..",
              "io.kringle.routing..",
              "io.kringle.replication..",
              "io.kringle.store..",
              "io.kringle.pubsub..",
              "io.kringle.calls..",
              "io.kringle.tasks..",
              "io.kringle.sagas..",
              "io.kringle.leases..",
              "io.kringle.caches..",
              "io.kringle.entities.messages..",
              "io.kringle.entities.protocol..",
              "io.kringle.peers..",
              "io.kringle.blobs..")
          .and()
          .resideOutsideOfPackages(
              "io.kringle.transport.tcp..", "io.kringle.blobs.runtime.net..", "io.kringle.*.http..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.netty..", "akka..", "org.rocksdb..");

  /**
   * An application that embeds a node logs with what it likes, and gets no library that only the
   * command line uses.
   */
  private static final ArchRule THE_COMMAND_LINE_IS_OPTIONAL =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.kringle.cli..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "ch.qos.logback..", "picocli..", "com.fasterxml.jackson.dataformat..");

  /** What a leader does besides replicating its log is handed to it, and not named by it. */
  private static final ArchRule DUTIES_ARE_HANDED_TO_CONSENSUS =
      noClasses()
          .that()
          .resideInAPackage("io.kringle.replication.internal.consensus..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.kringle.replication.internal.leading..",
              "io.kringle.replication.internal.group..");

  @Test
  void featuresReachCollectionsOnlyThroughTheServiceLayer() {
    noClasses()
        .that()
        .resideInAnyPackage(
            FEATURES.stream().map(name -> "io.kringle." + name + "..").toArray(String[]::new))
        .should()
        .dependOnClassesThat()
        .haveNameMatching("io\\.kringle\\.replication\\.ItemCollections.*")
        .check(KRINGLE);
  }

  @Test
  void layersDependDownwardsOnly() {
    DOWNWARDS.check(KRINGLE);
  }

  /** The gateway is an optional dependency of a feature, and routes use only the Java API. */
  @Test
  void onlyHttpPackagesOfFeaturesDependOnGateway() {
    noClasses()
        .that()
        .resideInAnyPackage(featurePackages())
        .and()
        .resideOutsideOfPackage("..http..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.kringle..http..", "io.kringle.auth..")
        .check(KRINGLE);
  }

  @Test
  void onlyMeshRuntimeDependsOnGrpc() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.kringle.grpc.runtime")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.grpc..", "com.google.protobuf..", "peer2peer..")
        .check(KRINGLE);
  }

  @Test
  void protocolsDoNotDependOnSocketsStorageEnginesOrActors() {
    PROTOCOLS_ARE_PORTABLE.check(KRINGLE);
  }

  @Test
  void onlyCliDependsOnCliLibraries() {
    THE_COMMAND_LINE_IS_OPTIONAL.check(KRINGLE);
  }

  @Test
  void consensusDoesNotDependOnLeaderBackgroundTasks() {
    DUTIES_ARE_HANDED_TO_CONSENSUS.check(KRINGLE);
  }

  @ParameterizedTest
  @CsvSource({"replication, internal", "pubsub, protocol.support", "tasks, protocol.support"})
  void internalsAreUsedInTheirOwnLayerOnly(String layer, String internal) {
    assertThat(KRINGLE.containPackage("io.kringle." + layer + "." + internal)).isTrue();
    internalsStayIn(layer).check(KRINGLE);
  }

  /** A feature's internals are the packages below {@code protocol}. */
  private static ArchRule internalsStayIn(String layer) {
    String root = "io.kringle." + layer;
    return noClasses()
        .that()
        .resideOutsideOfPackage(root + "..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(root + ".internal..", root + ".protocol.*..");
  }

  @Test
  void allFeaturesHaveTheSamePackages() {
    Pattern standard =
        Pattern.compile("io\\.kringle\\.\\w+(\\.(messages|protocol|runtime|http)(\\..*)?)?");
    for (String feature : FEATURES) {
      String root = "io.kringle." + feature;
      assertThat(KRINGLE.getPackage(root).getSubpackagesInTree())
          .extracting(JavaPackage::getName)
          .contains(root + ".protocol", root + ".runtime", root + ".http")
          .allMatch(standard.asMatchPredicate());
    }
  }

  @Test
  void cliDependsOnlyOnHttpPackagesOfFeatures() {
    noClasses()
        .that()
        .resideInAPackage("io.kringle.cli..")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(featurePackages()).and(resideOutsideOfPackage("..http..")))
        .check(KRINGLE);
  }

  private static String[] featurePackages() {
    return FEATURES.stream().map(feature -> "io.kringle." + feature + "..").toArray(String[]::new);
  }

  /**
   * The time of day can jump, so only schedules, backups and the application's clock may read it.
   */
  @Test
  void onlySchedulingAndBackupCodeReadsWallClock() {
    noClasses()
        .that()
        .areNotAssignableTo(World.class)
        .and()
        .haveNameNotMatching(
            "io.kringle.tasks.protocol.partition.(PartitionState|ScheduleRunner)([$].*)?")
        .and()
        .haveNameNotMatching("io.kringle.replication.internal.BackupClock")
        .and()
        .haveNameNotMatching("io.kringle.testing.SimulatedPlatform[$]VirtualClock")
        .should()
        .callMethod(World.class, "wallClock")
        .check(KRINGLE);
  }

  /** These need the whole heap: to size the records, to offer it to handlers, or to pass it on. */
  private static final ArchRule BUDGETS_COME_FROM_ONE_TABLE =
      noClasses()
          .that()
          .areNotAssignableTo(World.class)
          .and()
          .haveNameNotMatching(
              ".*[.](HeapShares|StorageOpener|MemoryStorage|HeapUsage|Capacity)([$].*)?")
          .should(
              new ArchCondition<>("read the size of the heap without taking a listed share") {
                @Override
                public void check(JavaClass type, ConditionEvents events) {
                  for (JavaMethodCall call : type.getMethodCallsFromSelf()) {
                    boolean takesShare =
                        call.getOrigin().getFieldAccesses().stream()
                            .anyMatch(use -> use.getTargetOwner().isEquivalentTo(HeapShares.class));
                    if (call.getName().equals("maxMemory")
                        || (call.getName().equals("maxHeapBytes") && !takesShare)) {
                      events.add(SimpleConditionEvent.satisfied(call, call.getDescription()));
                    }
                  }
                }
              });

  @Test
  void everyBudgetOfTheHeapComesFromHeapShares() {
    BUDGETS_COME_FROM_ONE_TABLE.check(KRINGLE);
  }

  @Test
  void detectsBudgetsThatBypassHeapShares() {
    JavaClasses broken = new ClassFileImporter().importClasses(OwnHeapBudget.class);

    assertThat(BUDGETS_COME_FROM_ONE_TABLE.evaluate(broken).getFailureReport().toString())
        .contains("maxMemory", "maxHeapBytes");
  }

  @Test
  void noPackagesFormACycle() {
    assertThat(Cycles.ofPackages(KRINGLE)).isEmpty();
  }

  @Test
  void classDependencyCyclesStayWithinSizeLimit() {
    assertThat(Cycles.ofClasses(KRINGLE))
        .allSatisfy(cycle -> assertThat(cycle).hasSizeLessThanOrEqualTo(MAX_IN_A_CYCLE));
  }

  @Test
  void detectsClassAndPackageCycles() {
    JavaClasses knots = new ClassFileImporter().importPackages("io.kringle.checks.knot");

    assertThat(Cycles.ofPackages(knots))
        .containsExactly(Set.of("io.kringle.checks.knot.left", "io.kringle.checks.knot.right"));
    assertThat(Cycles.ofClasses(knots))
        .anySatisfy(cycle -> assertThat(cycle).hasSizeGreaterThan(MAX_IN_A_CYCLE));
  }

  @Test
  void aSealedTypeAndItsSubclassAreACycle() {
    JavaClasses family = new ClassFileImporter().importClasses(Parent.class, Child.class);

    assertThat(Cycles.ofClasses(family))
        .containsExactly(Set.of(Parent.class.getName(), Child.class.getName()));
  }

  @Test
  void everyDeclaredLayerIsAnalyzed() {
    for (String layer : LAYERS.keySet()) {
      assertThat(KRINGLE.containPackage(packages(layer)[0].replace("..", ""))).as(layer).isTrue();
    }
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

  @Test
  void detectsProtocolThatDependsOnActor() {
    JavaClasses broken = new ClassFileImporter().importClasses(RingThatKnowsItsUsers.class);

    assertThat(PROTOCOLS_ARE_PORTABLE.evaluate(broken).hasViolation()).isTrue();
  }

  @Test
  void detectsNodeThatDependsOnLoggingBackend() {
    JavaClasses broken = new ClassFileImporter().importClasses(NodeThatKnowsLogback.class);

    assertThat(THE_COMMAND_LINE_IS_OPTIONAL.evaluate(broken).hasViolation()).isTrue();
  }

  @Test
  void detectsConsensusThatDependsOnLeaderBackgroundTask() {
    JavaClasses broken = new ClassFileImporter().importClasses(ConsensusThatKnowsADuty.class);

    assertThat(DUTIES_ARE_HANDED_TO_CONSENSUS.evaluate(broken).hasViolation()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"replication", "pubsub"})
  void detectsNodeThatUsesLayerInternals(String layer) {
    JavaClasses broken = new ClassFileImporter().importClasses(NodeThatKnowsInternals.class);

    assertThat(internalsStayIn(layer).evaluate(broken).hasViolation()).isTrue();
  }
}
