package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobOptions;
import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleMap;
import io.kringle.KringleService;
import io.kringle.Lease;
import io.kringle.SagaState;
import io.kringle.SubscribeOptions;
import io.kringle.samples.ShoppingCart;
import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client uses every feature of three processes. One of them is killed, and the client finds what
 * it left. This is the one ring of processes that every build runs.
 */
final class EveryFeatureOfProcessesTest {
  private static final Duration LIMIT = Await.LIMIT;
  private static final byte[] CONTENT = new byte[300_000];

  @TempDir static Path directory;
  private static ProcessRing ring;
  private static Kringle client;
  private static String blob;
  private static long leaseToken;

  private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();

  /** A member that hosts a service and an entity. */
  public static final class Host {
    private Host() {}

    public static void main(String[] arguments) {
      ApplicationProcess.serve(
          ApplicationProcess.builder(arguments)
              .beforeJoin(node -> {
                shout(node).handle(text -> text + "!");
                node.entities().register(ShoppingCart.ENTITY);
              })
              .startAndWait());
    }
  }

  private static KringleService<String, String> shout(Kringle node) {
    return node.services().service("shout", String.class, String.class);
  }

  private static KringleMap<Long> balances() {
    return client.store().map("balances", Long.class);
  }

  private static List<String> addToCart(String item) {
    return client
        .entities()
        .of(ShoppingCart.TYPE)
        .ref("ann")
        .ask(new ShoppingCart.Add(item))
        .await(LIMIT)
        .items();
  }

  @BeforeAll
  @Timeout(300)
  static void useEveryFeatureAndKillOneNode() {
    ring = new ProcessRing(Host.class, directory);
    ring.found(List.of("a", "b", "c"));
    String[] seeds = ring.nodes().stream().map(JvmNode::listen).toArray(String[]::new);
    client = Kringle.builder().client().seeds(seeds).startAndWait();

    client.store().put("bread", "fresh").await(LIMIT);
    balances().put("ann", 10L).await(LIMIT);
    client.topics().publish("news", "hello").await(LIMIT);
    client.tasks().queue("mails", String.class).enqueue("welcome").await(LIMIT);
    client.sagas().saga("trip", String.class).start("17", "Ada").await(LIMIT);
    client.caches().cache("prices", String.class).put("apple", "5").await(LIMIT);
    addToCart("kringle");
    try (Lease lease =
        client.leases().acquire("report", Duration.ofSeconds(5), LIMIT).await(LIMIT)) {
      leaseToken = lease.token();
    }
    new Random(1).nextBytes(CONTENT);
    blob =
        client
            .blobs()
            .put(new ByteArrayInputStream(CONTENT), BlobOptions.DEFAULT)
            .await(LIMIT)
            .id();

    ring.node(ring.leader("bread", "a")).kill();
    // A scan asks every arc, so it succeeds once each has a leader again.
    Await.await()
        .ignoreExceptions()
        .until(() -> client.store().forEach("", entry -> {}).await(LIMIT) > 0);
  }

  @AfterAll
  static void stop() {
    ring.close();
    client.close();
  }

  @Test
  void recordSurvives() {
    assertThat(client.store().get("bread").await(LIMIT).text()).contains("fresh");
  }

  @Test
  void transactionMovesWhatWasWrittenBefore() {
    client
        .store()
        .transact(tx -> {
          tx.map(balances()).put("bob", tx.map(balances()).get("ann").orElseThrow());
          tx.map(balances()).put("ann", 0L);
        })
        .await(LIMIT);

    assertThat(balances().get("bob").await(LIMIT)).contains(10L);
    assertThat(balances().get("ann").await(LIMIT)).contains(0L);
  }

  @Test
  void publishedMessageIsDelivered() throws InterruptedException {
    client
        .topics()
        .subscribe(
            "news",
            message -> seen.add(message.text()),
            SubscribeOptions.DEFAULT.from(new SubscribeOptions.Start.Oldest()))
        .await(LIMIT);

    assertThat(Await.next(seen)).isEqualTo("hello");
  }

  @Test
  void enqueuedTaskRuns() throws InterruptedException {
    client.tasks().queue("mails", String.class).work(seen::add);

    assertThat(Await.next(seen)).isEqualTo("welcome");
  }

  @Test
  void startedSagaCompletes() {
    client
        .sagas()
        .define("trip", String.class)
        .step("book", (trip, saga) -> seen.add(trip))
        .register();

    assertThat(client.sagas().saga("trip", String.class).outcome("17", LIMIT).await(LIMIT).state())
        .isEqualTo(SagaState.COMPLETED);
    assertThat(seen).contains("Ada");
  }

  @Test
  void cacheEntrySurvives() {
    assertThat(client.caches().cache("prices", String.class).get("apple").await(LIMIT))
        .contains("5");
  }

  @Test
  void entityKeepsItsState() {
    assertThat(addToCart("coffee")).containsExactly("kringle", "coffee");
  }

  @Test
  void serviceResponds() {
    assertThat(
            shout(client)
                .call("bread", "hey", CallOptions.timeout(Duration.ofSeconds(30)))
                .await(LIMIT))
        .isEqualTo("hey!");
  }

  @Test
  void leaseGetsALargerToken() {
    try (Lease lease =
        client.leases().acquire("report", Duration.ofSeconds(5), LIMIT).await(LIMIT)) {
      assertThat(lease.token()).isGreaterThan(leaseToken);
    }
  }

  @Test
  void blobSurvives() {
    client.blobs().get(blob, directory.resolve("blob")).await(LIMIT);

    assertThat(directory.resolve("blob")).hasBinaryContent(CONTENT);
  }
}
