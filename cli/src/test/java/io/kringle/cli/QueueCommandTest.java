package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.Registration;
import io.kringle.TaskOptions;
import io.kringle.cli.support.Exit;
import io.kringle.http.model.Parameter;
import io.kringle.http.route.TaskParameters;
import io.kringle.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** What an operator sees of queues and schedules, and does with them, from a shell. */
@Isolated("it replaces a standard stream")
@Tag("integration")
class QueueCommandTest {
  private static Kringle node;

  private final StringWriter err = new StringWriter();

  @BeforeAll
  static void startOne() {
    node = Kringle.builder().http("127.0.0.1:0").startAndWait();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private int run(String... arguments) {
    List<String> all = new ArrayList<>(Arrays.asList(arguments));
    all.addAll(List.of("--node", "http://" + node.httpEndpoint().orElseThrow()));
    return Main.execute(
        new PrintWriter(err, true), new PrintWriter(err, true), all.toArray(String[]::new));
  }

  /** What a command that succeeds prints. */
  private String output(String... arguments) {
    PrintStream before = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      assertThat(run(arguments)).as("%s", err).isEqualTo(Exit.DONE);
    } finally {
      System.setOut(before);
    }
    return printed.toString(StandardCharsets.UTF_8);
  }

  @Test
  void listExplainsWhyTasksAreWaiting() {
    output("task", "add", "waiting", "a");
    String later = output("task", "add", "waiting", "b", "--at", "2999-01-01T00:00:00Z").strip();
    assertThat(output("queue", "list"))
        .contains("waiting: 2 waiting, 0 running, 0 dead, 0 nodes; the queue has no workers");
    assertThat(output("task", "list", "waiting"))
        .contains("waiting, attempt 0 of 10: the queue has no workers")
        .containsPattern(later + " waiting, attempt 0 of 10: due in [0-9]+ days");
    output("queue", "pause", "waiting");
    assertThat(output("queue", "list")).contains("; the queue is paused");
    KringleQueue<byte[]> queue = node.tasks().queue("waiting", byte[].class);
    try (Registration work = queue.work(task -> {})) {
      output("queue", "resume", "waiting");
      Await.await()
          .untilAsserted(() ->
              assertThat(output("queue", "list"))
                  .contains("waiting: 1 waiting, 0 running, 0 dead, 1 node; no task is due"));
      assertThat(work).isNotNull();
    }
    assertThat(output("task", "list", "waiting", "--state", "ended")).contains(" done, attempt 1");
  }

  @Test
  void deadTasksNeedActionButFailNoProbe() throws Exception {
    output("task", "add", "failing", "a", "--max-attempts", "1");
    Registration work =
        node.tasks()
            .queue("failing", byte[].class)
            .work(task -> {
              throw new IllegalStateException("broken");
            });
    String line = "queue 'failing' has dead tasks";
    Await.await().untilAsserted(() -> assertThat(probe("/healthz")).contains(line));
    work.close();

    assertThat(probe("/healthz")).contains("\"status\":\"needs-action\"", "\"actions\":[");
    assertThat(probe("/readyz")).contains("\"status\":\"ok\"");
    assertThat(probe("/livez")).contains("\"status\":\"ok\"");
    assertThat(node.members().list().await().health().actions())
        .anyMatch(each -> each.contains(line));

    output("task", "remove", "failing", "--all");
    assertThat(probe("/healthz")).doesNotContain(line);
  }

