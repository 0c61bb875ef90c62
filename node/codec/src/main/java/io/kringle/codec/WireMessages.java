package io.kringle.codec;

import io.kringle.ring.Schema;

/** Registers the control messages of the TCP transport with the serializer. */
public final class WireMessages {
  public static final int GO_AWAY = 48;
  public static final int UNKNOWN_TYPE = 49;
  private static final int DUPLICATE_REFUSED = 43;
  private static final int LIVENESS_PROBE = 46;
  private static final int LIVENESS_REPLY = 47;
  private static final int REVOCATIONS_KNOWN = 44;
  private static final int CERTIFICATES_REVOKED = 45;

  private WireMessages() {}

  public static void register(Schema schema) {
    schema.add(REVOCATIONS_KNOWN, RevocationsKnown.class);
    schema.add(CERTIFICATES_REVOKED, CertificatesRevoked.class);
    schema.add(DUPLICATE_REFUSED, DuplicateRefused.class);
    schema.add(LIVENESS_PROBE, LivenessProbe.class);
    schema.add(LIVENESS_REPLY, LivenessReply.class);
    schema.add(GO_AWAY, GoAway.class);
    schema.add(UNKNOWN_TYPE, UnknownType.class);
  }
}
