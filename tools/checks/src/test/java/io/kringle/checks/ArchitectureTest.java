package io.kringle.checks;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static io.kringle.checks.MainClasses.KRINGLE;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.kringle.checks.knot.family.Child;
import io.kringle.checks.knot.family.Parent;
import io.kringle.common.HeapShares;
import io.kringle.node.fixture.NodeThatKnowsInternals;
import io.kringle.node.fixture.NodeThatKnowsLogback;
import io.kringle.node.fixture.OwnHeapBudget;
import io.kringle.replication.arcs.leader.LeaderDuty;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.raft.fixture.ConsensusThatKnowsADuty;
import io.kringle.replication.requests.fixture.RequestsThatKnowSubjects;
import io.kringle.ring.World;
import io.kringle.ring.fixture.RingThatKnowsItsUsers;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/** Libraries, internals and shared resources stay where they belong, and cycles stay small. */
final class ArchitectureTest {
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

  /** More classes of one package than this, each of which needs each other, are a knot. */
  private static final int MAX_IN_A_CYCLE = 5;

  private static final String DIRECT_OUTPUT =
      "java.lang.System.(out|err)|.*[.](getLog|getLogger|printStackTrace)[(].*"
          + "|.*(LogFactory|InternalLoggerFactory).getInstance[(].*";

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
          .resideInAnyPackage("ch.qos.logback..", "picocli..", "tools.jackson.dataformat..");

  /** What a leader does besides replicating its log is handed to it, and not named by it. */
  private static final ArchRule DUTIES_ARE_HANDED_TO_CONSENSUS =
      noClasses()
          .that()
          .resideInAPackage("io.kringle.replication.raft..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.kringle.replication.arcs..", "io.kringle.replication.requests..");

  /** The packages of replication that serve all kinds of data. */
  private static final List<String> CORE = List.of("timing", "context", "raft", "arcs", "requests");

  /** The packages of replication that each serve one. */
  private static final List<String> SUBJECTS =
      List.of("records", "indexes", "transactions", "watches", "ledgers", "backup", "service");

  /** The types of the subjects that lie outside their packages: their APIs and their formats. */
  private static final String TYPES_OF_SUBJECTS =
      "io[.]kringle[.]replication[.](Records|Indexes|Outboxes|Posting|Effect|TaskTerms|Write|WriteOutcome|Edit|Versioned|KeyScan|UpdateAttempt|Transactions|Watch.*|Ledger.*|Backups|Item.*"
          + "|CollectionKind|CommandId|Suspen.*"
          + "|messages[.](DataReply|ClientMessage[$](Locked|Restoring)|stored[.](StoredState|Intent|Attachment|Ledger.*|Receipt|RestoreMark|Collection.*|Counter.*|Stored[$].*|LargeRecord)))([$].*)?";

  /** The members of shared types that concern one subject. */
  private static final String MEMBERS_OF_SUBJECTS =
      ".*[.](ArcMarks[.](?!isClosed|WHY_CLOSED|recoveries|epochs|possibleLoss|mergedWith|recovered)"
          + "|ReplicationConfig[.]tombstoneAge).*";

