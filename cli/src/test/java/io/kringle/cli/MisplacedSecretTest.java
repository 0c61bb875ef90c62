package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** No option prints a file with a secret that it is given by mistake. */
class MisplacedSecretTest {
  private static final String SECRET = "c2VjcmV0";

  /** Each ends with the option that gets the file. */
  private static final List<String> COMMANDS =
      List.of(
          "node --print-config --config",
          "ring --profile",
          "ring --node 127.0.0.1:1 --token-file",
          "ring --node https://127.0.0.1:1 --ca",
          "node-key --data",
          "ring-key accept --data DIR/data --invitation-file",
          "ring-key certificate --key",
          "ring-key create --key DIR/new.key --replaces",
          "ring-key admit --key DIR/absent.key --group g --members",
          "sim overlay --nodes 3 --churn");

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kringle_0123456789abcdef_" + SECRET,
        "-----BEGIN PRIVATE KEY-----\n" + SECRET + "/b/c=\n-----END PRIVATE KEY-----",
        SECRET + "/b/c",
      })
  void anErrorNeverQuotesTheFile(String content) throws IOException {
    Path file = Files.writeString(directory.resolve("file"), content + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    for (String command : COMMANDS) {
      StringWriter printed = new StringWriter();
      PrintWriter both = new PrintWriter(printed, true);
      String[] arguments =
          Stream.concat(Stream.of(command.split(" ", -1)), Stream.of(file.toString()))
              .map(word -> word.replaceFirst("^DIR", directory.toString()))
              .toArray(String[]::new);

      assertThat(Main.execute(both, both, arguments)).as(command).isNotZero();
      assertThat(printed.toString())
          .as(command)
          .isNotBlank()
          .doesNotContain(SECRET, "Unknown option", "Missing required");
    }
  }

  @Test
  @Tag("integration")
  void everyOptionThatReadsAFileIsTried() {
    PrintWriter ignored = new PrintWriter(Writer.nullWriter());
    Stream<String> tried = COMMANDS.stream().map(it -> it.substring(it.lastIndexOf(' ') + 1));

    assertThat(fileOptions(Main.line(ignored, ignored)).distinct())
        .containsExactlyInAnyOrderElementsOf(tried.toList());
  }

  private static Stream<String> fileOptions(CommandLine command) {
    return Stream.concat(
        command.getCommandSpec().options().stream()
            .filter(option -> List.of(option.auxiliaryTypes()).contains(Path.class))
            .map(OptionSpec::longestName),
        command.getSubcommands().values().stream().flatMap(MisplacedSecretTest::fileOptions));
  }
}
