package io.kringle.ring.wire;

import io.kringle.ring.Message;
import java.util.List;

/** Carries certificate revocations, each a line that the ring key has signed. */
public record CertificatesRevoked(List<String> revocations) implements Message {
  public CertificatesRevoked {
    revocations = List.copyOf(revocations);
  }
}
