package io.kringle.entities.messages;

import io.kringle.EntityType;
import io.kringle.Names;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.ring.Id;
import java.util.Optional;

/** Identifies an entity (an actor that is addressed by key) by its type and its key. */
public record EntityId(String type, String key) implements Receiver {
  public EntityId {
    EntityType.checkName(type);
    EntityType.checkKey(key);
  }

  /** Returns the entity whose state a record of the store holds, if any. */
  public static Optional<EntityId> ofRecord(String recordKey) {
    int start = EntityType.STORE_PREFIX.length();
    int slash = recordKey.indexOf('/', start);
    if (!recordKey.startsWith(EntityType.STORE_PREFIX) || slash < 0) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new EntityId(recordKey.substring(start, slash), recordKey.substring(slash + 1)));
    } catch (IllegalArgumentException invalid) {
      return Optional.empty();
    }
  }

  /** Returns the key of the record that holds a durable entity's state. */
  public String recordKey() {
    return recordPrefix(type) + key;
  }

  /** Returns the prefix of the records of a type. */
  public static String recordPrefix(String type) {
    return EntityType.STORE_PREFIX + type + '/';
  }

  /** Returns the position on the ring. It is that of the record, so the host is its leader. */
  public Id position() {
    return Id.ofKey(recordKey());
  }

  /** A token that may host the type can do more to it than send a message. */
  @Override
  public Optional<String> denial(Grant host) {
    return host.nameDenial(host.has(Role.WORK) ? Role.WORK : Role.PUBLISH, type);
  }

  @Override
  public int bytes() {
    return 3 * (type.length() + key.length()) + 8;
  }

  @Override
  public String toString() {
    return "entity " + Names.abbreviate(key) + " of type " + Names.abbreviate(type);
  }
}
