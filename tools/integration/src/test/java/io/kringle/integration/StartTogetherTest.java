package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Await;
import io.kringle.testkit.FreeAddresses;
import io.kringle.testkit.JvmNode;
import io.kringle.testkit.TestSize;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Processes that are started at the same instant with one and the same configuration. */
@Tag("long")
class StartTogetherTest {
  @TempDir Path directory;

  static IntStream counts() {
    return IntStream.of(3, 5).limit(TestSize.of(1, 2));
  }

  @ParameterizedTest
  @MethodSource("counts")
  void processesThatExpectEachOtherStartOneRing(int count) throws IOException {
    List<String> addresses = FreeAddresses.of(count);
    try (Processes processes = new Processes(directory)) {
      List<CompletableFuture<JvmNode>> starting = new ArrayList<>();
      for (String address : addresses) {
        starting.add(
            processes.startAsync(
                "node-" + starting.size(),
                "--listen",
                address,
                "--seeds",
                String.join(",", addresses),
                "--expect",
                String.valueOf(count)));
      }
      List<Web> nodes = starting.stream().map(Await::join).map(Web::new).toList();

      Await.await()
          .until(() ->
              nodes.stream()
                  .allMatch(node -> node.json("/v1/ring/nodes").path("nodes").size() == count));
      assertThat(nodes.stream().map(node -> node.json("/v1/ring").path("ringId").asString()))
          .doesNotContain("")
          .containsOnly(nodes.get(0).json("/v1/ring").path("ringId").asString());
      Await.await()
          .untilAsserted(() -> {
            HttpResponse<String> put = nodes.get(0).put("/v1/kv/key", "value");
            assertThat(put.statusCode()).as(put.body()).isBetween(200, 201);
          });
      assertThat(nodes.get(count - 1).get("/v1/kv/key").body()).isEqualTo("value");
    }
  }
}
