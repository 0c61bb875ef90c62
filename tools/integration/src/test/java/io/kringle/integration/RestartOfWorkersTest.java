package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.integration.WorkingNode.Attempt;
import io.kringle.testkit.Await;
import io.kringle.testkit.TestSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Nodes that are restarted one after the other while each of them runs tasks. */
@Tag("long")
final class RestartOfWorkersTest {
  private static final List<String> NAMES =
      List.of("a", "b", "c", "d", "e").subList(0, TestSize.of(3, 5));

  private static final long WORKER_LEASE_MILLIS = 4_000;

  /**
   * Half of the time that a queue waits for a node that has gone without a word, so that such a
   * wait shows. Less is not safe: a task may go to a JVM that has just started, beside the others.
   */
  private static final long MARGIN_MILLIS = WORKER_LEASE_MILLIS / 2;

  @TempDir private static Path directory;

  private final ProcessRing ring = new ProcessRing(WorkingNode.class, directory);

  @AfterEach
  void killAll() {
    ring.close();
  }

  private List<Attempt> attempts() throws IOException {
    List<Attempt> attempts = new ArrayList<>();
    for (String name : NAMES) {
      Files.readAllLines(Path.of(ring.data(name) + ".runs"))
          .forEach(line -> attempts.add(Attempt.of(line)));
    }
    return attempts;
  }

  private boolean isOver() {
    JsonNode queue = ring.web("a").json("/v1/queues/" + WorkingNode.QUEUE);
    return queue.path("waiting").asInt(1) + queue.path("running").asInt(1) == 0;
  }

  @Test
  void eachTaskRunsOnceAndNoneWaitsForStoppedNode() throws IOException {
    ring.found(NAMES);
    PatientWriter writer =
        new PatientWriter(
            ring.bases(),
            (node, number) ->
                Web.post(
                    node,
                    "/v1/queues/" + WorkingNode.QUEUE + "/tasks?unique=" + number,
                    "\"" + System.nanoTime() + "\""));
    CompletableFuture<PatientWriter> writing = writer.start();
    for (String name : NAMES) {
      assertThat(ring.node(name).stop()).isZero();
      ring.startAll(List.of(name));
      ring.awaitWhole();
    }
    writer.end();
    System.out.println("restart of workers: " + Await.join(writing));
    Await.await().until(this::isOver);

    List<Attempt> attempts = attempts();
    Attempt last = attempts.stream().max(Comparator.comparingLong(Attempt::waited)).orElseThrow();
    System.out.println("restart of workers: the last to begin waited " + last.waited() + " ms");
    assertThat(attempts.stream().map(Attempt::task).distinct()).hasSize(writer.written());
    // A node that stalls for a whole lease rightly loses its tasks; the writer stalls with it.
    if (writer.longest().toMillis() < WORKER_LEASE_MILLIS) {
      assertThat(attempts.stream().filter(attempt -> attempt.number() > 1)).isEmpty();
      assertThat(attempts).hasSize(writer.written());
    }
    assertThat(last.waited()).isLessThan(writer.longest().toMillis() + MARGIN_MILLIS);
  }
}
