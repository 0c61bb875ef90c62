package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EnqueuedTask;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.RetryPolicy;
import io.kringle.TaskOptions;
import io.kringle.TaskState;
import io.kringle.TaskStatus;
import io.kringle.cli.support.Exit;
import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Workers in other processes: a shell command, and the program of {@code docs/guides/tasks.md}. */
@Tag("long")
class TaskCommandTest {
  private static Kringle node;

  @TempDir Path directory;
  private final List<Process> running = new ArrayList<>();
  private final StringWriter err = new StringWriter();

  @BeforeAll
  static void startOne() {
    node = Kringle.builder().http("127.0.0.1:0").startAndWait();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @AfterEach
  void endAll() throws InterruptedException {
    for (Process each : running) {
      each.destroy();
      each.waitFor();
    }
  }

  private static String url() {
    return "http://" + node.httpEndpoint().orElseThrow();
  }

  private int run(String... arguments) {
    List<String> all = new ArrayList<>(Arrays.asList(arguments));
    all.addAll(List.of("--node", url()));
    return Main.execute(
        new PrintWriter(err, true), new PrintWriter(err, true), all.toArray(String[]::new));
  }

  private static KringleQueue<byte[]> queue(String name) {
    return node.tasks().queue(name, byte[].class);
  }

  private static String add(String queue, String body, TaskOptions options) {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    EnqueuedTask task = Await.join(queue(queue).enqueue(bytes, options));
    return task.id();
  }

  private static TaskStatus await(String queue, String id, TaskState state) {
    Await.await()
        .until(() ->
            Await.join(queue(queue).find(id)).filter(task -> task.state() == state).isPresent());
    return Await.join(queue(queue).find(id)).orElseThrow();
  }

  /** Has a shell run a script for each task, one at a time; returns what it complains of. */
  private Path work(String queue, String script, String... options) {
    Path log = directory.resolve(queue + ".log");
    List<String> command = List.of("task", "work", "--concurrency", "1", "--node", url(), queue);
    List<String> all = new ArrayList<>(command);
    all.addAll(List.of(options));
    all.addAll(List.of("--", "sh", "-c", script));
    running.add(JvmNode.launch(log, Main.class.getName(), all));
    return log;
  }

  /** Each command that is not ended would keep the next one from its turn. */
  @Test
  void aCommandEndsWithItsAttempt() throws IOException {
    Path log =
        work(
            "ending",
            "read body; case $body in stubborn) trap '' TERM;; esac; echo $$ >> "
                + directory
                + "/$body; while [ $body != good ]; do sleep 1; done");
    // On a busy machine, the command can time out before it has written its process id.
    Files.createFile(directory.resolve("late"));
    String late =
        add("ending", "late\n", TaskOptions.DEFAULT.maxAttempts(1).timeout("1s").priority(0));
    assertThat(await("ending", late, TaskState.DEAD).reason()).contains("timed out after 1000 ms");

    String stubborn = add("ending", "stubborn\n", TaskOptions.DEFAULT);
    Await.await().until(() -> Files.exists(directory.resolve("stubborn")));
    assertThat(Await.join(queue("ending").cancel(stubborn))).isTrue();

    // Its timeout is shorter than the time for which the stubborn command keeps the only slot.
    TaskOptions brief = TaskOptions.DEFAULT.maxAttempts(1).timeout("4s");
    await("ending", add("ending", "good\n", brief), TaskState.DONE);
    List<String> shells = new ArrayList<>(Files.readAllLines(directory.resolve("stubborn")));
    assertThat(shells).hasSize(1);
    shells.addAll(Files.readAllLines(directory.resolve("late")));
    assertThat(shells)
        .hasSizeLessThanOrEqualTo(2)
        .allMatch(shell -> ProcessHandle.of(Long.parseLong(shell)).isEmpty());
    assertThat(Files.readString(log)).contains("a command was terminated");
  }

  @Test
  void aCommandThatPrintsMoreThanIsKeptFailsItsTaskWithoutARetry() throws IOException {
    Path log = work("large", "head -c 1000000 /dev/zero");
    TaskStatus dead = await("large", add("large", "", TaskOptions.DEFAULT), TaskState.DEAD);
    assertThat(dead.attempt()).isEqualTo(1);
    assertThat(dead.reason())
        .contains("its result cannot be kept: it printed more than 65536 bytes");
    assertThat(Files.readString(log)).contains(dead.reason());
  }

  @Test
  void aCommandIsRunForEachTask() {
    work(
        "shell",
        "read body; [ \"$body\" != bad ] && echo \"$body by $KRINGLE_ATTEMPT\" || { echo \"$body"
            + " task\" >&2; false; }");
    String good = add("shell", "good", TaskOptions.DEFAULT);
    String bad = add("shell", "bad", TaskOptions.DEFAULT.maxAttempts(1));

    assertThat(await("shell", good, TaskState.DONE).result()).hasValue("good by 1\n");
    assertThat(await("shell", bad, TaskState.DEAD).reason())
        .isEqualTo("the command exited with 1: bad task");
    assertThat(run("task", "show", "shell", bad)).isEqualTo(Exit.DONE);
    assertThat(run("task", "retry", "shell", bad)).isEqualTo(Exit.DONE);
    await("shell", bad, TaskState.DEAD);
  }

  @Test
  void exitCodesDecideOnTheRetryAndOutputIsAHeartbeat() {
    assertThat(run("queue", "retry-policy", "codes")).isEqualTo(Exit.USAGE);
    assertThat(run("queue", "retry-policy", "codes", "--retry-delay", "1h", "--retry-jitter", "0"))
        .isEqualTo(Exit.DONE);
    assertThat(queue("codes").status().await().retryPolicy())
        .contains(RetryPolicy.fixed(Duration.ofHours(1)).withFactor(2));
    work(
        "codes",
        "read body; case $body$KRINGLE_ATTEMPT in retry1) echo busy; echo 1ms; exit 75;;"
            + " retry2) exit 65;; esac; echo progress; sleep 600",
        "--heartbeat-on-output");
    assertThat(await("codes", add("codes", "retry", TaskOptions.DEFAULT), TaskState.DEAD).attempt())
        .isEqualTo(2);
    String stalling = add("codes", "stall", TaskOptions.DEFAULT.maxAttempts(1).timeout("4s"));
    assertThat(await("codes", stalling, TaskState.DEAD).reason()).endsWith("without a heartbeat");
    assertThat(run("queue", "retry-policy", "codes", "--none")).isEqualTo(Exit.DONE);
    assertThat(queue("codes").status().await().retryPolicy()).isEmpty();
  }

  @Test
  void exitCodesReflectOutcome() {
    assertThat(run("task", "add", "codes", "body", "--in", "5m", "--unique", "one"))
        .isEqualTo(Exit.DONE);
    assertThat(run("task", "add", "codes", "body", "--priority", "7")).isEqualTo(Exit.USAGE);
    assertThat(run("task", "add", "codes", "body", "--in", "soon")).isEqualTo(Exit.USAGE);
    assertThat(run("task", "show", "codes", "3-none")).isEqualTo(Exit.NOT_FOUND);
    assertThat(run("task", "cancel", "codes", "nonsense")).isEqualTo(Exit.NOT_FOUND);
    String waiting = add("codes", "x", TaskOptions.in("5m"));
    assertThat(run("task", "cancel", "codes", waiting)).isEqualTo(Exit.DONE);
    assertThat(run("task", "retry", "codes", waiting)).isEqualTo(Exit.FAILED);
    assertThat(err.toString()).contains(waiting + " is cancelled: only a dead task can be retried");
    assertThat(run("task")).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).contains("priority must be between 0 and 3").doesNotContain("\tat ");
  }

