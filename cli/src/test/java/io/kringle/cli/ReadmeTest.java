package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.cli.support.Exit;
import io.kringle.testing.SimulatedRing;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Checks that the commands in README.md and in the guides work as documented. */
@Tag("integration")
class ReadmeTest {
  private static final Path ROOT = root();
  private static final String GETTING_STARTED = "docs/guides/getting-started.md";
  private static final List<String> PROCEDURES =
      List.of(
          "docs/guides/operations.md",
          "docs/guides/sizing.md",
          "docs/guides/recovery.md",
          "docs/guides/backup.md",
          "docs/reference/operations.md");

  /** A word as a shell reads it: quoted, or without blanks. */
  private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

  /** A command at the start of a line, of inline code or of a shell substitution. */
  private static final Pattern COMMAND =
      Pattern.compile("(?m)(?<=^| {3}|`|\\$\\(|-- )kringle [a-z][^`)>\n]*");

  private static final Pattern METHOD = Pattern.compile("`(\\w+)\\(");

  private static final Pattern EXPECTED =
      Pattern.compile("# (?<status>\\d{3})(, ETag: (?<tag>\"\\d+\"))?$");

  @TempDir Path directory;

  private static Kringle freshNode() {
    return Kringle.builder().http("127.0.0.1:0").startAndWait();
  }

  private static Path root() {
    Path folder = Path.of("").toAbsolutePath();
    while (!Files.exists(folder.resolve("README.md"))) {
      folder = folder.getParent();
    }
    return folder;
  }

  /** The lines of the code blocks below a heading of the first guide. */
  private static List<String> code(String heading) throws IOException {
    return code(GETTING_STARTED, heading);
  }

  private static List<String> code(String document, String heading) throws IOException {
    List<String> lines = new ArrayList<>();
    boolean below = false;
    boolean within = false;
    for (String line : Files.readAllLines(ROOT.resolve(document))) {
      if (line.startsWith("```")) {
        within = !within;
      } else if (!within && line.startsWith("## ")) {
        below = line.equals("## " + heading);
      } else if (below && within) {
        lines.add(line);
      }
    }
    assertThat(lines).as(heading).isNotEmpty();
    return lines;
  }

  private static List<String> kringle(String heading) throws IOException {
    return code(heading).stream().filter(line -> line.startsWith("./kringle ")).toList();
  }

  private static String[] words(String line) {
    Matcher words = WORD.matcher(line.replaceFirst("\\s+#.*", ""));
    return words
        .results()
        .skip(1)
        .map((MatchResult word) -> word.group(1) == null ? word.group(2) : word.group(1))
        .toArray(String[]::new);
  }

  /** Needs bash and curl. */
  @Test
  void documentedHttpRequestsGetDocumentedResponses() throws IOException, InterruptedException {
    List<String> requests = code("HTTP").stream().filter(line -> line.startsWith("curl ")).toList();
    assertThat(requests).hasSizeGreaterThan(10);
    try (Kringle node = freshNode()) {
      for (String request : requests) {
        assertAnswered(request, node);
      }
    }
  }

  private void assertAnswered(String request, Kringle node)
      throws IOException, InterruptedException {
    Matcher expected = EXPECTED.matcher(request);
    assertThat(expected.find()).as(request).isTrue();
    String answer = bash(request, node);
    assertThat(answer.lines().findFirst().orElse(""))
        .as(request)
        .startsWith("HTTP/1.1 " + expected.group("status"));
    if (expected.group("tag") != null) {
      assertThat(answer).as(request).contains("ETag: " + expected.group("tag"));
    }
  }

  private String bash(String line, Kringle node) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder("bash", "-c", line);
    builder.environment().put("NODE", "http://" + node.httpEndpoint().orElseThrow());
    Process process = builder.redirectError(directory.resolve("curl.err").toFile()).start();
    try {
      String answer = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor()).as(line).isZero();
      return answer;
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void documentedCommandsSucceed() throws IOException {
    List<String> commands = kringle("The command line");
    assertThat(commands).hasSizeGreaterThan(5);
    try (Kringle node = freshNode()) {
      for (String command : commands) {
        String[] words = words(command);
        if (words[0].equals("node")) {
          assertThat(parsed(words)).isEqualTo("node");
        } else {
          assertDone(command, words, node);
        }
      }
    }
  }

