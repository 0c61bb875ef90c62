package io.kringle.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.BlobOptions;
import io.kringle.CallOptions;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.KringleException;
import io.kringle.KringleSaga;
import io.kringle.KringleStore;
import io.kringle.Lease;
import io.kringle.NearCacheOptions;
import io.kringle.PeerChannel;
import io.kringle.Schedule;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Prints the results of all features, and of refused starts. It can use no test library. */
final class SmallClientApplication {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  record Order(String product) {}

  private SmallClientApplication() {}

  /** Takes a seed, the id of a member, a directory, and the names of all settings of a server. */
  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[2]);
    refuse("member", Kringle.builder());
    refuse("data", Kringle.builder().data(directory.resolve("member")));
    refuse("http", client(arguments[0]).http("127.0.0.1:0"));
    List<String> known = client(arguments[0]).settings();
    for (String setting : List.of(arguments).subList(3, arguments.length)) {
      if (known.stream().noneMatch(line -> line.startsWith("kringle." + setting + " "))) {
        refuse("setting " + setting, client(arguments[0]).set(setting, "1"));
      }
    }
    try (Kringle client = client(arguments[0]).data(directory.resolve("client")).startAndWait()) {
      useStore(client);
      useMessages(client, arguments[1]);
      useWork(client);
      useBlobs(client, directory.resolve("blob"));
      print("members", client.members().list().await().members().size());
      print("health", client.health().await().isLive());
      String metrics = client.metrics().await();
      print("metrics", metrics.contains("kringle_operation") && metrics.contains("jvm_memory"));
    }
  }

  private static KringleBuilder client(String seed) {
    return Kringle.builder().client().seeds(seed).set("store.timeout", "1m");
  }

  private static void refuse(String name, KringleBuilder builder) {
    try {
      builder.startAndWait().close();
    } catch (IllegalArgumentException | KringleException refusal) {
      print(name, refusal.getMessage());
    }
  }

  private static void useStore(Kringle client) {
    CompletableFuture<Boolean> changed = new CompletableFuture<>();
    client.store().watchPrefix("greeting", change -> changed.complete(true)).await();
    client.store().put("greeting", "hello").await();
    print("watch", changed.join());
    try (KringleStore.Cached cache = client.store().nearCache(NearCacheOptions.DEFAULT)) {
      print("cache", cache.get("greeting").await().text().orElseThrow());
    }
    client.store().map("orders", Order.class).put("1", new Order("kringle")).await();
    print("map", client.store().map("orders", Order.class).get("1").await().orElseThrow());
  }

  private static void useMessages(Kringle client, String member) {
    CompletableFuture<String> news = new CompletableFuture<>();
    CompletableFuture<String> crew = new CompletableFuture<>();
    client.topics().subscribe("news", message -> news.complete(message.text())).await();
    client
        .topics()
        .join("news", "crew", message -> crew.complete(message.text()), GroupOptions.DEFAULT)
        .await();
    client.topics().publish("news", "extra").await();
    print("topic", news.join());
    print("group", crew.join());
    print("broadcast", client.broadcasts().broadcast(new byte[1], LIMIT).await().nodes());
    print(
        "call",
        client
            .services()
            .service("shout", String.class, String.class)
            .call("key", "hey", CallOptions.timeout(LIMIT))
            .await());
    try (PeerChannel channel = client.peers().connect(member).await()) {
      print("peer", new String(channel.request("ping".getBytes(UTF_8), LIMIT).await(), UTF_8));
    }
  }

  private static void useWork(Kringle client) {
    CompletableFuture<String> mail = new CompletableFuture<>();
    client.tasks().queue("mails", String.class).work(mail::complete);
    client.tasks().queue("mails", String.class).enqueue("welcome").await();
    print("task", mail.join());
    Schedule daily = Schedule.every(Duration.ofDays(1));
    client.tasks().queue("mails", String.class).schedules().put("digest", daily, "digest").await();

    client.sagas().define("trip", String.class).step("book", (trip, saga) -> {}).register();
    KringleSaga<String> trips = client.sagas().saga("trip", String.class);
    trips.start("17", "Ada").await();
    print("saga", trips.outcome("17", LIMIT).await().state());

    print("loaded", client.caches().cache("prices", String.class).get("apple", key -> "5").await());

    try (Lease lease = client.leases().acquire("report", LIMIT, LIMIT).await()) {
      print("lease", lease.token() > 0);
    }
    client.leases().pool("ports").add("80").await();
    print("pool", client.leases().pool("ports").acquire(LIMIT, LIMIT).await().resource());
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    client
        .singletons()
        .run(
            "poller",
            1,
            slot -> {
              started.complete(true);
              return () -> {};
            });
    print("singleton", started.join());
  }

  private static void useBlobs(Kringle client, Path target) throws IOException {
    ByteArrayInputStream content = new ByteArrayInputStream("content".getBytes(UTF_8));
    String id = client.blobs().put(content, BlobOptions.DEFAULT.copies(1)).await().id();
    client.blobs().get(id, target).await();
    print("blob", Files.readString(target));
  }

  private static void print(String name, Object result) {
    System.out.println(name + ": " + result);
  }
}
