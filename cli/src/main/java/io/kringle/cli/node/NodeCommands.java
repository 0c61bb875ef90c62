package io.kringle.cli.node;

import java.util.List;

/** Lists the top-level commands that run a node and operate its ring. */
public final class NodeCommands {
  /** The commands, in the order of the help. */
  public static final List<Class<?>> ALL =
      List.of(
          NodeCommand.class,
          LeaveCommand.class,
          RebalanceCommand.class,
          StatusCommand.class,
          RingCommand.class,
          LocateCommand.class,
          ArcCommand.class,
          CollectionCommand.class);

  private NodeCommands() {}
}
