package io.kringle.cli.entities;

import io.kringle.DurationText;
import io.kringle.EntityBacklog;
import io.kringle.EntityType;
import io.kringle.EntityTypeStatus;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.HeaderOptions;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.support.Payloads;
import io.kringle.cli.support.TextTable;
import io.kringle.entities.http.EntityJson;
import io.kringle.entities.http.EntityPaths;
import io.kringle.http.model.JsonBytes;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** Sends commands to entities, and lists, inspects and purges them. */
@Command(
    name = "entity",
    description = "Send commands to entities, and list, inspect and purge them.")
public final class EntityCommand {
  private static final int MAX_SHOWN_CHARACTERS = 60;

  /** The arguments that name an entity. */
  static class Address {
    @Parameters(index = "0", paramLabel = "TYPE", description = "The type of the entity.")
    String type = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "The key: 1 to 512 bytes of UTF-8.")
    String key = "";
  }

  /** The arguments that {@code ask} and {@code tell} share. */
  static final class CommandArguments extends Address {
    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "BODY",
        description = "The command, usually JSON. Default: standard input.")
    Optional<String> body = Optional.empty();

    @Option(
        names = "--timeout",
        paramLabel = "TIME",
        description = "Maximum time to wait for the entity. Default: 5s.")
    Duration timeout = Duration.ofSeconds(5);

    @Option(
        names = "--idempotency-key",
        paramLabel = "NAME",
        description =
            "A durable entity handles commands with the same idempotency key only once within ten"
                + " minutes.")
    Optional<String> idempotencyKey = Optional.empty();

    @Mixin final HeaderOptions headers = new HeaderOptions();

    void describe(ObjectNode json) {
      json.put("type", type).put("key", key);
    }

    NodeResponse send(ClientOptions node, boolean isTell) {
      NodeRequest request =
          node.client()
              .post(EntityPaths.ENTITY, type, key)
              .flag("tell", isTell)
              .serverTimeout(timeout)
              .idempotencyKey(idempotencyKey)
              .body(Payloads.read(body, "command", EntityType.MAX_VALUE_BYTES));
      return node.requireHandled(headers.addTo(request).exchange(), this::describe);
    }
  }

  @Command(
      description =
          "Send a command to an entity, and print its reply; exit 3 if the type has no host,"
              + " and 6 after an expected error.")
  void ask(@Mixin ClientOptions node, @Mixin CommandArguments call) {
    node.printValue(call.send(node, false).body(), call::describe);
  }

  @Command(
      description = "Send a command that needs no reply, and wait until the entity has handled it.")
  void tell(@Mixin ClientOptions node, @Mixin CommandArguments call) {
    call.send(node, true);
    node.print(Map.of("handled", true), "handled");
  }

  @Command(
      description =
          "List the types with their active entities, activations and unanswered messages.")
  void list(@Mixin ClientOptions node) {
    node.print(
        node.client().get(EntityPaths.TYPES), EntityJson.Listing.class, EntityCommand::format);
  }

  private static String format(EntityJson.Listing listing) {
    TextTable table =
        new TextTable("TYPE", "HOSTS", "ACTIVE", "ACTIVATIONS", "MESSAGES", "LARGEST MAILBOX");
    for (EntityTypeStatus type : listing.types()) {
      table.add(
          type.name(),
          type.hosts(),
          type.active(),
          type.activations(),
          type.messages(),
          type.largestMailbox());
    }
    return listing.types().isEmpty() ? "no entity types" : table.toString();
  }

  @Command(description = "List the timers and undelivered messages of a durable entity.")
  void backlog(@Mixin ClientOptions node, @Mixin Address entity) {
    node.print(
        node.client().get(EntityPaths.ENTITY, entity.type, entity.key),
        EntityBacklog.class,
        EntityCommand::formatBacklog);
  }

  private static String formatBacklog(EntityBacklog backlog) {
    TextTable timers = new TextTable("TIMER", "DUE IN", "COMMAND");
    for (EntityBacklog.Timer timer : backlog.timers()) {
      timers.add(timer.name(), time(timer.remaining()), shown(timer.command()));
    }
    TextTable messages = new TextTable("MESSAGE", "TO", "NAME", "KEY", "AGE", "COMMAND");
    for (EntityBacklog.Message each : backlog.messages()) {
      messages.add(
          each.id(),
          each.receiver(),
          each.name(),
          each.key(),
          time(each.age()),
          shown(each.command()));
    }
    return (backlog.timers().isEmpty() ? "no timers" : timers.toString().stripTrailing())
        + "\n\n"
        + (backlog.messages().isEmpty() ? "no messages" : messages.toString());
  }

  private static String time(Duration time) {
    return DurationText.of(Duration.ofSeconds(time.toSeconds()));
  }

  private static String shown(byte[] command) {
    String text = JsonBytes.of(command).value().orElse("(binary)");
    return text.length() <= MAX_SHOWN_CHARACTERS
        ? text
        : text.substring(0, MAX_SHOWN_CHARACTERS) + "...";
  }

  @Command(name = "drop-timer", description = "Cancel a timer; exit 3 if it is not running.")
  void dropTimer(
      @Mixin ClientOptions node,
      @Mixin Address entity,
      @Parameters(index = "2", paramLabel = "NAME", description = "The name of the timer.")
          String name) {
    node.client().delete(EntityPaths.TIMER, entity.type, entity.key).param("name", name).send();
    node.print(Map.of("dropped", true), "dropped");
  }

  @Command(
      name = "drop-message",
      description = "Drop the oldest undelivered message to a receiver; exit 3 if it is gone.")
  void dropMessage(
      @Mixin ClientOptions node,
      @Mixin Address entity,
      @Parameters(index = "2", paramLabel = "ID", description = "The id, from the backlog.")
          long id) {
    node.client().delete(EntityPaths.MESSAGE, entity.type, entity.key).param("id", id).send();
    node.print(Map.of("dropped", true), "dropped");
  }

  @Command(
      description =
          "Delete the state, timers and undelivered messages of a durable entity; exit 3 if it has"
              + " none.")
  void purge(@Mixin ClientOptions node, @Mixin Address entity) {
    node.client().delete(EntityPaths.ENTITY, entity.type, entity.key).send();
    node.print(new EntityJson.Purged(1), "purged");
  }

  @Command(name = "purge-type", description = "Purge all durable entities of a type.")
  void purgeType(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "TYPE", description = "The type of the entities.") String type) {
    node.print(
        node.client().post(EntityPaths.PURGE_TYPE, type).noTimeout(),
        EntityJson.Purged.class,
        result -> result.purged() + " purged");
  }
}
