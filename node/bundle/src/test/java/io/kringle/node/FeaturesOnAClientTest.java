package io.kringle.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.BlobOptions;
import io.kringle.BlobStatus;
import io.kringle.CallOptions;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringleException;
import io.kringle.KringleQueue;
import io.kringle.KringleSaga;
import io.kringle.KringleService;
import io.kringle.KringleStore;
import io.kringle.Lease;
import io.kringle.NearCacheOptions;
import io.kringle.QueueStatus;
import io.kringle.SagaState;
import io.kringle.Schedule;
import io.kringle.StoreChange;
import io.kringle.SubscribeOptions;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.common.access.Role;
import io.kringle.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses every feature from two real clients with one access token, in a ring of three members. */
@Tag("long")
class FeaturesOnAClientTest {
  private static final Duration LIMIT = Await.LIMIT;
  private static final Duration TTL = Duration.ofSeconds(30);

  @TempDir static Path directory;
  private static SecuredRing ring;
  private static List<Kringle> members;
  private static Kringle client;
  private static Kringle other;

  private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();

  @BeforeAll
  static void start() {
    ring = new SecuredRing(directory, 3);
    members = ring.members();
    String token = ring.token(Role.ADMIN);
    client =
        ring.client(token)
            .data(directory.resolve("client"))
            .http("127.0.0.1:0")
            .set("http-gateway.access", "tokens")
            .startAndWait();
    other = ring.client(token).startAndWait();
  }

  @AfterEach
  void everyOperationIsDeclared() {
    for (Kringle node : List.of(client, other)) {
      assertThat(node.metrics().await(LIMIT)).doesNotContain("operation=\"other\"");
    }
  }

  @AfterAll
  static void stop() {
    client.close();
    other.close();
    ring.close();
  }

  @Test
  void clientUsesStoreWatchesAndNearCaches() throws InterruptedException {
    client
        .store()
        .watchPrefix(
            "store/",
            change -> {
              if (change instanceof StoreChange.Entry entry) {
                seen.add(entry.key());
              }
            })
        .await(LIMIT);
    other.store().put("store/key", "one").await(LIMIT);

    assertThat(Await.next(seen)).isEqualTo("store/key");
    assertThat(client.store().increment("counter", 2).await(LIMIT)).isEqualTo(2);
    assertThat(client.store().forEach("store/", entry -> {}).await(LIMIT)).isEqualTo(1);
    assertThat(client.store().getStale("store/absent").await(LIMIT).text()).isEmpty();
    try (KringleStore.Cached cache = client.store().nearCache(NearCacheOptions.DEFAULT)) {
      assertThat(cache.get("store/key").await(LIMIT).text()).contains("one");
      other.store().put("store/key", "two").await(LIMIT);
      Await.await()
          .until(() -> cache.get("store/key").await(LIMIT).text().equals(Optional.of("two")));
    }
  }

  @Test
  void clientSubscribesAndJoinsConsumerGroups() throws InterruptedException {
    client
        .topics()
        .subscribe(
            "news",
            message -> seen.add("durable " + message.text()),
            SubscribeOptions.DEFAULT.durable("reader"))
        .await(LIMIT);
    client
        .topics()
        .join("news", "crew", message -> seen.add("group " + message.text()), GroupOptions.DEFAULT)
        .await(LIMIT);
    other.topics().publish("news", "hello").await(LIMIT);

    assertThat(List.of(Await.next(seen), Await.next(seen)))
        .containsExactlyInAnyOrder("durable hello", "group hello");
    assertThat(other.topics().describe("news").await(LIMIT)).isPresent();
  }

  @Test
  void clientSendsAndAcceptsAnycasts() {
    TopicHandler acceptor =
        new TopicHandler() {
          @Override
          public void received(TopicMessage message) {}

          @Override
          public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
            return CompletableFuture.completedFuture(Optional.of(message.payload()));
          }
        };
    client.topics().subscribe("jobs", acceptor).await(LIMIT);

