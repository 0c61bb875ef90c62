package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testkit.Checkout;
import io.kringle.testkit.GeneratedTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * {@code docs/reference/commands.md} has every option of every command. The table of the
 * simulations' is that of their help: {@code -Dkringle.golden=write} writes it anew.
 */
class ReferenceDocTest {
  private static final Path DOCUMENT = Checkout.root().resolve("docs/reference/commands.md");

  /** Of most commands; the document explains them once. */
  private static final Set<String> COMMON =
      Set.of(
          "--help",
          "--version",
          "--node",
          "--json",
          "--token",
          "--token-file",
          "--ca",
          "--profile");

  private static CommandLine kringle() {
    PrintWriter ignored = new PrintWriter(new StringWriter());
    return Main.line(ignored, ignored);
  }

  private static List<OptionSpec> options(CommandLine command) {
    return command.getCommandSpec().options().stream()
        .filter(option -> !option.hidden() && !COMMON.contains(option.longestName()))
        .toList();
  }

  /** The options of a command and of those below it, by the name of each. */
  private static Map<String, List<OptionSpec>> below(String name, CommandLine command) {
    Map<String, List<OptionSpec>> all = new TreeMap<>();
    all.put(name, options(command));
    command.getSubcommands().forEach((word, each) -> all.putAll(below(name + " " + word, each)));
    return all;
  }

  @Test
  void theTableListsEveryOptionOfTheSimulations() throws IOException {
    List<String> expected = table(kringle().getSubcommands().get("sim").getSubcommands());

    assertThat(GeneratedTable.read(DOCUMENT, expected)).isEqualTo(expected);
  }

  private static List<String> table(Map<String, CommandLine> simulations) {
    Map<String, List<String>> takenBy = new LinkedHashMap<>();
    simulations.forEach((name, command) ->
        options(command)
            .forEach(option ->
                takenBy
                    .computeIfAbsent(row(option), row -> new ArrayList<>())
                    .add("`" + name + "`")));
    List<String> rows = new ArrayList<>(List.of("| option | of | does |", "|---|---|---|"));
    takenBy.forEach((row, names) -> rows.add(row.formatted(String.join(", ", names))));
    return rows;
  }

  private static String row(OptionSpec option) {
    String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
    String does = String.join(" ", option.description());
    return "| `%s%s` | %%s | %s |"
        .formatted(option.longestName(), escaped(value), escaped(does).replace("%", "%%"));
  }

  private static String escaped(String cell) {
    return cell.replace("|", "\\|");
  }

  /** Each stands in the section that has the row of its command. */
  @Test
  void documentListsEveryOption() throws IOException {
    String[] sections = Files.readString(DOCUMENT).split("(?m)^## ", -1);
    List<String> missing = new ArrayList<>();
    kringle()
        .getSubcommands()
        .forEach((command, line) -> {
          String section = section(sections, command);
          below(command, line)
              .forEach((name, options) ->
                  options.stream()
                      .filter(option -> !isIn(section, option))
                      .forEach(option -> missing.add(name + " " + option.longestName())));
        });
    assertThat(missing).isEmpty();
  }

  private static String section(String[] sections, String command) {
    Pattern row = Pattern.compile("(?m)^\\| .*`" + command + "[ `]");
    for (String section : sections) {
      if (row.matcher(section).find()) {
        return section;
      }
    }
    throw new AssertionError("no section has a row for " + command);
  }

  private static boolean isIn(String section, OptionSpec option) {
    return Pattern.compile("`" + option.longestName() + "[ `]").matcher(section).find();
  }
}
