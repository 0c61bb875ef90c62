package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Await;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What an operator reads through {@code kill -9}, and what a load balancer is told. */
@Tag("long")
final class OperatorOfProcessesTest {
  private static final String DATED =
      "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}\\S+ (INFO|WARN) +events - ";

  @TempDir Path directory;

  @Test
  void survivorsLogCrashElectionAndReplicaRepair() {
    List<String> names = List.of("a", "b", "c", "d");
    try (ProcessRing ring = new ProcessRing(directory)) {
      ring.found(names);
      String victim = ring.leader("greeting", "a");
      List<String> survivors = names.stream().filter(name -> !name.equals(victim)).toList();
      ring.web(victim).put("/v1/kv/greeting", "hello");
      String dead = ring.node(victim).id();

      Map<String, Integer> read = new LinkedHashMap<>();
      survivors.forEach(name -> read.put(name, ring.log(name).length()));
      ring.node(victim).kill();

      awaitLine(ring, read, "node-dead node=" + dead + " at=\\S+ reason=.*");
      awaitLine(ring, read, "leader-elected arc=\\p{XDigit}{16} from=.* term=\\d+ members=.*");
      awaitLine(ring, read, "snapshot-sending arc=\\p{XDigit}{16} node=\\p{XDigit}{40} at=.*");
      awaitLine(ring, read, "snapshot-sent arc=.* records=\\d+ bytes=\\d+ millis=\\d+.*");
      awaitLine(ring, read, "arcs-replicated led=\\d+ after=\\d+s.*");
      Await.await().until(() -> ring.web(survivors.get(0)).get("/readyz").statusCode() == 200);

      ring.node(survivors.get(1)).kill();
      ring.node(survivors.get(2)).kill();
      Web last = ring.web(survivors.get(0));
      Await.await().until(() -> last.get("/healthz").statusCode() == 503);
      assertThat(last.get("/livez").statusCode()).isEqualTo(200);
      assertThat(last.get("/readyz").statusCode()).isEqualTo(503);
      JsonNode problems = last.json("/healthz").path("problems");
      assertThat(problems)
          .extracting(JsonNode::asString)
          .anyMatch(line ->
              line.contains("has had no established leader for")
                  && line.contains(ring.node(survivors.get(1)).listen() + " is unreachable"));
      last.json("/v1/ring/nodes")
          .path("arcs")
          .forEach(arc -> assertThat(arc.path("health").asString()).isEqualTo("unavailable"));
    }
  }

  /** A line in one of the logs, behind what was read of each. */
  private static void awaitLine(ProcessRing ring, Map<String, Integer> read, String pattern) {
    Await.await()
        .until(() ->
            read.entrySet().stream()
                .flatMap(log -> ring.log(log.getKey()).substring(log.getValue()).lines())
                .anyMatch(line -> line.matches(DATED + pattern)));
  }
}
