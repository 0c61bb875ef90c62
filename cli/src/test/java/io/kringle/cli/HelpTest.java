package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.kringle.cli.support.Exit;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Tag("long")
class HelpTest {
  private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final CommandLine kringle = Main.line(new PrintWriter(out), new PrintWriter(err));

  @Test
  void listsEveryCommandOnceUnderAHeadingAndBeginsWithThoseOfANewcomer() {
    String help = kringle.getUsageMessage();
    List<String> listed =
        matches("(?m)^  ([a-z-]+) +[A-Z].*\\.$", help.substring(0, help.indexOf("Examples:")));

    assertThat(listed).containsExactlyElementsOf(kringle.getSubcommands().keySet());
    assertThat(matches("(?m)^(\\w.*):$", help)).startsWith("Get started").hasSizeGreaterThan(5);
    assertThat(listed.subList(0, 6)).startsWith("demo").contains("node", "status", "put", "get");
    assertThat(examples(kringle)).hasSize(3);
  }

  @Test
  void noArgumentsPrintTheHelpAsAUsageError() {
    assertThat(Main.execute(new PrintWriter(out), new PrintWriter(err))).isEqualTo(Exit.USAGE);
    assertThat(err.toString()).isEqualTo(kringle.getUsageMessage());
  }

  @Test
  void everyCommandHasAnExampleAndEveryExampleParses() {
    for (CommandLine command : withSubcommands(kringle).toList()) {
      String name = command.getCommandSpec().qualifiedName();
      assertThat(examples(command))
          .as("the examples of '%s' in examples.txt", name)
          .isNotEmpty()
          .allSatisfy(example -> {
            assertThat(example).startsWith(name);
            assertThatCode(() -> kringle.parseArgs(arguments(example))).doesNotThrowAnyException();
          });
    }
  }

  private static Stream<CommandLine> withSubcommands(CommandLine command) {
    return Stream.concat(
        Stream.of(command),
        command.getSubcommands().values().stream().flatMap(HelpTest::withSubcommands));
  }

  private static List<String> examples(CommandLine command) {
    return matches("(?m)^  # .+\\n  (.+)$", command.getUsageMessage());
  }

  private static List<String> matches(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1)).toList();
  }

  /** Splits a command line as a shell does, up to a redirection. */
  private static String[] arguments(String example) {
    return WORD.matcher(example)
        .results()
        .skip(1)
        .takeWhile(word -> !word.group().matches("[<>]"))
        .map(word -> word.group(1) == null ? word.group() : word.group(1))
        .toArray(String[]::new);
  }
}
