package io.kringle.cli;

import io.kringle.cli.backup.BackupCommands;
import io.kringle.cli.blobs.BlobCommand;
import io.kringle.cli.calls.CallCommands;
import io.kringle.cli.demo.DemoCommand;
import io.kringle.cli.leases.LeaseCommands;
import io.kringle.cli.node.NodeCommands;
import io.kringle.cli.peers.PeersCommand;
import io.kringle.cli.sagas.SagaCommand;
import io.kringle.cli.security.SecurityCommands;
import io.kringle.cli.sim.SimCommand;
import io.kringle.cli.store.StoreCommands;
import io.kringle.cli.tasks.TaskCommands;
import io.kringle.cli.topics.TopicCommands;
import java.util.List;
import java.util.stream.Stream;

/** Lists the top-level commands. A feature adds the list of its package to {@link #ALL}. */
final class Commands {
  /** The commands, in the order of the help. */
  static final List<Class<?>> ALL =
      Stream.of(
              List.of(DemoCommand.class),
              NodeCommands.ALL,
              BackupCommands.ALL,
              SecurityCommands.ALL,
              StoreCommands.ALL,
              TopicCommands.ALL,
              CallCommands.ALL,
              TaskCommands.ALL,
              List.of(SagaCommand.class),
              LeaseCommands.ALL,
              List.of(BlobCommand.class, PeersCommand.class),
              List.of(SimCommand.class, HelpCommand.class, CompletionCommand.class))
          .<Class<?>>flatMap(List::stream)
          .toList();

  /** These commands describe all others. */
  private static final List<Class<?>> NEED_ALL =
      List.of(HelpCommand.class, CompletionCommand.class);

  private Commands() {}

  /**
   * Returns the commands that must be registered for these arguments: usually just one, because
   * registering all with picocli takes longer than most commands run.
   *
   * <p>A command is found by the name of its class.
   */
  static List<Class<?>> neededBy(String... arguments) {
    if (arguments.length > 0) {
      String name = arguments[0].replace("-", "") + "Command";
      for (Class<?> command : ALL) {
        if (command.getSimpleName().equalsIgnoreCase(name) && !NEED_ALL.contains(command)) {
          return List.of(command);
        }
      }
    }
    return ALL;
  }
}
