package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A {@code task work} that is stopped by a signal, and continues after it has lost its tasks. */
@Tag("long")
final class FrozenWorkerTest {
  @TempDir Path directory;

  @Test
  void startsNoCommandForTaskThatItLostWhileFrozen() throws IOException {
    try (Kringle node = Kringle.builder().http("127.0.0.1:0").startAndWait()) {
      KringleQueue<String> queue = node.tasks().queue("jobs", String.class);
      Path started = directory.resolve("started");
      String at = node.httpEndpoint().orElseThrow();
      String script = "trap '' TERM; cat >> '" + started + "'";
      Process worker =
          JvmNode.launch(
              directory.resolve("log"),
              Main.class.getName(),
              List.of("task", "work", "jobs", "--node", at, "--", "sh", "-c", script));
      try {
        awaitEnd(queue, "first", TaskState.DONE);
        signal(worker, "STOP");
        awaitEnd(queue, "stale", TaskState.DEAD);
        signal(worker, "CONT");
        awaitEnd(queue, "later", TaskState.DONE);

        assertThat(started).content().contains("first", "later").doesNotContain("stale");
        assertThat(Files.readString(directory.resolve("log"))).doesNotContain("was terminated");
      } finally {
        worker.destroyForcibly();
      }
    }
  }

  private static void awaitEnd(KringleQueue<String> queue, String task, TaskState state) {
    String id = queue.enqueue(task, TaskOptions.DEFAULT.maxAttempts(1)).await().id();
    Await.await().until(() -> queue.find(id).await().orElseThrow().state() == state);
  }

  private static void signal(Process process, String signal) throws IOException {
    Process kill = new ProcessBuilder("kill", "-" + signal, "" + process.pid()).start();
    assertThat(Await.join(kill.onExit()).exitValue()).isZero();
  }
}