  @Test
  void aWorkerThatIsAskedToEndFinishesItsTaskAndTakesNoOther() throws IOException {
    Path go = directory.resolve("go");
    Path log = work("term", "echo begun >&2; until [ -e " + go + " ]; do sleep 0.1; done");
    String first = add("term", "", TaskOptions.DEFAULT);
    Await.await().until(() -> Files.readString(log).contains("begun"));
    String second = add("term", "", TaskOptions.DEFAULT);
    Process worker = running.get(0);
    worker.destroy();
    Await.await().until(() -> Files.readString(log).contains("stopping"));
    Files.createFile(go);
    Await.join(worker.onExit());
    assertThat(await("term", first, TaskState.DONE).attempt()).isEqualTo(1);
    assertThat(await("term", second, TaskState.WAITING).attempt()).isZero();
  }

  @Test
  void aProgramThatIsNotThereIsAnErrorBeforeAnyWork() {
    assertThat(run("task", "work", "typo", "/no/such")).isEqualTo(Exit.USAGE);
    assertThat(run("serve", "typo", "no-such-program")).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).contains("cannot run '/no/such'", "no such program in PATH");
  }

  @Test
  void aProgramThatCannotStartEndsTheWorkerAndUsesNoAttempt()
      throws IOException, InterruptedException {
    Path script = Files.writeString(directory.resolve("crlf.sh"), "#!/bin/sh\r\ncat\r\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();
    String id = add("unstartable", "hello", TaskOptions.DEFAULT.maxAttempts(1));
    Path log = directory.resolve("crlf.log");
    Process worker =
        JvmNode.launch(
            log,
            Main.class.getName(),
            List.of("task", "work", "--node", url(), "unstartable", "--", script.toString()));
    running.add(worker);

    Await.await().until(() -> !worker.isAlive());
    assertThat(worker.waitFor()).isEqualTo(Exit.FAILED);
    assertThat(log).content().contains("cannot start '" + script, "Windows line ending");
    work("unstartable", "cat");
    await("unstartable", id, TaskState.DONE);
  }
}
