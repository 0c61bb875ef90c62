package io.kringle.node.permissions;

import static io.kringle.node.permissions.GuardedRing.SCHEMA;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.caches.messages.CacheMessage;
import io.kringle.caches.protocol.CacheLayout;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.protocol.LeaseShards;
import io.kringle.node.permissions.GuardedRing.Sent;
import io.kringle.node.spi.ApiFailures;
import io.kringle.replication.CollectionKind;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Requirement;
import io.kringle.tasks.messages.TaskMessage;
import io.kringle.tasks.protocol.support.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Runs every operation of the Java API on clients with every role and scope. */
class PermissionMatrixTest {
  private static final String OWN = "own-";

  /** Shorter than every timeout, so that a denial cannot have been retried. */
  private static final Duration AT_ONCE = Duration.ofSeconds(4);

  /** The methods that send nothing, that only members offer, or that a simulation lacks. */
  private static final String NOT_IN_THE_MATRIX =
      """
      Kringle.id Kringle.endpoint Kringle.httpEndpoint Kringle.clock Kringle.describe
      Kringle.health Kringle.metrics Kringle.meters Kringle.ended Kringle.stop Kringle.close
      Kringle.leave Kringle.startLeave Kringle.leaveProgress Kringle.cancelLeave
      Kringle.recover Kringle.recoverAll Kringle.recoverGap
      Kringle.dismissLoss Kringle.deleteCollection
      KringleMembers.self KringleRing.idOf KringleRing.arc KringleRing.listen
      KringleStore.onLoop KringleStore.map KringleMap.name
      KringleTopics.onLoop KringleTopics.deadLetterTopic KringleTopic.decode
      KringleBroadcasts.onLoop KringleBroadcasts.listen
      KringleServices.onLoop KringleService.handle KringleService.handleAsync
      KringleService.deduplicated KringleService.idempotent KringleService.needs
      KringleService.anywhere KringleQueue.needs KringlePool.name
      KringleCache.name KringleCache.stats KringleEntities.register
      KringlePeers.onMessage KringlePeers.onRequest KringlePeers.remember KringlePeers.forget
      KringlePeers.list KringleBlobs.put KringleBlobs.read
      """;

  /**
   * The messages that need a failure, a cancellation, a NAT, a large tree, a lasting watch, a busy
   * consumer, another client or a host.
   */
  private static final String NOT_SENT_IN_THE_MATRIX =
      """
      Hop Suspected Connect PunchOffer PunchAnswer Adopt Refresh AskClient
      ProbeResponse Accepted Declined AddAll AddNext Subscribe Survey Heartbeat Cancel
      Register HostResponse HostFailure Handled
      """;

  private static final ApiCoverage COVERAGE = new ApiCoverage();
  private static final Map<Grant, Kringle> CLIENTS = new LinkedHashMap<>();
  private static final List<String> MISMATCHES = new ArrayList<>();
  private static GuardedRing ring;
  private static int names;

  private record Run(Operation operation, Grant grant, String name, CompletableFuture<?> result) {}

  @BeforeAll
  static void runMatrix() {
    ring = new GuardedRing();
    List<String> own = List.of(OWN);
    List<String> other = List.of("other-");
    for (Role role : Role.values()) {
      Set<Role> roles = Set.of(role);
      connect(GuardedRing.grant(roles, Grant.ALL, Grant.ALL));
      connect(GuardedRing.grant(roles, own, other));
      connect(GuardedRing.grant(roles, other, own));
    }
    connect(GuardedRing.grant(Set.of(Role.READ, Role.WRITE), own, List.of()));
    connect(GuardedRing.grant(EnumSet.complementOf(EnumSet.of(Role.ADMIN)), List.of(), own));
    Operations.all().forEach(PermissionMatrixTest::run);
    Operations.ofEffects().forEach(PermissionMatrixTest::run);
  }

  private static void connect(Grant grant) {
    CLIENTS.put(grant, ring.client(grant));
  }

  private static void run(Operation operation) {
    ring.denials.clear();
    List<Run> runs = new ArrayList<>();
    CLIENTS.forEach((grant, client) -> {
      String name = OWN + names++ + "-";
      Operation.Caller caller = new Operation.Caller(COVERAGE.watch(client), ring.member(), name);
      runs.add(
          new Run(operation, grant, name, operation.run().apply(caller).toCompletableFuture()));
    });
    Duration end = ring.ring.now().plus(AT_ONCE);
    ring.ring.await(
        () ->
            runs.stream().allMatch(run -> run.result().isDone())
                || ring.ring.now().compareTo(end) > 0,
        GuardedRing.LIMIT);
    for (Run run : runs) {
      String expected = operation.isPermitted(run.grant(), run.name()) ? "completed" : "denied";
      if (!outcome(run).equals(expected)) {
        MISMATCHES.add(
            "%s with %s, keys %s, topics %s: not %s, but %s"
                .formatted(
                    operation,
                    run.grant().roles(),
                    run.grant().keys(),
                    run.grant().topics(),
                    expected,
                    outcome(run)));
      }
    }
  }

