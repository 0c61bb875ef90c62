package io.kringle.cli.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Exit;
import io.kringle.common.Bytes;
import io.kringle.http.model.HttpJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** The loader with a node that answers as the test says. */
@Tag("long")
class BulkLoaderTest {
  private final Map<String, String> stored = new ConcurrentHashMap<>();
  private final List<String> order = new CopyOnWriteArrayList<>();
  private final AtomicInteger rows = new AtomicInteger();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicInteger maxInFlight = new AtomicInteger();
  private final ExecutorService threads = Executors.newFixedThreadPool(8);
  private final LoadCounts counts = new LoadCounts();

  /** The status of the row with that number, from 1 on; 0: the connection ends. */
  private IntUnaryOperator status = number -> 200;

  private HttpServer server;
  private BulkLoader loader;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/v1/kv:batch", this::answer);
    server.setExecutor(threads);
    server.start();
    URI base = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    loader =
        new BulkLoader(
            List.of(new NodeClient(base)),
            LoadBatch.Target.RECORDS,
            counts,
            done -> {},
            Duration.ofMillis(1));
  }

  @AfterEach
  void stop() {
    server.stop(0);
    threads.shutdownNow();
  }

  private void answer(HttpExchange exchange) throws IOException {
    maxInFlight.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
    ArrayNode results = CommandJson.MAPPER.createArrayNode();
    boolean isAnswered = true;
    for (JsonNode put : CommandJson.MAPPER.readTree(exchange.getRequestBody()).path("operations")) {
      int verdict = status.applyAsInt(rows.incrementAndGet());
      if (verdict == 200) {
        order.add(put.path("value").asString());
        stored.put(put.path("put").asString(), put.path("value").asString());
      }
      isAnswered &= verdict != 0;
      results.addObject().put("status", verdict).put("detail", "as the test says");
    }
    inFlight.decrementAndGet();
    if (isAnswered) {
      byte[] answer = HttpJson.write(CommandJson.MAPPER.createObjectNode().set("results", results));
      exchange.sendResponseHeaders(200, answer.length);
      exchange.getResponseBody().write(answer);
    }
    exchange.close();
  }

  @Test
  void rowsOfAKeyTakeEffectInTheirOrder() throws InterruptedException {
    for (int row = 1; row <= 1_000; row++) {
      loader.put(row, "k" + row % 2, Bytes.utf8(String.valueOf(row)));
    }
    loader.finish();

    assertThat(stored).isEqualTo(Map.of("k0", "1000", "k1", "999"));
    assertThat(maxInFlight).hasValueLessThanOrEqualTo(2);
    assertThat(counts.stored()).isEqualTo(1_000);
    assertThat(counts.fraction()).isEqualTo(1.0);
  }

  @Test
  void retriesUnavailableOrTimedOutRowsInOrder() throws InterruptedException {
    status = number -> number % 7 == 0 ? 503 + number % 2 : number % 40 == 0 ? 0 : 200;
    for (int row = 1; row <= 300; row++) {
      loader.put(row, "k" + row % 10, Bytes.utf8(String.valueOf(row)));
    }
    loader.finish();

    assertThat(stored).hasSize(10).containsEntry("k0", "300").containsEntry("k9", "299");
    assertThat(counts.stored()).isEqualTo(300);
    assertThat(counts.refused()).isZero();
    assertThat(counts.retried.get()).isBetween(1L, 300L);
  }

  @Test
  void anOrderedTargetGetsNoRowWhileAnEarlierOneIsRetried() throws InterruptedException {
    LoadBatch.Target ordered =
        new LoadBatch.Target() {
          @Override
          public NodeRequest request(NodeClient node, List<LoadBatch.Row> batch) {
            return RECORDS.request(node, batch);
          }

          @Override
          public boolean isOrdered() {
            return true;
          }
        };
    URI base = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    loader =
        new BulkLoader(
            List.of(new NodeClient(base)), ordered, counts, done -> {}, Duration.ofMillis(1));
    // The first batch is the first row alone.
    status = number -> number <= 3 ? 503 : 200;
    List<String> values = IntStream.range(0, 50).mapToObj(String::valueOf).toList();
    for (String value : values) {
      loader.put(1, value, Bytes.utf8(value));
    }
    loader.finish();

    assertThat(order).isEqualTo(values);
  }

  @Test
  void aRowThatIsRefusedDoesNotStopTheOthersOfItsKey() throws InterruptedException {
    status = number -> number == 2 ? 413 : 200;
    for (int row = 1; row <= 3; row++) {
      loader.put(row, "k", Bytes.utf8(String.valueOf(row)));
    }
    loader.finish();

    assertThat(stored).containsEntry("k", "3");
    assertThat(counts.refused()).isEqualTo(1);
    assertThat(counts.refusals())
        .singleElement()
        .satisfies(it -> assertThat(it.line()).isEqualTo(2));
  }

  @Test
  void aNodeThatStaysUnavailableEndsTheLoadWithTheLine() throws InterruptedException {
    status = number -> 503;
    loader.put(17, "k", Bytes.utf8("v"));

    assertThatThrownBy(loader::finish)
        .isInstanceOf(CommandFailure.class)
        .hasMessageStartingWith("line 17: ")
        .hasMessageEndingWith("9 times")
        .satisfies(
            thrown -> assertThat(((CommandFailure) thrown).exit()).isEqualTo(Exit.UNAVAILABLE));
    assertThat(rows).hasValue(9);
    assertThat(counts.retried.get()).isEqualTo(1);
  }
}
