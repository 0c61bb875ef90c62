package io.kringle.node.permissions;

import static io.kringle.common.access.Role.PUBLISH;

import io.kringle.DurableEntity;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.node.permissions.Operation.Caller;
import io.kringle.node.permissions.Operation.Scope;

/** The rows of the permission matrix for entities. */
record EntityOperations(Operations table) {
  void add() {
    table.add("entity.ask", Scope.NAME, at -> entity(at).ask("command"), PUBLISH);
    table.add("entity.tell", Scope.NAME, at -> entity(at).tell("command"), PUBLISH);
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
