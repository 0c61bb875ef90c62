package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.TaskOptions;
import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command of a {@code task work} that can no longer stop it. */
@Tag("long")
class OrphanedCommandTest {
  /** Ignores SIGTERM, as does a process that is no longer its descendant. */
  private static final String STUBBORN =
      "trap '' TERM; (sleep 600 & echo $$,$! > pids); exec sleep 600";

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"KILL, 1h", "STOP, 3s"})
  void allChildProcessesEndWhenWorkerIsSignalled(String signal, String timeout) throws IOException {
    try (Kringle node = Kringle.builder().http("127.0.0.1:0").startAndWait()) {
      node.tasks()
          .queue("jobs", String.class)
          .enqueue("job", TaskOptions.DEFAULT.timeout(timeout))
          .await();
      String script = "cd '" + directory + "'; " + STUBBORN;
      String at = node.httpEndpoint().orElseThrow();
      Process worker =
          JvmNode.launch(
              directory.resolve("log"),
              Main.class.getName(),
              List.of("task", "work", "jobs", "--node", at, "--", "sh", "-c", script));
      try {
        Path file = directory.resolve("pids");
        Await.await().until(() -> Files.exists(file) && Files.readString(file).endsWith("\n"));
        String pids = Files.readString(file).strip();

        Process kill = new ProcessBuilder("kill", "-" + signal, "" + worker.pid()).start();
        assertThat(Await.join(kill.onExit()).exitValue()).isZero();

        Await.await().until(() -> Survivors.of(pids).isEmpty());
      } finally {
        worker.destroyForcibly();
      }
    }
  }
}