  private static String outcome(Run run) {
    if (!run.result().isDone()) {
      boolean isReported =
          run.operation().title().endsWith(NamedOperations.BACKGROUND)
              && ring.denials.contains(Id.ofHex(CLIENTS.get(run.grant()).id()));
      return isReported ? "denied" : "pending";
    }
    return run.result()
        .handle((value, thrown) -> thrown == null ? "completed" : outcome(ApiFailures.of(thrown)))
        .join();
  }

  private static String outcome(KringleException failure) {
    boolean isDenial =
        failure.kind() == KringleException.Kind.PERMISSION_DENIED
            && failure
                .getMessage()
                .matches(".*the token 'app' (lacks the role|permits|is restricted|can use).*");
    return isDenial ? "denied" : failure.kind() + ": " + failure.getMessage();
  }

  @AfterAll
  static void checkInvariants() {
    ring.close();
  }

  @Test
  void anOperationCompletesWithItsRoleAndPrefixAndIsDeniedAtOnceWithout() {
    assertThat(MISMATCHES).isEmpty();
  }

  @Test
  void noDeniedWorkerWatchOrSubscriptionRetries() {
    ring.denials.clear();
    ring.ring.run(Duration.ofSeconds(15));
    assertThat(ring.denials).isEmpty();
    assertThat(ring.get(ring.member().metrics()))
        .containsPattern("kringle_clients_denied_messages_total [1-9]");
  }

  @Test
  void theMatrixCallsEveryMethodOfTheApi() {
    assertThat(COVERAGE.uncalled()).containsExactlyInAnyOrder(NOT_IN_THE_MATRIX.split("\\s+"));
  }

  @Test
  void theMatrixSendsEveryMessageThatHasARequirement() {
    Set<Class<?>> sent =
        ring.sent.stream().map(each -> each.message().getClass()).collect(Collectors.toSet());
    assertThat(SCHEMA.types().values())
        .filteredOn(type ->
            SCHEMA.isAllowedFromClients(type)
                && !SCHEMA.isAllowedFromAllClients(type)
                && !sent.contains(type))
        .map(Class::getSimpleName)
        .isSubsetOf(NOT_SENT_IN_THE_MATRIX.split("\\s+"));
  }

  /** Sends each type of request that an administrator of one prefix has made to all collections. */
  @Test
  void aRequestIsRefusedAtTheCollectionOfAnotherNameOrFeature() {
    Grant admin = GuardedRing.grant(Role.ADMIN, OWN);
    Set<Id> collections =
        ring.sent.stream().flatMap(each -> each.collection().stream()).collect(Collectors.toSet());
    Map<String, Sent> requests = new TreeMap<>();
    ring.sent.stream()
        .filter(each -> each.collection().isPresent() && isAccepted(each, admin, each.collection()))
        .forEach(each ->
            requests.put(
                each.message().getClass().getName() + CollectionKind.of(each.collection().get()),
                each));
    assertThat(requests).hasSizeGreaterThan(40);
    for (Sent request : requests.values()) {
      Id honest = request.collection().orElseThrow();
      assertThat(isAccepted(request, admin, Optional.empty())).as("%s alone", request).isFalse();
      assertThat(collections)
          .filteredOn(other -> isAccepted(request, admin, Optional.of(other)))
          .as("the collections that accept %s", request)
          .allMatch(other -> other.equals(honest) || isSibling(request, other));
    }
  }

  /** The names of a queue are in all of its partitions, and some requests suit every shard. */
  private static boolean isSibling(Sent request, Id other) {
    Message message = request.message();
    if (message instanceof TaskMessage.OfQueue task) {
      return other.equals(Partitions.collection(task.queue(), 0))
          || other.equals(Partitions.collection(task.queue(), 1));
    }
    if (message instanceof BlobMessage.Report || message instanceof BlobMessage.Heartbeat) {
      return CollectionKind.of(other).equals(CatalogShards.KIND);
    }
    if (message instanceof CacheMessage.Clear || message instanceof CacheMessage.Describe) {
      return CollectionKind.of(other).equals(CacheLayout.KIND);
    }
    return CollectionKind.of(other).equals(LeaseShards.KIND)
        && (message instanceof LeaseMessage.Renew
            || message instanceof LeaseMessage.Withdraw
            || message instanceof LeaseMessage.ListNames);
  }

  private static boolean isAccepted(Sent request, Grant grant, Optional<Id> collection) {
    Requirement.Sender sender = new Requirement.Sender(request.client(), grant, collection);
    return SCHEMA.requirement(request.message()).orElseThrow().check(sender).isEmpty();
  }
}
