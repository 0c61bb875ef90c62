package io.kringle.replication.service;

import io.kringle.RingClient;
import io.kringle.ring.Id;
import java.util.Optional;

/** A client node's name and version, with its verified credential. Clients never send it. */
public record VerifiedClient(
    Id id, ClientProfile profile, Optional<RingClient.Credential> credential) {
  /** Returns the client with the defaults for a missing name or version. */
  public RingClient toApi() {
    return new RingClient(
        id.toString(),
        profile.name().isEmpty() ? id.brief() : profile.name(),
        profile.version().isEmpty() ? "unknown" : profile.version(),
        credential);
  }
}
