package io.kringle.cli;

import io.kringle.cli.sim.SimCommand;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.VersionProvider;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The entry of {@code ./kringle}. */
@Command(
    name = "kringle",
    description = "A ring of nodes that routes by key, keeps records and carries topics.",
    mixinStandardHelpOptions = true,
    versionProvider = VersionProvider.class,
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "Exit codes: 0 done, 1 failed, 2 bad usage, 3 not found, 4 version conflict, 5 unavailable;",
      "above 128 ended by a signal: 130 Ctrl-C, 137 killed or out of memory, 141 closed pipe.",
      "Help on a command: kringle COMMAND --help"
    })
public final class Main implements Runnable {
  @Spec private CommandSpec spec;

  /** Made by picocli, which sets the fields. */
  @SuppressWarnings("NullAway.Init") // Justification: picocli injects the field before run().
  public Main() {}

  /** Runs one command and ends the process with its exit code. */
  public static void main(String... arguments) {
    CommandLogging.choose(arguments.length > 0 && arguments[0].equals("sim"));
    StandardOutput.install();
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> die(failure));
    int exit = run(arguments);
    endClients();
    System.exit(exit);
  }

  /**
   * Ends the threads of HTTP clients that wait for sockets. A JVM that exits waits 300 ms for
   * threads in native code, which is as long as a short command takes, and before JDK 21 a client
   * cannot be closed.
   */
  private static void endClients() {
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().startsWith("HttpClient-")) {
        thread.interrupt();
      }
    }
  }

  // Justification for the broad catch: the JVM's own code for it could mean something else.
  @SuppressWarnings("IllegalCatch")
  static int run(String... arguments) {
    PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    try {
      String[] typed = Utf8Arguments.utf8(arguments);
      int exit = line(out, err, Commands.neededBy(typed)).execute(typed);
      out.flush();
      System.out.flush();
      return exit;
    } catch (RuntimeException failure) {
      return report(failure, err);
    } catch (OutOfMemoryError full) {
      err.println("kringle: out of memory: " + full.getMessage());
      return Exit.FAILED;
    }
  }

  private static void die(Throwable failure) {
    System.err.println("kringle: " + failure);
    Runtime.getRuntime().halt(Exit.FAILED);
  }

  private static int report(Exception failure, PrintWriter err) {
    if (failure instanceof StandardOutput.Lost lost) {
      if (!lost.isClosedPipe()) {
        err.println("kringle: cannot write to standard output: " + lost.getMessage());
      }
      return lost.exit();
    }
    err.println("kringle: " + explain(failure));
    return failure instanceof CommandFailure ended ? ended.exit() : Exit.FAILED;
  }

  /** With all commands. */
  static CommandLine line(PrintWriter out, PrintWriter err) {
    return line(out, err, Commands.ALL);
  }

  private static CommandLine line(PrintWriter out, PrintWriter err, List<Class<?>> commands) {
    CommandLine kringle = new CommandLine(new Main());
    commands.forEach(kringle::addSubcommand);
    if (commands.contains(SimCommand.class)) {
      SimCommand.addWorkloads(kringle.getSubcommands().get("sim"));
    }
    return kringle
        .setCaseInsensitiveEnumValuesAllowed(true)
        // An argument that begins with @ is the user's, not the name of a file of arguments.
        .setExpandAtFiles(false)
        .setOut(out)
        .setErr(err)
        .setExecutionStrategy(Main::execute)
        .setExecutionExceptionHandler((failure, line, parsed) -> report(failure, line.getErr()))
        .setParameterExceptionHandler(
            (mistake, args) ->
                UsageErrors.report(mistake, oneLine(String.valueOf(mistake.getMessage()))));
  }

  /** As picocli does it, but that help which cannot be written is no failure of picocli's. */
  private static int execute(ParseResult parsed) {
    try {
      return new CommandLine.RunLast().execute(parsed);
    } catch (StandardOutput.Lost lost) {
      throw new ExecutionException(parsed.commandSpec().commandLine(), "no output", lost);
    }
  }

  private static String explain(Exception failure) {
    String message = failure.getMessage();
    if (failure instanceof CommandFailure && message != null) {
      return oneLine(message);
    }
    return failure.getClass().getSimpleName() + (message == null ? "" : ": " + oneLine(message));
  }

  private static String oneLine(String text) {
    return text.replaceAll("\\s*[\\r\\n]+\\s*", " ");
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "a command is missing");
  }
}
