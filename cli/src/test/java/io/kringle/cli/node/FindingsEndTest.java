package io.kringle.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Finding;
import io.kringle.Kringle;
import io.kringle.testkit.Await;
import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every finding ends when its cause does. A new finding does not compile without a case here. */
@Tag("integration")
final class FindingsEndTest {
  private interface Ending {
    void check(Finding finding) throws IOException;
  }

  @ParameterizedTest
  @EnumSource
  void aFindingEndsWithItsCauseOrItsCommandIsDocumented(Finding finding) throws IOException {
    endingOf(finding).check(finding);
  }

  private static Ending endingOf(Finding finding) {
    return switch (finding) {
      case ARC_DEGRADED, MEMBER_LIST_PARTIAL, NODE_DOWN, REPLICAS_CATCHING_UP ->
          simulated(RingIncidents::memberIsDown);
      case ARC_UNAVAILABLE -> simulated(RingIncidents::majorityIsDown);
      case BLOBS_UNACCOUNTED -> simulated(FeatureIncidents::holderOfABlobRestarts);
      case BLOBS_UNLISTED -> simulated(FeatureIncidents::catalogOfBlobsIsLost);
      case BLOB_COPIES_MISSING -> simulated(it -> FeatureIncidents.holderOfABlobIsDown(it, 3));
      case BLOB_COPIES_REDUCED -> simulated(FeatureIncidents::ringShrinksBelowTheCopiesOfABlob);
      case BLOB_SINGLE_COPY -> simulated(FeatureIncidents::blobHasOneCopy);
      case BLOB_UNREACHABLE -> simulated(it -> FeatureIncidents.holderOfABlobIsDown(it, 1));
      case CERTIFICATE_EXPIRY ->
          seenBy("NodeSecurityTest", "aRenewalEndsTheWarningOfAnExpiryWithoutARestart");
      case CERTIFICATE_REFUSED ->
          seenBy("NodeSecurityTest", "aReloadRefusesWhatCannotWorkAndSaysSoUntilItIsMended");
      case CLIENT_DISCONNECTED -> simulated(RingIncidents::membersOfAClientAreDown);
      case CLOCK_SKEW -> simulated(RingIncidents::clockIsWrong);
      case COLLECTION_RESUMED, COLLECTION_SUSPENDED ->
          seenBy("SuspensionTest", "anExceptionSuspendsOneCollectionForAWhile");
      case DATA_SET_ASIDE -> simulated(RingIncidents::replicaOfALostRangeReturns);
      case DEAD_LETTERS -> simulated(FeatureIncidents::messageFailsForGood);
      case DISK_NEARLY_FULL -> simulated(RingIncidents::diskFillsUp);
      case DISK_SLOW -> simulated(it -> RingIncidents.diskIsSlow(it, Duration.ofSeconds(3)));
      case DISK_STALLED -> simulated(it -> RingIncidents.diskIsSlow(it, Duration.ofSeconds(30)));
      case DISK_UNVERIFIED -> simulated(RingIncidents::powerFails);
      case EFFECTS_WAITING ->
          seenBy(
              "TransactionEffectsTest",
              "effectsWaitForAFullTopicThroughAFailoverAndThenRefuseCommits");
      case INDEX_BUILDING ->
          seenBy("IndexesTest", "reportsItsProgressAndSurvivesAFailoverAndNewNodes");
      case ENTITY_BLOCKED -> simulated(FeatureIncidents::handlerOfAnEntityWaits);
      case ENTITY_STUCK -> simulated(FeatureIncidents::timerOfAnEntityFails);
      case EVENT_LOOP_BLOCKED ->
          seenBy("EventLoopWatchdogTest", "warningReportsLongestBlockOfLastMinute");
      case HANDLER_STALLED -> simulated(FeatureIncidents::workerHangs);
      case HOST_REFUSED -> simulated(FeatureIncidents::tokenOfAHostLacksItsName);
      case KEYS_WITHOUT_NODE -> simulated(RingIncidents::onlyReplicaIsDown);
      case KEY_LOCKED -> simulated(RingIncidents::transactionLosesAnArc);
      case LEADER_MEMORY_LOW ->
          seenBy("LeaderMemoryTest", "aTokenIsRejectedAtItsShareAndNamedInTheWarning");
      case LEASES_RECOVERING -> simulated(FeatureIncidents::arcOfALeaseIsRecovered);
      case LOG_BLOCKED -> seenBy("LogQueueTest", "keepsTheOldestLinesInOrderAndCountsTheRest");
      case MEMORY_FULL -> simulated(it -> RingIncidents.memoryFillsUp(it, 110));
      case MEMORY_LOW -> simulated(it -> RingIncidents.memoryFillsUp(it, 90));
      case MIXED_VERSIONS ->
          seenBy("RingDiagnosisTest", "differentVersionsAreAWarningUntilAllNodesHaveOne");
      case NODE_IN_TRANSITION -> simulated(RingIncidents::memberBeginsToLeave);
      case NODE_NOT_LIVE -> FindingsEndTest::eventLoopOfARealNodeHangs;
      case NODE_STARTING -> simulated(RingIncidents::newNodeIsSlow);
      case NODE_UNREACHABLE ->
          command("delete `unreachable.txt` in its data directory, and restart");
      case NOT_IN_RING -> simulated(RingIncidents::newNodeIsCutOff);
      case NO_HOST -> simulated(FeatureIncidents::serviceHasNoHost);
      case OTHER_RING, SEED_REFUSES ->
          seenBy("RefusingSeedsTest", "aRefusalEndsWhenTheSeedAccepts");
      case PEERS_UNREACHABLE -> simulated(RingIncidents::survivorRestartsAlone);
      case POSSIBLE_LOSS -> simulated(RingIncidents::majorityIsLost);
      case RESTORE_UNFINISHED -> simulated(RingIncidents::restoreIsInterrupted);
      case REVOCATION_FILE ->
          seenBy("NodeSecurityTest", "anInvalidRevocationIsAWarningUntilItIsRemoved");
      case RING_KEY_ROTATION ->
          seenBy("NodeSecurityTest", "aSecondRingKeyIsTrustedWhileItsFileExists");
      case SAGA_STUCK -> simulated(FeatureIncidents::compensationFails);
      case SECOND_RING_RISK -> command("as `seeds`. Then restart it");
      case SECURITY_MODE -> command("set the mode to `require`, and restart");
      case SETTINGS_DIFFER -> simulated(RingIncidents::settingDiffers);
      case SINGLE_ZONE -> simulated(RingIncidents::ringHasOneZone);
      case STORAGE_FAILED -> simulated(RingIncidents::diskFails);
      case TASKS_DEAD -> simulated(FeatureIncidents::taskFailsForGood);
      case TASKS_WITHOUT_WORKERS -> simulated(FeatureIncidents::queueHasNoWorker);
      case TOKEN_FILE -> seenBy("NodeSecurityTest", "anUnusableTokenFileIsReportedUntilItIsMended");
      case TOKEN_NEAR_SHARE -> simulated(RingIncidents::tokenFillsTheMemory);
      case TOO_FEW_REPLICAS -> simulated(RingIncidents::ringHasTwoMembers);
      case CONSUMER_STUCK -> simulated(FeatureIncidents::consumerIsStuck);
      case TOPIC_BACKLOG -> simulated(FeatureIncidents::consumerIsAway);
      case UNEVEN_SHARES -> command("`kringle rebalance --apply`");
      case WORK_LOSES_PROCESSES -> simulated(FeatureIncidents::taskEndsItsWorkers);
      case ZONE_CRITICAL -> simulated(RingIncidents::ringHasTwoZones);
    };
  }