  /** Returns the response of a health route, which must succeed. */
  private static String probe(String path) throws IOException {
    URI uri = URI.create("http://" + node.httpEndpoint().orElseThrow() + path);
    try (InputStream body = uri.toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void eachLineIsOneTaskHoweverOftenItIsLoaded(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("lines");
    Files.write(file, IntStream.range(0, 1_500).mapToObj(line -> "task " + line).toList());
    for (String added : List.of("1,500", "0")) {
      assertThat(output("task", "load", "loaded", file.toString(), "--unique", "a", "--in", "1h"))
          .startsWith("stored 1,500 (" + added + " new), refused 0");
    }
    assertThat(output("queue", "list")).contains("loaded: 1500 waiting, 0 running");
    Files.writeString(file, "good\n" + "x".repeat(300_000) + "\n\n");
    assertThat(run("task", "load", "loaded", file.toString())).isEqualTo(Exit.FAILED);
    assertThat(err.toString()).isEmpty();
    assertThat(output("queue", "list")).contains("loaded: 1501 waiting");
  }

  @Test
  void loadDropsAByteOrderMarkAndWindowsLineEnds(@TempDir Path directory) throws IOException {
    load(directory, "windows", List.of("\uFEFFann\r", "\r", "b\rob\r", "eve"));

    assertThat(drain("windows")).containsExactly("ann", "b\rob", "eve");
  }

  @Test
  void loadTakesAJsonArrayAsItsObjectsButLinesOfArraysAsLines(@TempDir Path directory)
      throws IOException {
    assertThat(load(directory, "array", List.of("[", " {\"a\": 1.10},", " {\"a\": 2}", "]")))
        .startsWith("stored 2 ");
    assertThat(load(directory, "arrays", List.of("[{\"a\":1}]", "", "[{\"a\":2}]")))
        .contains("skipped 1 without data");

    assertThat(drain("array")).containsExactly("{\"a\":1.10}", "{\"a\":2}");
    assertThat(drain("arrays")).containsExactly("[{\"a\":1}]", "[{\"a\":2}]");
  }

  /** Loads lines, and returns the summary. */
  private String load(Path directory, String queue, List<String> lines, String... options)
      throws IOException {
    Path file = Files.write(directory.resolve("lines"), lines);
    List<String> all = new ArrayList<>(List.of("task", "load", queue, file.toString()));
    all.addAll(List.of(options));
    return output(all.toArray(String[]::new));
  }

  /** Runs all tasks of a queue, one at a time, and returns their bodies. */
  private static List<String> drain(String name) {
    KringleQueue<byte[]> queue = node.tasks().queue(name, byte[].class);
    long waiting = Await.join(queue.status()).waiting();
    List<String> bodies = new CopyOnWriteArrayList<>();
    Registration work =
        queue.work((task, run) -> bodies.add(new String(task, StandardCharsets.UTF_8)), 1);
    Await.await().until(() -> bodies.size() == waiting);
    work.close();
    return bodies;
  }

  @ParameterizedTest
  @CsvSource({"ordered, --priority=1", "laned, --lane=x"})
  void tasksRunInTheOrderOfTheFile(String queue, String option, @TempDir Path directory)
      throws IOException {
    List<String> lines = IntStream.range(0, 100).mapToObj(String::valueOf).toList();
    load(directory, queue, lines, option);
    assertThat(drain(queue)).isEqualTo(lines);
  }

  @Test
  void aNamedLoadRecognizesLinesByTheirContent(@TempDir Path directory) throws IOException {
    load(directory, "edited", List.of("rye", "oat"), "--unique=N");
    assertThat(load(directory, "edited", List.of("corn", "rye", "oat"), "--unique=N"))
        .startsWith("stored 3 (1 new)");
    load(directory, "edited", List.of("oat", "oat"), "--unique=N");
    load(directory, "edited", List.of("rye"), "--unique=other");
    assertThat(drain("edited")).containsExactly("rye", "oat", "corn", "oat", "rye");
  }

  @Test
  void deadTasksAreShownRetriedAndRemoved() {
    KringleQueue<byte[]> queue = node.tasks().queue("dying", byte[].class);
    String text = output("task", "add", "dying", "to ann\n", "--max-attempts=1").strip();
    String binary =
        Await.join(queue.enqueue(new byte[] {-1}, TaskOptions.DEFAULT.maxAttempts(1))).id();
    Registration work =
        queue.work(task -> {
          throw new IllegalStateException("no paper");
        });
    Await.await().until(() -> Await.join(queue.status()).dead() == 2);

    assertThat(output("task", "show", "dying", text)).contains("no paper", "body: to ann\\n");
    assertThat(output("task", "show", "dying", text, "--body")).isEqualTo("to ann\n");
    assertThat(output("task", "show", "dying", binary)).contains("base64: /w==");
    assertThat(output("task", "retry", "dying", "--all").strip()).isEqualTo("retried 2 tasks");
    Await.await().until(() -> Await.join(queue.status()).dead() == 2);
    work.close();

    assertThat(run("task", "remove", "dying")).isEqualTo(Exit.USAGE);
    output("task", "remove", "dying", text);
    assertThat(run("task", "remove", "dying", text)).isEqualTo(Exit.NOT_FOUND);
    assertThat(output("task", "remove", "dying", "--all", "--json").strip())
        .isEqualTo("{\"removed\":1}");
    assertThat(output("task", "list", "dying", "--state", "dead")).isEmpty();
  }

  @Test
  void aQueueIsPurgedDeletedAndCreatedAgain(@TempDir Path directory) throws IOException {
    output("queue", "create", "gone", "--partitions", "3");
    load(directory, "gone", List.of("a", "b", "c"));
    assertThat(output("queue", "purge", "gone").strip()).isEqualTo("removed 3 tasks");
    load(directory, "gone", List.of("d", "e"));

    output("queue", "delete", "gone");
    assertThat(output("queue", "list")).doesNotContain("gone");
    assertThat(run("queue", "delete", "gone")).isEqualTo(Exit.NOT_FOUND);

    output("queue", "create", "gone", "--partitions", "2");
    load(directory, "gone", List.of("f"));
    assertThat(drain("gone")).containsExactly("f");
  }

  @Test
  void limitsCanBeSetAndRemoved() {
    output("queue", "limit", "slow", "--running", "2", "--rate", "100/1s");
    assertThat(output("queue", "list", "--json"))
        .contains("\"limits\":{\"running\":2,\"rate\":\"100/1s\"}");
    output("queue", "limit", "slow", "--none");
    assertThat(output("queue", "list", "--json")).contains("\"limits\":{}");
    assertThat(run("queue", "limit", "slow", "--rate", "many")).isNotEqualTo(Exit.DONE);
    assertThat(err.toString())
        .contains("rate must be a count and a period such as 100/1s, not 'many'");
    assertThat(run("queue", "limit", "slow")).isEqualTo(Exit.USAGE);
  }

  @Test
  void scheduleCanBeListedPausedAndRemoved() {
    assertThat(output("schedule", "put", "reports", "nightly", "all", "--cron", "0 3 * * *"))
        .contains("nightly: 0 3 * * * UTC, next at 2", "T03:00:00Z, 0 tasks so far");
    assertThat(output("schedule", "list")).contains("reports: nightly: 0 3 * * * UTC");
    output("schedule", "pause", "reports", "nightly");
    assertThat(output("schedule", "list", "reports"))
        .contains("paused", "; the schedule is paused");
    output("schedule", "resume", "reports", "nightly");
    output("schedule", "remove", "reports", "nightly");
    assertThat(run("schedule", "remove", "reports", "nightly")).isEqualTo(Exit.NOT_FOUND);
    assertThat(output("schedule", "list", "reports")).isEmpty();
  }

  @Test
  void aScheduleTakesTheOptionsOfItsTasks() {
    output(
        "schedule",
        "put",
        "options",
        "s",
        "x",
        "--every=1s",
        "--tenant=a",
        "--priority=0",
        "--max-attempts=3",
        "--timeout=1m",
        "--expire-after=1h");

    Await.await()
        .untilAsserted(
            () -> assertThat(output("task", "list", "options")).contains("attempt 0 of 3"));
    output("queue", "delete", "options");
  }

  @Test
  void everyParameterOfTheHttpApiIsAnOption() {
    Map<String, CommandLine> commands =
        Main.line(new PrintWriter(err), new PrintWriter(err)).getSubcommands();

    assertOptions(commands.get("task"), "add", TaskParameters.TASK);
    assertOptions(commands.get("task"), "load", TaskParameters.BATCH);
    assertOptions(commands.get("schedule"), "put", TaskParameters.SCHEDULE);
  }

  private static void assertOptions(CommandLine parent, String name, List<Parameter> parameters) {
    assertThat(parent.getSubcommands().get(name).getCommandSpec().optionsMap().keySet())
        .containsAll(parameters.stream().map(parameter -> "--" + parameter.name()).toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--cron|0 0 3 * * *|is not a valid cron expression",
        "--every|1 fortnight|the interval must be between",
        "--missed|1|one of cron, every and once",
      })
  void rejectsInvalidSchedule(String option, String value, String reason) {
    assertThat(run("schedule", "put", "reports", "wrong", "all", option, value))
        .isNotEqualTo(Exit.DONE);
    assertThat(err.toString()).contains(reason);
    assertThat(output("schedule", "list", "reports")).doesNotContain("wrong");
  }
}