  private static final ArchRule THE_CORE_KNOWS_NO_SUBJECT =
      noClasses()
          .that()
          .resideInAnyPackage(inReplication(CORE))
          .should()
          .dependOnClassesThat(
              resideInAnyPackage(inReplication(SUBJECTS))
                  .or(
                      DescribedPredicate.describe(
                          "belong to a subject",
                          type -> type.getName().matches(TYPES_OF_SUBJECTS))))
          .orShould()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "reads a subject's part of the marks or the settings",
                  access -> access.getTarget().getFullName().matches(MEMBERS_OF_SUBJECTS)));

  /** Other modules send, receive and migrate the messages of subjects, and use nothing else. */
  private static final ArchRule REPLICATION_KEEPS_ITS_INTERNALS =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.kringle.replication..")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "io[.]kringle[.]replication[.](?!messages|protocol|timing|service[.][A-Z])[a-z.]+[.](?!\\w+Message\\b|BackupRows|SetAsideReplica)[A-Z].*");

  private static String[] inReplication(List<String> names) {
    return names.stream()
        .map(name -> "io.kringle.replication." + name + "..")
        .toArray(String[]::new);
  }

  @Test
  void raftArcsAndRequestsKnowNoSubject() {
    THE_CORE_KNOWS_NO_SUBJECT.check(KRINGLE);
  }

  @Test
  void everyPackageOfReplicationIsTheCoreOrASubjectOrJoinsThem() {
    assertThat(KRINGLE.getPackage("io.kringle.replication").getSubpackages())
        .extracting(JavaPackage::getRelativeName)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(CORE, SUBJECTS, List.of("messages", "protocol"))
                .flatMap(List::stream)
                .toList());
  }

  @ParameterizedTest
  @FieldSource("SUBJECTS")
  void aSubjectHasItsMessagesClientAndLeaderAndRegistersThem(String subject) {
    Set<JavaClass> own =
        KRINGLE.getPackage("io.kringle.replication." + subject).getClassesInPackageTree();

    assertThat(own)
        .anyMatch(type -> type.isAssignableTo(ClientMessage.class))
        .anyMatch(type -> type.isAssignableTo(LeaderDuty.class));
    assertThat(own.stream().flatMap(type -> type.getMethodCallsFromSelf().stream()))
        .extracting(call -> call.getTargetOwner().getSimpleName() + "." + call.getName())
        .contains("Schema.addCarried", "Subjects.addDuty", "OperationServer.onLeader")
        .containsAnyOf("OperationClient.call", "OperationClient.execute");
  }

  @Test
  void detectsCoreThatKnowsSubjects() {
    JavaClasses broken = new ClassFileImporter().importClasses(RequestsThatKnowSubjects.class);

    assertThat(
            THE_CORE_KNOWS_NO_SUBJECT.evaluate(broken).getFailureReport().getDetails().toString())
        .contains(
            "RecordLeader",
            "Ledgers",
            "LargeRecord",
            "CollectionKind",
            "ClientMessage$Locked",
            "ArcMarks.hasTransactions");
  }

  @Test
  void otherModulesUseNoInternalsOfReplication() {
    REPLICATION_KEEPS_ITS_INTERNALS.check(KRINGLE);
  }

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
  @CsvSource({"pubsub, protocol.support", "tasks, protocol.support"})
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
   * The time of day can jump, so only schedules, backups and the application's clock may read it,
   * the recoveries of a restored ring, and code that records a time for people.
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
        .haveNameNotMatching(
            ".*[.](BackupClock|Recoveries|EmptyDeclaration|SlowLog|LedgerLeader|GroupDispatcher|LeaseServer|Leadership|AnycastOffers[$]Round)")
        .and()
        .haveNameNotMatching("io.kringle.testing.SimulatedPlatform[$]VirtualClock")
        .should()
        .callMethod(World.class, "wallClock")
        .check(KRINGLE);
  }

  /**
   * A node's own time of day ignores a wrong system clock. The exceptions implement that time, only
   * label something with the date, or judge times that other programs read from their own clocks.
   */
  @Test
  void decisionsDoNotDependOnTheSystemClock() {
    noClasses()
        .that()
        .resideOutsideOfPackages("..cli..", "..bench..", "..samples..")
        .and()
        .haveNameNotMatching(
            ".*[.](NodeRuntime|ActorWorld|SessionRecords|PublicIdentity|LocalToken|Exchange"
                + "|Flood|GrpcWorld|Renewals)([$].*)?")
        .should()
        .accessTargetWhere(
            DescribedPredicate.describe(
                "reads the system clock",
                access ->
                    access
                        .getTarget()
                        .getFullName()
                        .matches("java.lang.System.currentTimeMillis.*|java.time.\\w+.now[(].*")))
        .check(KRINGLE);
  }

  /** These need the whole heap: to size the records, to offer it to handlers, or to pass it on. */
  private static final ArchRule BUDGETS_COME_FROM_ONE_TABLE =
      noClasses()
          .that()
          .areNotAssignableTo(World.class)
          .and()
          .haveNameNotMatching(
              ".*[.](HeapShares|StorageOpener|RocksMemory|MemoryStorage|HeapUsage|Capacity)([$].*)?")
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

  /** Output may block. Only the command line, tools and samples may wait for it. */
  private static final ArchRule OUTPUT_GOES_THROUGH_THE_LOG_QUEUE =
      noClasses()
          .that()
          .haveNameNotMatching("io.kringle.(common.io.Logs|(cli|sim|workloads|bench|samples)[.].*)")
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "obtains a logger or prints",
                  access -> access.getTarget().getFullName().matches(DIRECT_OUTPUT)));

  @Test
  void nothingInANodeWaitsForOutput() {
    OUTPUT_GOES_THROUGH_THE_LOG_QUEUE.check(KRINGLE);
  }

  @Test
  void detectsOutputThatBypassesTheLogQueue() {
    JavaClasses broken = new ClassFileImporter().importClasses(NodeThatKnowsLogback.class);
    assertThat(OUTPUT_GOES_THROUGH_THE_LOG_QUEUE.evaluate(broken).hasViolation()).isTrue();
  }

  @Test
  void noPackagesFormACycle() {
    assertThat(Cycles.ofPackages(KRINGLE)).isEmpty();
  }

  @Test
  void classDependencyCyclesStayWithinSizeLimit() {
    assertThat(Cycles.ofClasses(KRINGLE))
        .filteredOn(cycle -> cycle.size() > MAX_IN_A_CYCLE)
        .isEmpty();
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

  @Test
  void detectsNodeThatUsesLayerInternals() {
    JavaClasses broken = new ClassFileImporter().importClasses(NodeThatKnowsInternals.class);

    assertThat(internalsStayIn("pubsub").evaluate(broken).hasViolation()).isTrue();
    assertThat(REPLICATION_KEEPS_ITS_INTERNALS.evaluate(broken).hasViolation()).isTrue();
  }
}
