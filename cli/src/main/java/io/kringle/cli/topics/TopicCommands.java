package io.kringle.cli.topics;

import java.util.List;

/** Lists the top-level commands of publish/subscribe. */
public final class TopicCommands {
  /** The commands, in the order of the help. */
  public static final List<Class<?>> ALL =
      List.of(
          PublishCommand.class,
          SubscribeCommand.class,
          TopicCommand.class,
          AnycastCommand.class,
          BroadcastCommand.class,
          FloodCommand.class);

  private TopicCommands() {}
}
