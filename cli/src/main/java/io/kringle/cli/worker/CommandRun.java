package io.kringle.cli.worker;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs an external program for one service request or task, with the body on standard input, and
 * collects its standard output. The run ends when the process exits; background processes are not
 * awaited. Thread-safe.
 */
final class CommandRun {
  /** The time between SIGTERM and SIGKILL. */
  static final Duration GRACE = Duration.ofSeconds(5);

  private final List<String> command;
  private final Map<String, String> environment;
  private final byte[] input;

  /** Null until started. Guarded by {@code this}, as is the next field. */
  private @Nullable Process process;

  private boolean isCancelled;

  /** Prepares a run; {@code environment} is added to the {@link CommandEnvironment}. */
  CommandRun(List<String> command, Map<String, String> environment, byte[] input) {
    this.command = command;
    this.environment = environment;
    this.input = input;
  }

  /** Thrown when the command fails. The message is meant for the caller. */
  static final class FailedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String errorTail;

    /** Zero if the command did not run to its end. */
    final int exitCode;

    /** Standard output; empty if it was too large. */
    final transient Optional<byte[]> output;

    FailedException(String message) {
      super(message);
      errorTail = "";
      exitCode = 0;
      output = Optional.empty();
    }

    FailedException(int exitCode, CommandOutput printed) {
      super("the command exited with " + exitCode);
      this.errorTail = printed.errorTail();
      this.exitCode = exitCode;
      this.output = printed.standardOutput();
    }

    String reason() {
      return getMessage() + (errorTail.isEmpty() ? "" : ": " + errorTail);
    }
  }

  /**
   * Runs the command and returns its output, or empty if that exceeds {@code maxBytes}.
   *
   * @param onProgress see {@link CommandOutput#collect}
   * @throws FailedException if the command cannot start, exits with a non-zero code, or is killed
   */
  Optional<byte[]> run(int maxBytes, Runnable onProgress)
      throws FailedException, InterruptedException {
    Process started = start();
    try {
      writeInput(started, input);
      CommandOutput output = CommandOutput.collect(started, maxBytes, onProgress);
      if (started.exitValue() != 0) {
        throw new FailedException(started.exitValue(), output);
      }
      return output.standardOutput();
    } catch (IOException broken) {
      throw new FailedException("cannot read the output of the command: " + broken.getMessage());
    } finally {
      kill(started);
    }
  }

  private synchronized Process start() throws FailedException {
    if (isCancelled) {
      throw new FailedException("the request was cancelled before the command started");
    }
    ProcessBuilder builder = new ProcessBuilder(command);
    CommandEnvironment.prepare(builder.environment(), environment);
    try {
      Process started = builder.start();
      process = started;
      return started;
    } catch (IOException noCommand) {
      throw new FailedException("cannot start the command: " + noCommand.getMessage());
    }
  }

  /**
   * Writes the input on its own thread, since a command may print before it reads, or never read.
   */
  private static void writeInput(Process process, byte[] input) {
    Thread writer =
        new Thread(
            () -> {
              try (OutputStream in = process.getOutputStream()) {
                in.write(input);
              } catch (IOException unread) {
                // The command has exited or closed its input.
              }
            });
    writer.setDaemon(true);
    writer.start();
  }

  /** Sends SIGTERM to the command and its descendants, and SIGKILL after {@link #GRACE}. */
  synchronized void cancel() {
    isCancelled = true;
    if (process != null) {
      List<ProcessHandle> all =
          Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
      all.forEach(ProcessHandle::destroy);
      CompletableFuture.delayedExecutor(GRACE.toMillis(), TimeUnit.MILLISECONDS)
          .execute(() -> all.forEach(ProcessHandle::destroyForcibly));
    }
  }

  synchronized boolean isCancelled() {
    return isCancelled;
  }

  /** Kills the command and its descendants immediately. */
  synchronized void kill() {
    if (process != null) {
      kill(process);
    }
  }

  private static void kill(Process process) {
    if (!process.isAlive()) {
      return; // Its children have another parent now, and its id may be reused.
    }
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    // Process.destroyForcibly closes standard input, which blocks while a write to it is pending.
    process.toHandle().destroyForcibly();
  }
}
