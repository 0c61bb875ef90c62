package io.kringle.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_FOOTER_HEADING;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST;

import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;

/** Lays out the help: the top-level commands in their groups, and examples for every command. */
final class HelpLayout {
  private HelpLayout() {}

  /** Nothing is read or formatted until a help is printed, so other commands start no later. */
  static void applyTo(CommandLine kringle) {
    addExamples(kringle);
    Map<String, IHelpSectionRenderer> sections = kringle.getHelpSectionMap();
    // The synopsis shows the only two options.
    sections.remove(SECTION_KEY_OPTION_LIST);
    sections.remove(SECTION_KEY_COMMAND_LIST_HEADING);
    sections.put(SECTION_KEY_COMMAND_LIST, HelpLayout::groups);
  }

  private static void addExamples(CommandLine command) {
    command.getHelpSectionMap().put(SECTION_KEY_FOOTER_HEADING, HelpLayout::examples);
    command.getSubcommands().values().forEach(HelpLayout::addExamples);
  }

  private static String groups(Help help) {
    StringBuilder text = new StringBuilder();
    for (Commands.Group group : Commands.GROUPS) {
      text.append('\n').append(group.heading()).append(":\n");
      help.subcommands()
          .forEach((name, command) -> {
            if (group.commands().stream().anyMatch(each -> Commands.isNamed(each, name))) {
              String summary = command.commandSpec().usageMessage().description()[0];
              text.append("  %-11s %s".formatted(name, summary)).append('\n');
            }
          });
    }
    return text.toString();
  }

  private static String examples(Help help) {
    StringBuilder text = new StringBuilder("\nExamples:\n");
    for (Example example : Example.of(help.commandSpec().qualifiedName())) {
      text.append("  # ").append(example.purpose()).append("\n  ");
      text.append(example.commandLine()).append('\n');
    }
    return text.toString();
  }
}
