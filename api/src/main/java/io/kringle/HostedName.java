package io.kringle;

import java.util.List;

/**
 * A service or a type of entity, with the processes that run its code (its hosts).
 *
 * @param count the number of hosts
 * @param hosts the first {@link #MAX_LISTED} of them, by name
 */
public record HostedName(Kind kind, String name, int count, List<Host> hosts) {
  /** The maximum number of hosts that are listed for a name. */
  public static final int MAX_LISTED = 64;

  /** Copies the list. */
  public HostedName {
    hosts = List.copyOf(hosts);
  }

  /** The kind of a name. A service and a type of entity may have the same name. */
  public enum Kind {
    /** A {@link KringleService}. */
    SERVICE,

    /** An {@link EntityType}. */
    ENTITY
  }

  /**
   * A member or a client that hosts a name. It declares its own name and version.
   *
   * @param id the node's id, as 40 hexadecimal digits
   * @param name the setting {@code kringle.name}
   * @param version the setting {@code kringle.application-version}, or else {@code unknown}
   */
  public record Host(String id, String name, String version, boolean client) {}
}
