package io.kringle.cli;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.DurationConverter;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.StandardOutput;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.VersionProvider;
import io.kringle.common.io.ControlCharacters;
import io.kringle.common.io.HomePaths;
import io.kringle.common.io.Logs;
import io.kringle.node.operations.OperationFailure;
import io.kringle.node.spi.ApiFailures;
import java.io.CharConversionException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** The entry point of {@code ./kringle}. */
@Command(
    name = "kringle",
    description =
        "A ring of nodes with a replicated store, topics, service calls, task queues and blobs.",
    mixinStandardHelpOptions = true,
    versionProvider = VersionProvider.class,
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "Exit codes: 0 done, 1 failed, 2 bad usage, 3 not found, 4 version conflict,",
      "5 unavailable, 130 Ctrl-C, 137 killed or out of memory, 141 closed pipe.",
      "Run 'kringle help COMMAND' for the options and examples of a command."
    })
public final class Main {
  private Main() {}

  public static void main(String... arguments) {
    CommandLogging.choose(arguments.length > 0 && arguments[0].matches("sim|demo"));
    // Other programs read the numbers in the output, and in the files that init writes.
    Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
    StandardOutput.install();
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> die(failure));
    int exit = run(arguments);
    stopHttpClients();
    System.exit(exit);
  }

  /**
   * Interrupts the selector threads of HTTP clients. An exiting JVM waits 300 ms for threads in
   * native code, which would double the time of a short command.
   */
  private static void stopHttpClients() {
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().startsWith("HttpClient-")) {
        thread.interrupt();
      }
    }
  }

  // Justification for the broad catch: the JVM's own exit code could be mistaken for ours.
  @SuppressWarnings("IllegalCatch")
  static int run(String... arguments) {
    PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    try {
      int exit = execute(out, err, Utf8Arguments.utf8(arguments));
      out.flush();
      System.out.flush();
      return exit;
    } catch (RuntimeException failure) {
      return report(failure, err);
    } catch (OutOfMemoryError e) {
      err.println("kringle: out of memory: " + e.getMessage());
      return Exit.FAILED;
    }
  }

  /** Runs a command, and returns its exit code. */
  static int execute(PrintWriter out, PrintWriter err, String... arguments) {
    return line(out, err, Commands.neededBy(arguments)).execute(arguments);
  }

  private static void die(Throwable failure) {
    try {
      String reason =
          failure instanceof NoClassDefFoundError
              ? ApiFailures.cannotStart(failure).getMessage()
              : failure.toString();
      Logs.printLast(() -> Terminal.note("kringle: " + reason));
    } finally {
      Runtime.getRuntime().halt(Exit.FAILED);
    }
  }

  private static int report(Exception failure, PrintWriter err) {
    if (failure instanceof StandardOutput.Lost lost) {
      if (!lost.isClosedPipe()) {
        err.println("kringle: cannot write to standard output: " + lost.getMessage());
      }
      return lost.exit();
    }
    String message = "kringle: " + explain(failure);
    Logs.printLast(() -> err.println(message));
    Throwable origin = failure instanceof OperationFailure ? failure.getCause() : failure;
    return origin instanceof CommandFailure commandFailure ? commandFailure.exit() : Exit.FAILED;
  }

  static CommandLine line(PrintWriter out, PrintWriter err) {
    return line(out, err, Commands.ALL);
  }

  static CommandLine line(PrintWriter out, PrintWriter err, List<Object> commands) {
    CommandLine kringle = new CommandLine(new Main());
    commands.forEach(kringle::addSubcommand);
    if (commands.contains(SimCommand.class)) {
      SimCommand.addSimulations(Objects.requireNonNull(kringle.getSubcommands().get("sim")));
    }
    addHelpOptions(kringle);
    HelpLayout.applyTo(kringle);
    return kringle
        .registerConverter(Duration.class, new DurationConverter())
        .registerConverter(Path.class, text -> Path.of(HomePaths.expand(text)))
        .setCaseInsensitiveEnumValuesAllowed(true)
        // An argument that begins with @ is data, not the name of an argument file.
        .setExpandAtFiles(false)
        .setOut(out)
        .setErr(err)
        .setExecutionStrategy(Main::executeParsed)
        .setExecutionExceptionHandler((failure, line, parsed) -> report(failure, line.getErr()))
        .setParameterExceptionHandler((error, args) ->
            UsageErrors.report(error, oneLine(String.valueOf(error.getMessage()))));
  }

  /** Adds the option itself: picocli's help mixin would shift the arguments of command methods. */
  private static void addHelpOptions(CommandLine command) {
    if (command.getCommandSpec().findOption("--help") == null) {
      command
          .getCommandSpec()
          .addOption(
              OptionSpec.builder("-h", "--help")
                  .usageHelp(true)
                  .description("Show this help message and exit.")
                  .build());
    }

    command.getSubcommands().values().forEach(Main::addHelpOptions);
  }

  /** Runs the command. A failure to write the help is reported like that of any other output. */
  private static int executeParsed(ParseResult parsed) {
    try {
      return new CommandLine.RunLast().execute(parsed);
    } catch (StandardOutput.Lost lost) {
      throw new ExecutionException(parsed.commandSpec().commandLine(), "no output", lost);
    }
  }

  private static String explain(Exception failure) {
    String message = failure.getMessage();
    if ((failure instanceof CommandFailure
            || failure instanceof OperationFailure
            || failure instanceof CharConversionException)
        && message != null) {
      return oneLine(message);
    }
    return failure.getClass().getSimpleName() + (message == null ? "" : ": " + oneLine(message));
  }

  private static String oneLine(String text) {
    return ControlCharacters.escape(text.replaceAll("\\s*[\\r\\n]+\\s*", " "));
  }
}
