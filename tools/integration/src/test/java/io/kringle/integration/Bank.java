package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Await;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Transfers money in transactions through random nodes. The accounts start at zero, so every read
 * of all of them must add up to zero. A transfer also raises its teller's count, which must never
 * fall below an acknowledged value.
 */
final class Bank implements AutoCloseable {
  private static final int TELLERS = 3;
  private static final List<String> ACCOUNTS =
      IntStream.range(0, 8).mapToObj(i -> "account/" + i).toList();
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final long REST_MILLIS = 20;

  private final List<String> nodes;
  private final AtomicLongArray acknowledged = new AtomicLongArray(TELLERS);
  private final AtomicInteger transfers = new AtomicInteger();
  private final List<CompletableFuture<Void>> tellers = new ArrayList<>();
  private volatile boolean isClosed;

  private record Entry(String key, long version, long number) {
    String condition() {
      return "{\"key\": \"%s\", \"version\": %d}".formatted(key, version);
    }

    String add(long amount) {
      return "{\"put\": \"%s\", \"value\": \"%d\"}".formatted(key, number + amount);
    }
  }

  private Bank(List<String> nodes) {
    this.nodes = nodes;
  }

  /** Starts the tellers, each on its own thread. */
  static Bank open(List<String> nodes, long seed) {
    Bank bank = new Bank(nodes);
    for (int i = 0; i < TELLERS; i++) {
      int teller = i;
      bank.tellers.add(
          CompletableFuture.runAsync(
              () -> bank.work(teller, new Random(seed + teller)),
              task -> new Thread(task, "teller").start()));
    }
    return bank;
  }

  /** Returns the number of acknowledged transfers. */
  int transfers() {
    return transfers.get();
  }

  private void work(int teller, Random random) {
    while (!isClosed) {
      String node = nodes.get(random.nextInt(nodes.size()));
      if (random.nextInt(8) == 0) {
        read(node, ACCOUNTS).ifPresent(Bank::checkTotal);
      } else {
        List<String> shuffled = new ArrayList<>(ACCOUNTS);
        Collections.shuffle(shuffled, random);
        read(node, List.of(shuffled.get(0), shuffled.get(1), count(teller)))
            .ifPresent(entries -> transfer(node, teller, entries, 1 + random.nextInt(1_000)));
      }
      new CompletableFuture<Void>()
          .completeOnTimeout(null, REST_MILLIS, TimeUnit.MILLISECONDS)
          .join();
    }
  }

  private static String count(int teller) {
    return "teller/" + teller;
  }

  private void transfer(String node, int teller, List<Entry> read, long amount) {
    List<String> conditions = read.stream().map(Entry::condition).toList();
    List<String> writes =
        List.of(read.get(0).add(-amount), read.get(1).add(amount), read.get(2).add(1));
    assertThat(read.get(2).number()).isGreaterThanOrEqualTo(acknowledged.get(teller));
    if (send(node, conditions, writes).isPresent()) {
      acknowledged.set(teller, read.get(2).number() + 1);
      transfers.incrementAndGet();
    }
  }

  private static Optional<List<Entry>> read(String node, List<String> keys) {
    List<String> gets = keys.stream().map("{\"get\": \"%s\"}"::formatted).toList();
    return send(node, List.of(), gets)
        .map(results ->
            IntStream.range(0, keys.size()).mapToObj(results::path).map(Bank::entry).toList());
  }

  private static Entry entry(JsonNode result) {
    return new Entry(
        result.path("key").asString(),
        result.path("version").asLong(),
        result.path("value").asLong());
  }

  /** Returns the results of a transaction, if it is known to be committed. */
  private static Optional<JsonNode> send(String node, List<String> conditions, List<String> then) {
    String body = "{\"if\": %s, \"then\": %s}".formatted(conditions, then);
    Optional<HttpResponse<String>> response =
        Web.sendAsync(
                Web.post(node, "/v1/transactions", body)
                    .header("Content-Type", "application/json")
                    .timeout(TIMEOUT))
            .handle((answer, lost) -> Optional.ofNullable(answer))
            .join();
    response.ifPresent(
        answer -> assertThat(answer.statusCode()).as(answer.body()).isIn(200, 409, 412, 503, 504));
    return response
        .filter(answer -> answer.statusCode() == 200)
        .map(answer -> Web.json(answer).path("results"));
  }

  private static void checkTotal(List<Entry> accounts) {
    assertThat(accounts.stream().mapToLong(Entry::number).sum()).as("%s", accounts).isZero();
  }

  /** Checks all accounts and counts, once the abandoned transactions have been recovered. */
  void audit() {
    List<String> keys =
        Stream.concat(IntStream.range(0, TELLERS).mapToObj(Bank::count), ACCOUNTS.stream())
            .toList();
    List<Entry> entries =
        Await.await().until(() -> read(nodes.get(0), keys), Optional::isPresent).orElseThrow();
    checkTotal(entries.subList(TELLERS, entries.size()));
    for (int teller = 0; teller < TELLERS; teller++) {
      assertThat(entries.get(teller).number()).isGreaterThanOrEqualTo(acknowledged.get(teller));
    }
  }

  /** Stops the tellers, and throws if one of them has seen a violation. */
  @Override
  public void close() {
    isClosed = true;
    tellers.forEach(CompletableFuture::join);
  }
}