  /** Sees the finding appear and end in a simulated ring. */
  private static Ending simulated(Consumer<Incident> script) {
    return finding -> {
      try (Incident incident = new Incident(finding)) {
        script.accept(incident);
        incident.assertOver();
      }
    };
  }

  /** Names the test that sees the end, if the cause needs the files or internals of a module. */
  private static Ending seenBy(String testClass, String method) {
    return finding -> {
      assertThat(Checkout.files())
          .filteredOn(file -> file.endsWith(testClass + ".java"))
          .anySatisfy(file -> assertThat(file).content().contains("void " + method + "("));
    };
  }

  /** Names what an operator must do, as the finding's section of the guide has it. */
  private static Ending command(String words) {
    return finding -> {
      String guide = Files.readString(Checkout.root().resolve("docs/reference/troubleshooting.md"));
      String section = guide.split("### " + finding.code() + "\n", -1)[1].split("\n#", -1)[0];
      assertThat(section.replace('\n', ' ')).containsSubsequence("**Action.**", words);
    };
  }

  /** A simulated node cannot report that it hangs. */
  private static void eventLoopOfARealNodeHangs(Finding finding) {
    CompletableFuture<Void> release = new CompletableFuture<>();
    try (Kringle node = Await.join(Kringle.builder().start())) {
      try {
        node.topics().onLoop().subscribe("block", message -> release.join()).await();
        var _ = node.topics().publish("block", "now");
        Await.await().until(() -> node.health().await().toString().contains(finding.code()));
      } finally {
        release.complete(null);
      }
      Await.await().until(() -> node.health().await().isOk());
    }
  }
}
