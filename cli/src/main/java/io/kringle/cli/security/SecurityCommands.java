package io.kringle.cli.security;

import java.util.List;

/** Lists the top-level commands that manage keys and access tokens. */
public final class SecurityCommands {
  /** The commands, in the order of the help. */
  public static final List<Class<?>> ALL =
      List.of(NodeKeyCommand.class, RingKeyCommand.class, TokenCommand.class);

  private SecurityCommands() {}
}
