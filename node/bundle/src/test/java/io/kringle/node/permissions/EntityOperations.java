package io.kringle.node.permissions;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;

import io.kringle.DurableEntity;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.KringleEntities;
import io.kringle.common.access.Role;
import io.kringle.node.permissions.Operation.Caller;
import io.kringle.node.permissions.Operation.Scope;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** The rows of the permission matrix for entities. */
record EntityOperations(Operations table) {
  void add() {
    table.add("entity.ask", Scope.NAME, at -> entity(at).ask("command"), PUBLISH);
    table.add("entity.tell", Scope.NAME, at -> entity(at).tell("command"), PUBLISH);
    manage("backlog", (entities, type) -> entities.backlog(type, "key"), READ);
    manage("dropTimer", (entities, type) -> entities.dropTimer(type, "key", "timer"), ADMIN);
    manage("dropMessage", (entities, type) -> entities.dropMessage(type, "key", 1), ADMIN);
    manage("purge", (entities, type) -> entities.purge(type, "key"), ADMIN);
    manage("purgeType", KringleEntities::purgeType, ADMIN);
  }

  private void manage(
      String title, BiFunction<KringleEntities, String, CompletionStage<?>> run, Role role) {
    table.add(
        "entities." + title, Scope.NAME, at -> run.apply(at.client().entities(), at.name()), role);
  }

  /** Registers a type whose entities store their last command. */
  static EntityType<String, String> register(Kringle member, String name) {
    EntityType<String, String> type = EntityType.of(name, String.class, String.class);
    member
        .entities()
        .register(
            DurableEntity.of(
                type, String.class, "", (last, next, effect) -> effect.persist(next).reply(last)));
    return type;
  }

  private static EntityRef<String, String> entity(Caller at) {
    return at.client().entities().of(register(at.member(), at.name())).ref("key");
  }
}
