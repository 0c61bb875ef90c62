package io.kringle.cli.worker;

import io.kringle.cli.process.ProcessTree;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Runs an external program for one service request or task, with the body on standard input, and
 * collects its standard output. The run ends when the process exits; background processes are not
 * awaited, unless the run is cancelled. Thread-safe.
 */
final class CommandRun {
  /** The time between SIGTERM and SIGKILL. */
  static final Duration GRACE = Duration.ofSeconds(5);

  private final List<String> command;
  private final Map<String, String> environment;
  private final byte[] input;

  private final Duration timeout;
  private final ProcessTree processes = new ProcessTree();

  /** Guarded by {@code this}, as are the next fields. */
  private boolean isRunning;

  private boolean isCancelled;

  /** Completes when a cancellation has ended all processes of the command. */
  private CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);

  /**
   * Prepares a run.
   *
   * @param environment is added to the {@link CommandEnvironment}
   * @param timeout the time after the start, or after a heartbeat, at which the node gives up
   */
  CommandRun(
      List<String> command, Map<String, String> environment, byte[] input, Duration timeout) {
    this.command = command;
    this.environment = environment;
    this.input = input;
    this.timeout = timeout;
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
   * @param heartbeat runs when the command has printed something; empty if that is no heartbeat
   * @throws FailedException if the command exits with a non-zero code, is killed, or cannot be
   *     given this input
   * @throws IOException if the system cannot start the command, which is no fault of the input
   */
  Optional<byte[]> run(CommandGuard guard, int maxBytes, Optional<Runnable> heartbeat)
      throws FailedException, IOException, InterruptedException {
    try (CommandGuard.Guarded guarded = guard.add(processes, timeout, this::cancel)) {
      Process started = start();
      guarded.started(started);
      Runnable onProgress =
          () -> {
            if (heartbeat.isPresent()) {
              guarded.restartTimeout();
              heartbeat.get().run();
            }
          };
      return collect(started, maxBytes, onProgress);
    }
  }

  private Optional<byte[]> collect(Process started, int maxBytes, Runnable onProgress)
      throws FailedException, InterruptedException {
    try {
      writeInput(started);
      CommandOutput output = CommandOutput.collect(started, maxBytes, onProgress);
      if (started.exitValue() != 0) {
        throw new FailedException(started.exitValue(), output);
      }
      return output.standardOutput();
    } catch (IOException broken) {
      throw new FailedException("cannot read the output of the command: " + broken.getMessage());
    } finally {
      if (started.isAlive()) {
        kill();
      }
      finish().join();
    }
  }

  private synchronized Process start() throws FailedException, IOException {
    if (isCancelled) {
      throw new FailedException("the request was cancelled before the command started");
    }
    ProcessBuilder builder = new ProcessBuilder(command);
    CommandEnvironment.prepare(builder.environment(), environment);
    Process started = processes.start(builder);
    isRunning = true;
    return started;
  }

  private synchronized CompletableFuture<Void> finish() {
    isRunning = false;
    return stopped;
  }

  /**
   * Writes the input on its own thread, since a command may print before it reads, or never read.
   */
  private void writeInput(Process process) {
    Thread writer =
        new Thread(() -> {
          try (OutputStream in = process.getOutputStream()) {
            in.write(input);
          } catch (IOException unread) {
            // The command has exited or closed its input.
          }
        });
    writer.setDaemon(true);
    writer.start();
  }

  /** Sends SIGTERM to all processes of the command, and SIGKILL after {@link #GRACE}. */
  synchronized void cancel() {
    if (isRunning && !isCancelled) {
      stopped = CompletableFuture.runAsync(() -> stop(GRACE), task -> new Thread(task).start());
    }
    isCancelled = true;
  }

  synchronized boolean isCancelled() {
    return isCancelled;
  }

  /** Kills all processes of the command immediately. */
  void kill() {
    stop(Duration.ZERO);
  }

  private void stop(Duration grace) {
    long killAt = System.nanoTime() + grace.toNanos();
    try {
      processes.stop(() -> killAt);
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
    }
  }
}
