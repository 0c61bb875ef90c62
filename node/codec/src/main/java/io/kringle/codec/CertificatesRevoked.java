package io.kringle.codec;

import io.kringle.ring.Message;
import java.util.List;

/** A message that lists revoked certificates, each line signed by the ring's authority. */
public record CertificatesRevoked(List<String> revocations) implements Message {
  public CertificatesRevoked {
    revocations = List.copyOf(revocations);
  }
}
