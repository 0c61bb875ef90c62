package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Two of three processes are gone, and the operator says that it is for good. */
@Tag("long")
class RecoveryOfProcessesTest {
  private static final int KEYS = 20;

  @TempDir Path directory;

  private static void await(Callable<Boolean> condition) {
    Await.await().pollInterval(Duration.ofMillis(300)).ignoreExceptions().until(condition);
  }

  /** The numbers of all arcs that this node knows, if each has this health. */
  private static List<String> arcs(Web node, String health) {
    List<String> numbers = new ArrayList<>();
    for (JsonNode arc : node.json("/v1/ring/nodes").path("arcs")) {
      if (!arc.path("health").asString().equals(health)) {
        return new ArrayList<>();
      }
      numbers.add(arc.path("number").asString());
    }
    return numbers;
  }

  private static boolean isWhole(Web node) {
    JsonNode ring = node.json("/v1/ring/nodes");
    for (JsonNode arc : ring.path("arcs")) {
      if (arc.path("members").size() != 3) {
        return false;
      }
    }
    return ring.path("nodes").size() == 3 && !arcs(node, "ok").isEmpty();
  }

  /**
   * If this node has all that its leaders have. What was acknowledged may otherwise be in the hands
   * of the two others, a majority, alone.
   */
  private static boolean hasEverything(Web node, String id) {
    for (JsonNode arc : node.json("/v1/ring/nodes").path("arcs")) {
      boolean follows =
          arc.path("members").findValuesAsString("id").contains(id)
              && !arc.path("leader").asString().equals(id);
      if (follows
          && arc.path("lags")
              .valueStream()
              .noneMatch(lag ->
                  lag.path("member").asString().equals(id) && lag.path("entries").asLong() == 0)) {
        return false;
      }
    }
    return true;
  }

  private static void expectAll(Web node) {
    for (int i = 0; i < KEYS; i++) {
      assertThat(node.get("/v1/kv/key-" + i).body()).isEqualTo("value " + i);
    }
  }

  @Test
  void lastSurvivorServesAfterRecoveryAndReturningNodesAdoptItsState()
      throws IOException, InterruptedException {
    try (Processes processes = new Processes(directory)) {
      JvmNode a = processes.start("a");
      CompletableFuture<JvmNode> startingB = processes.startAsync("b", "--seeds", a.listen());
      JvmNode c = processes.start("c", "--seeds", a.listen());
      JvmNode b = startingB.join();
      Web last = new Web(a);
      // Three arcs remain once those left over from the joins have merged.
      await(() -> isWhole(last) && arcs(last, "ok").size() == 3);
      for (int i = 0; i < KEYS; i++) {
        assertThat(last.put("/v1/kv/key-" + i, "value " + i).statusCode()).isEqualTo(201);
      }

      await(() -> hasEverything(last, a.id()));
      Processes.killAtOnce(List.of(b, c));
      await(() -> !arcs(last, "unavailable").isEmpty());
      assertThat(last.get("/v1/kv/key-1").statusCode()).isEqualTo(503);
      String some = arcs(last, "unavailable").get(0);

      Processes.Ended look = processes.run("arc", "recover", some, "--node", last.base());
      assertThat(look.exit()).as(look.out() + look.err()).isEqualTo(2);
      assertThat(look.out())
          .contains(some, b.id(), c.id(), "does not respond", "--accept-data-loss");
      assertThat(last.get("/v1/kv/key-1").statusCode()).isEqualTo(503);
      Processes.Ended list = processes.run("arc", "list", "--node", last.base());
      assertThat(list.out().replaceAll("\\s+", " "))
          .contains(some, "unavailable: ", "no majority: only 1 of the 3 replicas are alive");

      Processes.Ended all =
          processes.run("arc", "recover", "--all", "--accept-data-loss", "--node", last.base());
      assertThat(all.exit()).as(all.out() + all.err()).isZero();
      assertThat(all.err()).contains("revoked tokens may have come back");
      await(() -> last.get("/v1/kv/key-1").statusCode() == 200);
      expectAll(last);
      assertThat(last.get("/metrics").body()).contains("kringle_replication_recovered_total");
      assertThat(last.put("/v1/kv/key-0", "value 0").statusCode()).isEqualTo(200);

      JvmNode again = processes.start("b", "--listen", b.listen());
      processes.start("c", "--listen", c.listen());
      await(() -> isWhole(last));
      expectAll(new Web(again));

      assertThat(processes.run("status", "--node", last.base()).out()).contains("[possible-loss]");
      assertThat(processes.run("arc", "dismiss-loss", "--node", last.base()).exit()).isZero();
      assertThat(processes.run("status", "--node", last.base()).out())
          .doesNotContain("[possible-loss]");
      assertThat(Web.tag(new Web(again).get("/v1/kv/key-0")))
          .isEqualTo("\"" + ((1L << 40) + 1) + "\"");
    }
  }
}
