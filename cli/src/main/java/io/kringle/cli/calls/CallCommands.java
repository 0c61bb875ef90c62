package io.kringle.cli.calls;

import java.util.List;

/** Lists the top-level commands that call and provide services. */
public final class CallCommands {
  /** The commands, in the order of the help. */
  public static final List<Class<?>> ALL = List.of(CallCommand.class, ServeCommand.class);

  private CallCommands() {}
}
