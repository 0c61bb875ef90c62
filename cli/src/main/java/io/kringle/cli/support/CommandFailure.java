package io.kringle.cli.support;

/** Ends a command with one line on stderr and an exit code. */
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

  public int exit() {
    return exit;
  }
}
