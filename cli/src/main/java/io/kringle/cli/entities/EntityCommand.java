package io.kringle.cli.entities;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.EntityType;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.support.Payloads;
import io.kringle.cli.support.TextTable;
import io.kringle.entities.http.EntityJson;
import io.kringle.entities.http.EntityPaths;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends commands to entities, and lists their types. */
@Command(name = "entity", description = "Send commands to entities, and list their types.")
public final class EntityCommand {
  /** The arguments that {@code ask} and {@code tell} share. */
  static final class Call {
    @Parameters(index = "0", paramLabel = "TYPE", description = "The type of the entity.")
    String type = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "The key: 1 to 512 bytes of UTF-8.")
    String key = "";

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
      return node.requireHandled(request.exchange(), this::describe);
    }
  }

  @Command(
      description =
          "Send a command to an entity, and print its reply; exit 3 if the type is not registered,"
              + " and 6 after an expected error.")
  void ask(@Mixin ClientOptions node, @Mixin Call call) {
    node.printValue(call.send(node, false).body(), call::describe);
  }

  @Command(
      description = "Send a command that needs no reply, and wait until the entity has handled it.")
  void tell(@Mixin ClientOptions node, @Mixin Call call) {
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
        new TextTable("TYPE", "MEMBERS", "ACTIVE", "ACTIVATIONS", "MESSAGES", "LARGEST MAILBOX");
    for (EntityJson.Summary type : listing.types()) {
      table.add(
          type.name(),
          type.members(),
          type.active(),
          type.activations(),
          type.messages(),
          type.largestMailbox());
    }
    return listing.types().isEmpty() ? "no entity types" : table.toString();
  }
}
