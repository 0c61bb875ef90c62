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
 * A command that is run for a request: its standard input is the body and its standard output the
 * answer. It is done when its process exits; background processes that it leaves are not awaited.
 * It is terminated when the request is over. Thread-safe.
 */
final class CommandRun {
  /** Between the signal to end and the one that cannot be ignored. */
  static final Duration GRACE = Duration.ofSeconds(5);

  private final List<String> command;
  private final Map<String, String> environment;
  private final byte[] input;

  /** Null before it has started. Guarded by this, as is what follows. */
  private @Nullable Process process;

  private boolean isOver;

  /**
   * A command that has not begun.
   *
   * @param environment added to the {@link CommandEnvironment}
   */
  CommandRun(List<String> command, Map<String, String> environment, byte[] input) {
    this.command = command;
    this.environment = environment;
    this.input = input;
  }

  /** A command has not done what was asked; the message is for the caller. */
  static final class FailedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String errorTail;

    FailedException(String message) {
      this(message, "");
    }

    FailedException(String message, String errorTail) {
      super(message);
      this.errorTail = errorTail;
    }

    /** Returns the message, followed by the end of the command's standard error. */
    String reason() {
      return getMessage() + (errorTail.isEmpty() ? "" : ": " + errorTail);
    }
  }

  /**
   * Runs the command to its end.
   *
   * @param max how many bytes of its output are wanted
   * @return what it has printed; empty if that is more
   * @throws FailedException if it cannot be started, exits with another code than 0, or is killed
   */
  Optional<byte[]> run(int max) throws FailedException, InterruptedException {
    Process begun = begin();
    try {
      feed(begun, input);
      CommandOutput output = CommandOutput.collect(begun, max);
      if (begun.exitValue() != 0) {
        throw new FailedException(
            "the command exited with " + begun.exitValue(), output.errorTail());
      }
      return output.standardOutput();
    } catch (IOException broken) {
      throw new FailedException("the output of the command broke off: " + broken.getMessage());
    } finally {
      kill(begun);
    }
  }

  private synchronized Process begin() throws FailedException {
    if (isOver) {
      throw new FailedException("the request was over before the command began");
    }
    ProcessBuilder builder = new ProcessBuilder(command);
    CommandEnvironment.prepare(builder.environment(), environment);
    try {
      Process begun = builder.start();
      process = begun;
      return begun;
    } catch (IOException noCommand) {
      throw new FailedException("cannot start the command: " + noCommand.getMessage());
    }
  }

  /** On a thread of its own: a command may print before it has read all, or read nothing. */
  private static void feed(Process process, byte[] input) {
    Thread feeding =
        new Thread(
            () -> {
              try (OutputStream in = process.getOutputStream()) {
                in.write(input);
              } catch (IOException unread) {
                // The command has ended, or closed its input: it does not want the rest.
              }
            });
    feeding.setDaemon(true);
    feeding.start();
  }

  /**
   * The request is over: has the command end, and what it has started. What has not ended after a
   * while is killed.
   */
  synchronized void end() {
    isOver = true;
    if (process != null) {
      List<ProcessHandle> all =
          Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
      all.forEach(ProcessHandle::destroy);
      CompletableFuture.delayedExecutor(GRACE.toMillis(), TimeUnit.MILLISECONDS)
          .execute(() -> all.forEach(ProcessHandle::destroyForcibly));
    }
  }

  /** Whether the request is over, so that its answer is of no use. */
  synchronized boolean isOver() {
    return isOver;
  }

  /** Kills the command at once, and what it has started. */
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
