package io.kringle.cli;

import io.kringle.cli.support.Exit;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.node.config.Suggestions;
import java.io.PrintWriter;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Says what is wrong with a command line, and what was probably meant. */
final class UsageErrors {
  private UsageErrors() {}

  /** Tells it, and how to get help. */
  static int report(ParameterException mistake, String message) {
    CommandLine line = mistake.getCommandLine();
    PrintWriter err = line.getErr();
    Optional<String> command = unknownCommand(mistake);
    if (command.isPresent()) {
      err.println("kringle: there is no command '" + TerminalEscapes.text(command.get()) + "'");
      Suggestions.to(command.get(), line.getSubcommands().keySet())
          .ifPresent(meant -> err.println("Did you mean: " + meant + "?"));
    } else {
      err.println("kringle: " + plain(message));
      UnmatchedArgumentException.printSuggestions(mistake, err);
    }
    err.println("Try: " + line.getCommandSpec().qualifiedName() + " --help");
    return Exit.USAGE;
  }

  private static Optional<String> unknownCommand(ParameterException mistake) {
    return !mistake.getCommandLine().getSubcommands().isEmpty()
            && mistake instanceof UnmatchedArgumentException unmatched
            && !unmatched.isUnknownOption()
        ? unmatched.getUnmatched().stream().findFirst()
        : Optional.empty();
  }

  /** In words that are neither picocli's nor Java's. */
  private static String plain(String message) {
    return message
        .replaceFirst("^Error: ", "")
        .replaceFirst(" is not an? (int|long)$", " is no whole number, or too large a one");
  }
}
