package io.kringle.cli.leases;

import java.util.List;

/** Lists the top-level commands that manage leases, resource pools and singletons. */
public final class LeaseCommands {
  /** The commands, in the order of the help. */
  public static final List<Class<?>> ALL =
      List.of(LeaseCommand.class, PoolCommand.class, SingletonCommand.class);

  private LeaseCommands() {}
}