    byte[] job = "job".getBytes(UTF_8);
    for (Kringle sender : List.of(client, other, members.get(0), members.get(1), members.get(2))) {
      assertThat(sender.topics().anycast("jobs", job, TTL).await(LIMIT)).isEqualTo(job);
    }
  }

  @Test
  void broadcastsAreSentButNotReceived() throws InterruptedException {
    members.get(1).broadcasts().listen(message -> seen.add(message.origin()));

    assertThat(client.broadcasts().broadcast(new byte[1], TTL).await(LIMIT).nodes()).isEqualTo(3);
    assertThat(Await.next(seen)).isEqualTo(client.id());
    assertThat(other.broadcasts().flood(new byte[1], 2).await(LIMIT)).isEqualTo(1);
    assertThat(Await.next(seen)).isEqualTo(other.id());
    assertThatExceptionOfType(KringleException.class)
        .isThrownBy(() -> client.broadcasts().listen(message -> {}))
        .withMessageContaining("subscribe to a topic");
  }

  @Test
  void servicesAreCalledAndServed() {
    service(client).handle(text -> text + "!");
    assertThat(service(client).call("key", "hey", CallOptions.timeout(TTL)).await(LIMIT))
        .isEqualTo("hey!");
  }

  private static KringleService<String, String> service(Kringle node) {
    return node.services().service("shout", String.class, String.class);
  }

  @Test
  void clientRunsTasksAndSchedules() throws InterruptedException {
    client.tasks().queue("mails", String.class).work(seen::add);
    KringleQueue<String> mails = other.tasks().queue("mails", String.class);

    mails.enqueue("welcome").await(LIMIT);
    assertThat(Await.next(seen)).isEqualTo("welcome");
    mails.schedules().put("digest", Schedule.every(Duration.ofSeconds(1)), "digest").await(LIMIT);
    assertThat(Await.next(seen)).isEqualTo("digest");
    assertThat(other.tasks().queues().await(LIMIT)).extracting(QueueStatus::name).contains("mails");
  }

  @Test
  void clientRunsSagaSteps() {
    client
        .sagas()
        .define("trip", String.class)
        .step("book", (trip, saga) -> seen.add(trip))
        .register();
    KringleSaga<String> trips = other.sagas().saga("trip", String.class);

    trips.start("17", "Ada").await(LIMIT);

    assertThat(trips.outcome("17", TTL).await(LIMIT).state()).isEqualTo(SagaState.COMPLETED);
    assertThat(seen).containsExactly("Ada");
  }

  @Test
  void clientUsesLeasesPoolsAndSingletons() throws InterruptedException {
    Lease first = client.leases().acquire("report", TTL, TTL).await(LIMIT);
    var waiting = other.leases().acquire("report", TTL, LIMIT);
    first.close();
    assertThat(waiting.await(LIMIT).token()).isGreaterThan(first.token());

    other.leases().pool("addresses").add("203.0.113.7").await(LIMIT);
    assertThat(client.leases().pool("addresses").acquire(TTL, TTL).await(LIMIT).resource())
        .isEqualTo("203.0.113.7");

    client
        .singletons()
        .run(
            "poller",
            1,
            slot -> {
              seen.add("started");
              return () -> {};
            });
    assertThat(Await.next(seen)).isEqualTo("started");
  }

  @Test
  void clientsShareACache() {
    KringleCache<String> mine = client.caches().cache("prices", String.class);
    KringleCache<String> theirs = other.caches().cache("prices", String.class);

    assertThat(mine.get("apple", key -> "5").await(LIMIT)).isEqualTo("5");
    assertThat(theirs.get("apple", key -> "6").await(LIMIT)).isEqualTo("5");
    assertThat(theirs.clear().await(LIMIT)).isOne();
    assertThat(mine.get("apple").await(LIMIT)).isEmpty();
    assertThat(client.metrics().await(LIMIT)).contains("kringle_caches_loads_total 1");
  }

  @Test
  void blobsAreStoredOnMembersOnly() throws IOException {
    byte[] content = new byte[600_000];
    new SplittableRandom(1).nextBytes(content);

    String id =
        client
            .blobs()
            .put(new ByteArrayInputStream(content), BlobOptions.DEFAULT.copies(2))
            .await(LIMIT)
            .id();
    other.blobs().get(id, directory.resolve("target")).await(LIMIT);

    assertThat(directory.resolve("target")).hasBinaryContent(content);
    assertThat(client.blobs().stat(id).await(LIMIT).nodes())
        .filteredOn(BlobStatus.Copy::durable)
        .extracting(BlobStatus.Copy::node)
        .hasSize(2)
        .isSubsetOf(members.stream().map(Kringle::id).toList());
    assertThat(client.blobs().distribute(id).await(LIMIT))
        .hasSize(3)
        .allMatch(delivery -> delivery.failure().isEmpty());
    assertThat(isCached(id)).isTrue();
    assertThat(client.blobs().delete(id).await(LIMIT)).isTrue();
    Await.await().until(() -> !isCached(id));
  }

  private static boolean isCached(String blob) {
    return Stream.of(directory.resolve("client/blobs").toFile().list())
        .anyMatch(name -> name.contains(blob));
  }

  @Test
  void clientHttpApiAcceptsTokensIssuedByRing() throws IOException {
    String admin = Files.readString(directory.resolve("client/admin-token")).strip();
    String token = ring.token(Role.WRITE);

    assertThat(send(admin, "POST", "/v1/tokens", "{\"name\":\"a\",\"roles\":[\"admin\"]}").body())
        .contains("through a member");
    assertThat(send(admin, "DELETE", "/v1/tokens/" + token, "").body())
        .contains("through a member");
    assertThat(send(token, "PUT", "/v1/kv/http", "hello").statusCode()).isBetween(200, 204);
    assertThat(send("wrong", "GET", "/v1/kv/http", "").statusCode()).isEqualTo(401);
    assertThat(send(admin, "POST", "/v1/backup", "{}").body()).contains("through a member");
    assertThat(members.get(0).store().get("http").await(LIMIT).text()).contains("hello");
  }

  private static HttpResponse<String> send(String token, String method, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + client.httpEndpoint().orElseThrow() + path))
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", method.equals("POST") ? "application/json" : "text/plain")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    return Await.join(
        HttpClient.newHttpClient().sendAsync(request, HttpResponse.BodyHandlers.ofString()));
  }
}
