package io.kringle.cli.support;

import java.util.concurrent.CompletionException;

/** Ends a command with an exit code and a one-line message on standard error. */
public final class CommandFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int exit;

  public CommandFailure(int exit, String line) {
    super(line, null, false, false);
    this.exit = exit;
  }

  public static CommandFailure usage(String line) {
    return new CommandFailure(Exit.USAGE, line);
  }

  public static CommandFailure failed(String line) {
    return new CommandFailure(Exit.FAILED, line);
  }

  /** Restores the interrupt flag and returns the failure of an interrupted command. */
  public static CommandFailure interrupted() {
    Thread.currentThread().interrupt();
    return failed("interrupted");
  }

  /** Returns the cause of an asynchronous failure as an unchecked exception. */
  public static RuntimeException unwrap(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return cause instanceof RuntimeException unchecked
        ? unchecked
        : failed(String.valueOf(cause.getMessage()));
  }

  public int exit() {
    return exit;
  }
}
