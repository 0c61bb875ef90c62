package io.kringle.cli;

import io.kringle.cli.support.Exit;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.node.config.Suggestions;
import java.io.PrintWriter;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports an invalid command line, with a suggestion for a misspelled name. */
final class UsageErrors {
  private UsageErrors() {}

  static int report(ParameterException error, String message) {
    CommandLine line = error.getCommandLine();
    PrintWriter err = line.getErr();
    if (line.getParent() == null && line.getParseResult().originalArgs().isEmpty()) {
      line.usage(err);
      return Exit.USAGE;
    }

    Optional<String> command = unknownCommand(error);
    if (command.isPresent()) {
      err.println("kringle: unknown command '" + TerminalEscapes.text(command.get()) + "'");
      Suggestions.to(command.get(), line.getSubcommands().keySet())
          .ifPresent(suggestion -> err.println("Did you mean: " + suggestion + "?"));
    } else {
      err.println("kringle: " + reword(message, line));
      UnmatchedArgumentException.printSuggestions(error, err);
    }
    err.println("Try: " + line.getCommandSpec().qualifiedName() + " --help");
    return Exit.USAGE;
  }

  private static Optional<String> unknownCommand(ParameterException error) {
    return !error.getCommandLine().getSubcommands().isEmpty()
            && error instanceof UnmatchedArgumentException unmatched
            && !unmatched.isUnknownOption()
        ? unmatched.getUnmatched().stream().findFirst()
        : Optional.empty();
  }

  /** Replaces the jargon of picocli and Java. */
  private static String reword(String message, CommandLine line) {
    String commands = String.join(", ", line.getSubcommands().keySet());
    return message
        .replace("Missing required subcommand", "a command is required: " + commands)
        .replaceFirst("^Error: ", "")
        .replaceFirst(" is not an? (int|long)$", " is not an integer, or is too large");
  }
}
