package io.kringle.cli;

import java.io.IOException;
import java.io.InputStream;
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
 * A command that is run for a request: its standard input is the body, its standard output the
 * answer, and its standard error that of this process. It ends when the request is over.
 * Thread-safe.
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
   * @param environment variables besides those of this process
   */
  CommandRun(List<String> command, Map<String, String> environment, byte[] input) {
    this.command = command;
    this.environment = environment;
    this.input = input;
  }

  /** A command has not done what was asked; the message is for the caller. */
  static final class FailedException extends Exception {
    private static final long serialVersionUID = 1L;

    FailedException(String message) {
      super(message);
    }
  }

  /**
   * Runs the command to its end.
   *
   * @param most how many bytes of its output are wanted
   * @return what it has printed; empty if that is more
   * @throws FailedException if it cannot be started, exits with another code than 0, or is killed
   */
  Optional<byte[]> run(int most) throws FailedException, InterruptedException {
    Process begun = begin();
    try {
      feed(begun, input);
      InputStream printed = begun.getInputStream();
      byte[] output = printed.readNBytes(most + 1);
      // A command that nothing reads from any more would not come to its end.
      printed.transferTo(OutputStream.nullOutputStream());
      int exit = begun.waitFor();
      if (exit != 0) {
        throw new FailedException("the command exited with " + exit);
      }
      return Optional.of(output).filter(all -> all.length <= most);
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
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().putAll(environment);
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
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }
}
