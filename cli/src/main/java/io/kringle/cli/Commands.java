package io.kringle.cli;

import io.kringle.cli.backup.BackupCommand;
import io.kringle.cli.backup.RestoreCommand;
import io.kringle.cli.blobs.BlobCommand;
import io.kringle.cli.caches.CacheCommand;
import io.kringle.cli.calls.CallCommands;
import io.kringle.cli.demo.DemoCommand;
import io.kringle.cli.entities.EntityCommand;
import io.kringle.cli.leases.LeaseCommand;
import io.kringle.cli.leases.PoolCommand;
import io.kringle.cli.leases.SingletonCommand;
import io.kringle.cli.node.ArcCommand;
import io.kringle.cli.node.ClientsCommand;
import io.kringle.cli.node.CollectionCommand;
import io.kringle.cli.node.NodeCommand;
import io.kringle.cli.node.NodeCommands;
import io.kringle.cli.node.RebalanceCommand;
import io.kringle.cli.node.SlowCommand;
import io.kringle.cli.node.StatusCommand;
import io.kringle.cli.peers.PeersCommand;
import io.kringle.cli.sagas.SagaCommand;
import io.kringle.cli.security.InitCommand;
import io.kringle.cli.security.NodeKeyCommand;
import io.kringle.cli.security.RingKeyCommand;
import io.kringle.cli.security.TokenCommand;
import io.kringle.cli.store.IndexCommand;
import io.kringle.cli.store.LoadCommand;
import io.kringle.cli.store.ScanCommand;
import io.kringle.cli.store.StoreCommands;
import io.kringle.cli.store.TransactCommand;
import io.kringle.cli.store.WatchCommand;
import io.kringle.cli.tasks.QueueCommand;
import io.kringle.cli.tasks.ScheduleCommand;
import io.kringle.cli.tasks.TaskCommand;
import io.kringle.cli.topics.SubscribeCommand;
import io.kringle.cli.topics.TopicCommand;
import io.kringle.cli.topics.TopicCommands;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;

/** Lists the top-level commands. Each is a class or, if it has no state, a static method. */
final class Commands {
  /** Commands with a common purpose, which the help lists under one heading. */
  record Group(String heading, List<Object> commands) {}

  /** The commands, in the order of the help. The first group is all that a newcomer needs. */
  static final List<Group> GROUPS =
      List.of(
          group(
              "Get started",
              DemoCommand.class,
              InitCommand.class,
              NodeCommand.class,
              StatusCommand.class,
              method(StoreCommands.class, "put"),
              method(StoreCommands.class, "get")),
          group(
              "Work with records and files",
              method(StoreCommands.class, "delete"),
              ScanCommand.class,
              method(StoreCommands.class, "count"),
              WatchCommand.class,
              method(StoreCommands.class, "increment"),
              method(StoreCommands.class, "expiry"),
              TransactCommand.class,
              IndexCommand.class,
              LoadCommand.class,
              CacheCommand.class,
              BlobCommand.class),
          group(
              "Send and receive messages",
              method(TopicCommands.class, "publish"),
              SubscribeCommand.class,
              TopicCommand.class,
              method(TopicCommands.class, "anycast"),
              method(TopicCommands.class, "broadcast"),
              method(TopicCommands.class, "flood")),
          group(
              "Run tasks and services",
              TaskCommand.class,
              QueueCommand.class,
              ScheduleCommand.class,
              SagaCommand.class,
              method(CallCommands.class, "call"),
              method(CallCommands.class, "serve"),
              EntityCommand.class),
          group(
              "Coordinate processes",
              LeaseCommand.class,
              PoolCommand.class,
              SingletonCommand.class,
              method(StoreCommands.class, "fence")),
          group(
              "Inspect a ring",
              method(NodeCommands.class, "ring"),
              method(NodeCommands.class, "locate"),
              ClientsCommand.class,
              SlowCommand.class,
              PeersCommand.class),
          group(
              "Maintain and repair a ring",
              BackupCommand.class,
              RestoreCommand.class,
              method(NodeCommands.class, "leave"),
              RebalanceCommand.class,
              ArcCommand.class,
              CollectionCommand.class),
          group("Control access", TokenCommand.class, RingKeyCommand.class, NodeKeyCommand.class),
          group("Other commands", SimCommand.class, CompletionCommand.class, HelpCommand.class));

  static final List<Object> ALL =
      GROUPS.stream().flatMap(group -> group.commands().stream()).toList();

  /** These commands describe all others. */
  private static final List<Object> NEED_ALL = List.of(HelpCommand.class, CompletionCommand.class);

  private Commands() {}

  private static Group group(String heading, Object... commands) {
    return new Group(heading, List.of(commands));
  }

  private static Method method(Class<?> owner, String name) {
    return Stream.of(owner.getDeclaredMethods())
        .filter(method -> method.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Returns the commands that must be registered for these arguments: usually just one, because
   * registering all with picocli takes longer than most commands run.
   *
   * <p>A command is found by the name of its class or method.
   */
  static List<Object> neededBy(String... arguments) {
    for (Object command : ALL) {
      if (arguments.length > 0 && isNamed(command, arguments[0]) && !NEED_ALL.contains(command)) {
        return List.of(command);
      }
    }
    return ALL;
  }

  static boolean isNamed(Object command, String name) {
    return command instanceof Method method
        ? method.getName().equalsIgnoreCase(name)
        : ((Class<?>) command).getSimpleName().equalsIgnoreCase(name.replace("-", "") + "Command");
  }
}
