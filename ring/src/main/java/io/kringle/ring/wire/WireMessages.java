package io.kringle.ring.wire;

import io.kringle.ring.Schema;

/** Registers the transport's own messages, which every schema for TCP must contain. */
public final class WireMessages {
  public static final int FAREWELL = 48;
  public static final int UNKNOWN_TYPE = 49;
  private static final int ARE_YOU_THERE = 46;
  private static final int HERE_I_AM = 47;
  private static final int REVOCATIONS_KNOWN = 44;
  private static final int CERTIFICATES_REVOKED = 45;

  private WireMessages() {}

  public static void register(Schema schema) {
    schema.add(REVOCATIONS_KNOWN, RevocationsKnown.class);
    schema.add(CERTIFICATES_REVOKED, CertificatesRevoked.class);
    schema.add(ARE_YOU_THERE, LivenessProbe.class);
    schema.add(HERE_I_AM, LivenessReply.class);
    schema.add(FAREWELL, GoAway.class);
    schema.add(UNKNOWN_TYPE, UnknownType.class);
  }
}
