package io.kringle.replication.service;

import io.kringle.ring.placement.Zones;

/**
 * A client node's description of itself, such as its name and version. A malformed text becomes
 * empty instead of being rejected, so that a later release may allow more characters.
 */
public record ClientProfile(String name, String version) {
  /** Stands for a client that has not described itself. */
  public static final ClientProfile UNKNOWN = new ClientProfile("", "");

  /** Drops a malformed name or version. */
  public ClientProfile {
    name = Zones.isName(name) ? name : "";
    version = Zones.isName(version) ? version : "";
  }
}
