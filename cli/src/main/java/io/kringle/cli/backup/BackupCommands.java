package io.kringle.cli.backup;

import java.util.List;

/** Lists the top-level commands that back up and restore a ring. */
public final class BackupCommands {
  /** The commands, in the order of the help. */
  public static final List<Class<?>> ALL = List.of(BackupCommand.class, RestoreCommand.class);

  private BackupCommands() {}
}