  private static void assertDone(String command, String[] words, Kringle node) {
    List<String> all = new ArrayList<>(Arrays.asList(words));
    all.addAll(List.of("--node", "http://" + node.httpEndpoint().orElseThrow()));
    StringWriter err = new StringWriter();
    int exit =
        Main.execute(
            new PrintWriter(err, true), new PrintWriter(err, true), all.toArray(String[]::new));
    assertThat(exit).as(command + ": " + err).isEqualTo(Exit.DONE);
  }

  @ParameterizedTest
  @ValueSource(strings = {GETTING_STARTED, "docs/reference/commands.md"})
  void everyCommandIsInTheDocuments(String document) throws IOException {
    String text = Files.readString(ROOT.resolve(document));
    PrintWriter ignored = new PrintWriter(new StringWriter());
    assertThat(Main.line(ignored, ignored).getSubcommands().keySet())
        .allSatisfy(name -> assertThat(text).containsPattern("(?m)^\\| .*`" + name + "[ `]"));
  }

  /** Continuous integration runs both commands, with further options for Maven. */
  @Test
  void theQuickStartIsRunByContinuousIntegration() throws IOException {
    String script = Files.readString(ROOT.resolve(".ci/run")).replace(" -B -ntp", "");
    assertThat(code("README.md", "Quick start"))
        .hasSize(2)
        .allSatisfy(command -> assertThat(script).contains("\n  " + command));
  }

  /** {@code docs/internals/testing.md} names the tests that run these procedures. */
  @Test
  void theProceduresUseCommandsAndOptionsThatExist() throws IOException {
    StringBuilder text = new StringBuilder();
    for (String document : PROCEDURES) {
      text.append(Files.readString(ROOT.resolve(document)));
    }
    Matcher commands = COMMAND.matcher(text);
    assertThat(commands.results().map(command -> parsed(words(command.group()))))
        .contains("status", "node-key", "ring-key", "leave", "arc", "backup", "restore");
  }

  /** The command that these words name. */
  private static String parsed(String... words) {
    PrintWriter ignored = new PrintWriter(new StringWriter());
    CommandLine line = Main.line(ignored, ignored, Commands.neededBy(words));
    return line.parseArgs(words).subcommand().commandSpec().name();
  }

  /** What they do is shown by {@code TaskCommandTest} and {@code QueueCommandTest}. */
  @Test
  void taskExamplesUseExistingOptions() throws IOException {
    assertThat(code("docs/guides/tasks.md", "From a shell").stream().map(ReadmeTest::words))
        .extracting(ReadmeTest::parsed)
        .containsExactly("task", "task", "task", "task", "schedule", "queue");
  }

  /** What they do is shown by {@code ServeCommandTest}. */
  @Test
  void serviceExamplesUseExistingOptions() throws IOException {
    assertThat(code("docs/guides/services.md", "In any language").stream().map(ReadmeTest::words))
        .extracting(ReadmeTest::parsed)
        .containsExactly("serve", "call");
  }

  @Test
  void documentedSimulatedRingMethodsMatchClass() throws IOException {
    Set<String> has = new TreeSet<>();
    for (Method method : SimulatedRing.class.getDeclaredMethods()) {
      if (Modifier.isPublic(method.getModifiers()) && !method.isSynthetic()) {
        has.add(method.getName());
      }
    }
    has.removeAll(List.of("builder", "close", "toString"));
    Set<String> listed = new TreeSet<>();
    for (String line : Files.readAllLines(ROOT.resolve("docs/guides/testing.md"))) {
      if (line.startsWith("| `")) {
        String methods = line.substring(0, line.indexOf('|', 1));
        METHOD.matcher(methods).results().forEach(found -> listed.add(found.group(1)));
      }
    }
    assertThat(listed).isEqualTo(has);
  }
}
