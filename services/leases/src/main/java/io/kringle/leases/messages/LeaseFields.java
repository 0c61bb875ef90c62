package io.kringle.leases.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.KringleLeases;
import io.kringle.Names;
import io.kringle.common.Ranges;

/** Validates the fields of lease messages. Each check throws {@link IllegalArgumentException}. */
public final class LeaseFields {

  /**
   * The number of item collections over which lease names are spread. It is persisted. At most this
   * many nodes share the renewals of a ring.
   */
  public static final int SHARDS = 256;

  private LeaseFields() {}

  /** Checks the name of a lease, pool, resource or holder; {@code what} says which. */
  public static String name(String what, String name) {
    String violation =
        name.getBytes(UTF_8).length > KringleLeases.MAX_NAME_BYTES
            ? "has more than " + KringleLeases.MAX_NAME_BYTES + " bytes of UTF-8"
            : Names.validate(name).orElse("");
    if (!violation.isEmpty()) {
      throw new IllegalArgumentException(
          "the " + what + " " + Names.abbreviate(name) + " " + violation);
    }
    return name;
  }

  static void nameOrEmpty(String what, String name) {
    if (!name.isEmpty()) {
      name(what, name);
    }
  }

  static void ttl(long millis) {
    Ranges.within(
        "ttlMillis", millis, KringleLeases.MIN_TTL.toMillis(), KringleLeases.MAX_TTL.toMillis());
  }

  static void shard(int shard) {
    Ranges.within("shard", shard, 0, SHARDS - 1);
  }
}
