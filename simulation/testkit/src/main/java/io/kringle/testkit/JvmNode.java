package io.kringle.testkit;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs a real node for a test, in a child JVM with the current class path. Its standard error goes
 * to a log file. Thread-safe.
 *
 * @param id the node id as 40 hexadecimal digits
 * @param listen the peer address as host:port
 * @param http the HTTP address as host:port
 */
public record JvmNode(Process process, String id, String listen, String http)
    implements AutoCloseable {
  private static final Pattern READY =
      Pattern.compile("ready id=([0-9a-f]{40}) listen=(\\S+) http=(\\S+)");

  /** The process runs for about a minute, too short for the optimizing compiler to pay off. */
  private static final List<String> FAST_START_OPTIONS =
      List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  private static final String JAVA =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();

  /** Only ends a process that hangs; a graceful stop can be slow on a busy machine. */
  private static final Duration STOP_LIMIT = Duration.ofSeconds(60);

  /**
   * Starts a process, and waits until it reports that it is ready.
   *
   * @param log the file to which standard error is appended
   * @throws IllegalStateException if the process exits or is not ready within {@code limit}; the
   *     message quotes the end of its log
   */
  public static JvmNode start(Path log, Duration limit, String mainClass, List<String> arguments) {
    Process process = launch(log, mainClass, arguments);
    CompletableFuture<Matcher> ready = new CompletableFuture<>();
    Thread reader = new Thread(() -> read(process, ready), "stdout of " + log.getFileName());
    reader.setDaemon(true);
    reader.start();
    try {
      Matcher line = ready.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return new JvmNode(process, line.group(1), line.group(2), line.group(3));
    } catch (TimeoutException silent) {
      process.destroyForcibly();
      throw new IllegalStateException(
          "the node's process was not ready within " + limit.toSeconds() + " s: " + lastOutput(log),
          silent);
    } catch (ExecutionException ended) {
      process.destroyForcibly();
      throw new IllegalStateException(
          "the process exited before it was ready: " + lastOutput(log), ended);
    } catch (InterruptedException interrupted) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while starting a node", interrupted);
    }
  }

  /** Returns a shell script that starts a JVM like {@link #launch}, and passes its arguments on. */
  public static String script(String mainClass) {
    return command(mainClass).stream()
        .map(word -> "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" ", "#!/bin/sh\nexec ", " \"$@\"\n"));
  }

  private static List<String> command(String mainClass) {
    List<String> command = new ArrayList<>(List.of(JAVA));
    command.addAll(inherited());
    command.addAll(FAST_START_OPTIONS);
    command.addAll(SharedClasses.options(List.copyOf(command)));
    command.add(mainClass);
    return command;
  }

  /** Starts a process like {@link #start}, but does not wait for it. */
  public static Process launch(Path log, String mainClass, List<String> arguments) {
    List<String> command = command(mainClass);
    command.addAll(arguments);
    try {
      return new ProcessBuilder(command)
          .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
          .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
          .start();
    } catch (IOException cannot) {
      throw new UncheckedIOException("cannot start a JVM", cannot);
    }
  }

  /** Returns the options of this JVM that child JVMs need too. */
  private static List<String> inherited() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option ->
            option.startsWith("--")
                || option.startsWith("-XX:+Use")
                || option.equals("-XX:+UnlockDiagnosticVMOptions")
                || option.equals("-XX:-BytecodeVerificationRemote")
                || option.startsWith("-XX:SharedArchiveFile")
                || option.startsWith("-Xlog")
                || option.startsWith("-Djava.util.concurrent"))
        .toList();
  }

  private static void read(Process process, CompletableFuture<Matcher> ready) {
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        Matcher matcher = READY.matcher(line);
        if (matcher.matches()) {
          ready.complete(matcher);
        }
      }
      ready.completeExceptionally(new IOException("end of output"));
    } catch (IOException broken) {
      ready.completeExceptionally(broken);
    }
  }

  private static String lastOutput(Path log) {
    try {
      List<String> lines = Files.readAllLines(log);
      return String.join(" | ", lines.subList(Math.max(0, lines.size() - 3), lines.size()));
    } catch (IOException unreadable) {
      return "(no log: " + unreadable.getMessage() + ")";
    }
  }

  public long pid() {
    return process.pid();
  }

  /** Returns whether the process is running. */
  public boolean isAlive() {
    return process.isAlive();
  }

  /** Kills the process as {@code kill -9} does, and waits for it to exit. */
  public void kill() {
    process.destroyForcibly();
    process.onExit().join();
  }

  /** Suspends the process with SIGSTOP until {@link #resume}. Its connections stay open. */
  public void pause() {
    signal("STOP");
  }

  /** Resumes the process after {@link #pause}. */
  public void resume() {
    signal("CONT");
  }

  private void signal(String name) {
    try {
      int exit = new ProcessBuilder("kill", "-" + name, String.valueOf(pid())).start().waitFor();
      if (exit != 0) {
        throw new IllegalStateException(
            "the command kill -" + name + " " + pid() + " failed with exit code " + exit);
      }
    } catch (IOException cannot) {
      throw new UncheckedIOException("cannot signal a JVM", cannot);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while signalling a node", interrupted);
    }
  }

  /**
   * Sends SIGTERM, waits, and returns the exit code. Kills the process if it does not exit in time.
   */
  public int stop() {
    process.destroy();
    try {
      if (!process.waitFor(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        process.destroyForcibly();
      }
      return process.waitFor();
    } catch (InterruptedException interrupted) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      return -1;
    }
  }

  /** Kills the process if it is still running. */
  @Override
  public void close() {
    kill();
  }
}
