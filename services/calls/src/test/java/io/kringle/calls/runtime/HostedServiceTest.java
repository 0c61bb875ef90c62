package io.kringle.calls.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.CallOptions;
import io.kringle.HostedName;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.KringleService;
import io.kringle.Registration;
import io.kringle.ResourceRequest;
import io.kringle.ServiceException;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.ring.Id;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests services whose handlers run on other nodes than the owners of their keys. */
final class HostedServiceTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final CallOptions OPTIONS = CallOptions.timeout(Duration.ofSeconds(10));
  private static final int KEYS = 60;

  private SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).inlineHandlers().start();
  private final List<String> handled = new ArrayList<>();

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  private KringleService<String, Integer> service(int node) {
    return ring.node(node).services().service("who", String.class, Integer.class);
  }

  private int addClient() {
    return joined(ring.addClient());
  }

  private int joined(int node) {
    get(ring.joined(node));
    return node;
  }

  /** Registers a handler that responds with the number of its node. */
  private Registration host(
      int node, long millis, UnaryOperator<KringleService<String, Integer>> options) {
    Kringle kringle = ring.node(node);
    return options
        .apply(service(node))
        .handleAsync((request, call) -> {
          handled.add(request);
          CompletableFuture<Integer> response = new CompletableFuture<>();
          kringle.clock().after(Duration.ofMillis(millis), () -> response.complete(node));
          return response;
        });
  }

  private int addHost(long millis, UnaryOperator<KringleService<String, Integer>> options) {
    int node = addClient();
    host(node, millis, options);
    return node;
  }

  private int addHost() {
    return addHost(1, plain -> plain);
  }

  private List<KringleFuture<Integer>> callAll(int caller) {
    return IntStream.range(0, KEYS)
        .mapToObj(key -> service(caller).call("key" + key, "request", OPTIONS))
        .toList();
  }

  private List<Integer> placement(int caller) {
    return callAll(caller).stream().map(this::get).toList();
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, LIMIT);
  }

  private ThrowableAssertAlternative<KringleException> assertFails(
      Kind kind, CompletionStage<?> call) {
    return assertThatExceptionOfType(KringleException.class)
        .isThrownBy(() -> get(call))
        .matches(failure -> failure.kind() == kind, "of kind " + kind);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void memberThatHostsIsFoundAfterItsPauseAndTheRestartOfAnother(long seed) {
    ring.close();
    ring = SimulatedRing.builder().nodes(3).seed(seed).inlineHandlers().start();
    List<String> names = IntStream.range(0, 20).mapToObj(number -> "service" + number).toList();
    names.forEach(name -> ring.node(1).services().service(name).handle(request -> request));
    ring.run(Duration.ofSeconds(2));

    ring.pause(1, Duration.ofSeconds(12));
    ring.run(Duration.ofSeconds(15));
    ring.crash(2);
    ring.restart(2);
    get(ring.joined(2));

    for (String name : names) {
      for (int key = 0; key < 10; key++) {
        assertThat(
                get(ring.node(0).services().service(name).call("key" + key, new byte[1], OPTIONS)))
            .hasSize(1);
      }
    }
  }

  @Test
  void keyKeepsItsHostFromTheFirstCallUntilThatHostGoes() {
    List<Integer> hosts = List.of(addHost(), addHost(), addHost());
    int caller = addClient();
    List<Integer> first = placement(caller);
    assertThat(first).hasSameElementsAs(hosts);
    assertThat(placement(caller)).isEqualTo(first);

    get(ring.stop(0));
    assertThat(placement(caller)).as("with other owners").isEqualTo(first);

    get(ring.stop(hosts.get(0)));
    List<Integer> second = placement(caller);
    assertThat(IntStream.range(0, KEYS).filter(key -> !first.get(key).equals(second.get(key))))
        .allMatch(key -> first.get(key).equals(hosts.get(0)));
  }

  @Test
  void memberServesItsOwnKeysAndThoseOfMembersWithoutTheService() {
    host(1, 1, plain -> plain);
    assertThat(placement(0)).containsOnly(1);

    host(2, 1, plain -> plain);
    ring.run(Duration.ofSeconds(1));
    List<Integer> placement = placement(0);
    assertThat(IntStream.range(0, KEYS).filter(key -> ring.node(2).ring().owns("key" + key)))
        .isNotEmpty()
        .allMatch(key -> placement.get(key) == 2);
  }

  @Test
  @Tag("integration")
  void rollingUpdateOfHostsAndServersFailsNoCallAndRepeatsNone() {
    UnaryOperator<KringleService<String, Integer>> once = plain -> plain.deduplicated(LIMIT);
    List<Integer> old = List.of(addHost(40, once), addHost(40, once));
    int caller = addClient();
    List<KringleFuture<Integer>> calls = new ArrayList<>();
    Registration load = every(caller, () -> calls.add(call(caller, calls.size())));
    for (int host : old) {
      ring.run(Duration.ofSeconds(1));
      get(ring.stop(host));
      addHost(40, once);
    }
    for (int server = 0; server < 3; server++) {
      get(ring.stop(server));
      ring.restart(server);
      joined(server);
      ring.run(Duration.ofSeconds(5));
    }
    load.close();

    calls.forEach(this::get);
    assertThat(handled).hasSameSizeAs(calls).doesNotHaveDuplicates();
  }

  private KringleFuture<Integer> call(int caller, int number) {
    return service(caller).call("key" + number, "request" + number, OPTIONS);
  }

  private Registration every(int node, Runnable task) {
    boolean[] isOpen = {true};
    ring.node(node).clock().after(Duration.ZERO, () -> repeat(node, isOpen, task));
    return () -> isOpen[0] = false;
  }

  private void repeat(int node, boolean[] isOpen, Runnable task) {
    if (isOpen[0]) {
      task.run();
      ring.node(node).clock().after(Duration.ofMillis(15), () -> repeat(node, isOpen, task));
    }
  }

  @Test
  void keysOfAHostThatVanishesAreServedWithinThreeSeconds() {
    int doomed = addHost();
    int survivor = addHost();
    placement(0);
    ring.vanish(doomed);
    Duration before = ring.now();

    assertThat(placement(0)).containsOnly(survivor);
    assertThat(ring.now().minus(before)).isLessThan(Duration.ofSeconds(3));
  }

  @Test
  void deduplicatedCallIsNotRepeatedAfterItsHostHasDied() {
    int doomed = addHost(5_000, plain -> plain.deduplicated(LIMIT));
    CallOptions keyed = OPTIONS.idempotencyKey("order");
    KringleFuture<Integer> call = service(0).call("key", "request", keyed);
    ring.await(() -> !handled.isEmpty(), LIMIT);
    addHost(1, plain -> plain.deduplicated(LIMIT));
    ring.crash(doomed);

    assertFails(Kind.OUTCOME_UNKNOWN, call).withMessageContaining("was lost");
    assertFails(Kind.OUTCOME_UNKNOWN, service(1).call("key", "request", keyed));
    assertThat(handled).hasSize(1);
  }

  @Test
  void idempotentCallMovesToAnotherHost() {
    int doomed = addHost(5_000, plain -> plain.deduplicated(LIMIT).idempotent());
    KringleFuture<Integer> call =
        service(0).call("key", "request", OPTIONS.idempotencyKey("order"));
    ring.await(() -> !handled.isEmpty(), LIMIT);
    int survivor = addHost(1, plain -> plain.deduplicated(LIMIT).idempotent());
    ring.crash(doomed);

    assertThat(get(call)).isEqualTo(survivor);
  }

  @Test
  void hostAdmitsByItsOwnCapacityAndAnywhereTriesOtherHosts() {
    UnaryOperator<KringleService<String, Integer>> large =
        plain -> plain.needs(ResourceRequest.cpu(2)).anywhere();
    addHost(5_000, large);
    addHost(5_000, large);
    KringleFuture<Integer> first = service(0).call("key", "first", OPTIONS);
    KringleFuture<Integer> second = service(0).call("key", "second", OPTIONS);
    ring.await(() -> handled.size() == 2, LIMIT);

    assertFails(Kind.OVERLOADED, service(0).call("key", "third", OPTIONS))
        .matches(refusal -> refusal.retryAfter().isPresent());
    assertThat(get(first)).isNotEqualTo(get(second));
    assertThat(handled).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void handledCallIsNotRejectedAfterARestartedOwnerHadNoHost(int member) {
    UnaryOperator<KringleService<String, Integer>> large =
        plain -> plain.needs(ResourceRequest.cpu(2));
    int host = addClient();
    int caller = addClient();
    Registration first = host(host, 8_000, large);
    CompletableFuture<Integer> call =
        service(caller).call("key", "first", OPTIONS).toCompletableFuture();
    ring.await(() -> handled.contains("first"), LIMIT);

    ring.crash(member);
    first.close();
    ring.restart(member);
    ring.run(Duration.ofSeconds(2));
    host(host, 8_000, large);
    // One of these calls learns the owner's new boot id, while the first one waits for a host.
    while (!call.isDone()) {
      var _ = service(caller).call("key", "other", OPTIONS);
      ring.run(Duration.ofMillis(10));
    }

    Optional<Kind> failure =
        call.thenApply(node -> Optional.<Kind>empty())
            .exceptionally(thrown -> Optional.of(((KringleException) thrown.getCause()).kind()))
            .join();
    assertThat(failure).isIn(Optional.empty(), Optional.of(Kind.OUTCOME_UNKNOWN));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void handledCallIsNotRejectedAfterItsOwnerCrashed(boolean restarts) {
    ring.close();
    ring = SimulatedRing.builder().nodes(3).set("handlers.requests", 2).inlineHandlers().start();
    addHost(8_000, plain -> plain);
    int caller = addClient();
    KringleFuture<Integer> call = service(caller).call("key", "first", OPTIONS);
    ring.await(() -> handled.contains("first"), LIMIT);
    assertFails(Kind.OVERLOADED, service(caller).call("key", "second", OPTIONS));

    Id key = Id.ofKey("key");
    int owner =
        IntStream.range(0, 3)
            .reduce((one, other) -> key.isCloserTo(idOf(one), idOf(other)) ? one : other)
            .orElseThrow();
    ring.crash(owner);
    if (restarts) {
      ring.restart(owner);
    }

    assertFails(Kind.OUTCOME_UNKNOWN, call).withMessageContaining("overloaded");
    assertThat(handled).containsExactly("first");
  }

  private Id idOf(int node) {
    return Id.ofHex(ring.node(node).id());
  }

  @Test
  void cancelledCallThatWaitsAtItsHostIsNotHandled() {
    addHost(500, plain -> plain.needs(ResourceRequest.cpu(2)));
    KringleFuture<Integer> running = service(0).call("key", "running", OPTIONS);
    ring.await(() -> !handled.isEmpty(), LIMIT);
    KringleFuture<Integer> queued = service(0).call("key", "queued", OPTIONS);
    ring.run(Duration.ofMillis(200));
    queued.toCompletableFuture().cancel(false);

    get(running);
    ring.run(Duration.ofSeconds(2));
    assertThat(handled).containsExactly("running");
  }

  @Test
  void expectedErrorReachesTheCaller() {
    service(addClient())
        .handle(request -> {
          throw new ServiceException("sold-out");
        });
    assertFails(Kind.SERVICE_ERROR, service(0).call("key", "request", OPTIONS))
        .withMessageContaining("sold-out");
  }

  @Test
  void nameWithoutAHostIsAFindingUntilOneStarts() {
    assertFails(Kind.NO_SERVICE, service(0).call("key", "request", OPTIONS))
        .withMessageContaining("no process hosts the service 'who'");
    assertThat(get(ring.node(0).members().list()).health().actions())
        .anyMatch(line -> line.contains("'who'") && line.endsWith("[no-host]"));

    KringleFuture<Integer> waiting = service(0).call("key", "request", OPTIONS);
    int host = addHost();
    assertThat(get(waiting)).isEqualTo(host);
    assertThat(get(ring.node(0).members().list()).health().actions()).isEmpty();
  }

  @Test
  void hostWithoutPermissionIsToldAndKeepsItsOtherNames() {
    Grant grant =
        new Grant("1", "shop", Set.of(Role.WORK), List.of(), List.of("shop"), Optional.empty());
    int client = joined(ring.addClient(grant));
    host(client, 1, plain -> plain);
    ring.node(client).services().service("shop").handle(request -> request);

    assertFails(Kind.NO_SERVICE, service(0).call("key", "request", OPTIONS));
    assertThat(get(ring.node(0).services().service("shop").call("key", new byte[1], OPTIONS)))
        .hasSize(1);
    assertThat(get(ring.node(client).health()).actions())
        .anyMatch(line -> line.contains("'who'") && line.endsWith("[host-refused]"));
  }

  @Test
  @Tag("integration")
  void namesBeyondTheLimitDisplaceNoEarlierOne() {
    int client = addHost();
    ring.run(Duration.ofSeconds(1));
    IntStream.range(0, 512)
        .forEach(i -> ring.node(client).services().service("a" + i).handle(request -> request));

    assertThat(placement(0)).containsOnly(client);
    assertThat(get(ring.node(client).health()).actions())
        .anyMatch(
            line -> line.contains("offers 1 of its names") && line.endsWith("[host-refused]"));
  }

  @Test
  void hostsAreListedWithTheirVersionsUntilTheyGo() {
    int client = joined(ring.add(Map.of("client", true, "application-version", "1.4.2")));
    host(client, 1, plain -> plain);
    Registration onMember = host(1, 1, plain -> plain);
    ring.run(Duration.ofSeconds(1));
    HostedName listed = get(ring.node(0).members().hosts()).get(0);
    assertThat(listed.hosts())
        .extracting(HostedName.Host::id)
        .containsExactlyInAnyOrder(ring.node(client).id(), ring.node(1).id());
    assertThat(listed.hosts())
        .extracting(HostedName.Host::version)
        .containsExactlyInAnyOrder("1.4.2", "unknown");

    onMember.close();
    ring.crash(client);
    ring.run(Duration.ofSeconds(1));
    assertThat(get(ring.node(0).members().hosts())).isEmpty();
  }

  @Test
  @Tag("long")
  void oneHostServesARingBeyondItsLeaves() {
    ring.close();
    ring = SimulatedRing.builder().nodes(30).inlineHandlers().start();
    Registration onMember = host(7, 1, plain -> plain);
    assertThat(placement(0)).containsOnly(7);

    int client = addHost();
    onMember.close();
    assertThat(placement(0)).containsOnly(client);
  }

  @Test
  @Tag("long")
  void thousandHostsThatStartTogetherShareTheKeys() {
    ring.close();
    ring =
        SimulatedRing.builder()
            .nodes(3)
            .inlineHandlers()
            .withoutLogs()
            .beforeClientJoin(node ->
                node.services()
                    .service("who", String.class, Integer.class)
                    .handle(any -> node.id().hashCode()))
            .start();
    IntStream.range(0, 1_000).forEach(any -> ring.addClient());
    ring.run(Duration.ofSeconds(2));

    assertThat(Set.copyOf(placement(0))).hasSizeGreaterThan(KEYS * 9 / 10);
    assertThat(get(ring.node(0).members().hosts()).get(0).count()).isEqualTo(1_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void outcomeIsUnknownIfOnlyHostFreezesTogetherWithOwner(boolean isCallerAClient) {
    int caller = isCallerAClient ? addClient() : 0;
    host(1, 2_000, plain -> plain);
    List<KringleFuture<Integer>> calls = callAll(caller);
    ring.run(Duration.ofSeconds(1));
    assertThat(handled).hasSize(KEYS);

    ring.pause(1, Duration.ofSeconds(20));

    calls.forEach(call -> assertFails(Kind.OUTCOME_UNKNOWN, call));
  }
}
