package io.kringle.cli;

import io.kringle.cli.calls.CallCommands;
import io.kringle.cli.demo.DemoCommand;
import io.kringle.cli.node.NodeCommands;
import io.kringle.cli.security.SecurityCommands;
import io.kringle.cli.sim.SimCommand;
import io.kringle.cli.store.StoreCommands;
import io.kringle.cli.tasks.TaskCommands;
import io.kringle.cli.topics.TopicCommands;
import java.util.List;
import java.util.stream.Stream;

/** The commands of {@code ./kringle}. */
final class Commands {
  /** In the order of the help. */
  static final List<Class<?>> ALL =
      Stream.of(
              List.of(DemoCommand.class),
              NodeCommands.ALL,
              SecurityCommands.ALL,
              StoreCommands.ALL,
              TopicCommands.ALL,
              CallCommands.ALL,
              TaskCommands.ALL,
              List.of(SimCommand.class, HelpCommand.class, CompletionCommand.class))
          .<Class<?>>flatMap(List::stream)
          .toList();

  /** They tell of other commands. */
  private static final List<Class<?>> OF_ALL = List.of(HelpCommand.class, CompletionCommand.class);

  private Commands() {}

  /**
   * The command that these arguments begin with, or all where it takes all. To describe a command
   * to picocli costs more than most commands do.
   *
   * <p>A command is found by its class, which is named after it.
   */
  static List<Class<?>> neededBy(String... arguments) {
    if (arguments.length > 0) {
      String name = arguments[0].replace("-", "") + "Command";
      for (Class<?> command : ALL) {
        if (command.getSimpleName().equalsIgnoreCase(name) && !OF_ALL.contains(command)) {
          return List.of(command);
        }
      }
    }
    return ALL;
  }
}
