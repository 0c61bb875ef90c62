package io.kringle.cli.store;

import java.util.List;

/** Lists the top-level commands of the key-value store. */
public final class StoreCommands {
  /** The commands, in the order of the help. */
  public static final List<Class<?>> ALL =
      List.of(
          GetCommand.class,
          PutCommand.class,
          DeleteCommand.class,
          IncrementCommand.class,
          ExpiryCommand.class,
          FenceCommand.class,
          ScanCommand.class,
          CountCommand.class,
          LoadCommand.class,
          WatchCommand.class);

  private StoreCommands() {}
}
