package io.kringle.ring.wire;

import io.kringle.ring.Schema;

/** The messages of the wire itself, which every schema holds that is used over TCP. */
public final class WireMessages {
  /** The number of {@link GoAway}. */
  public static final int FAREWELL = 48;

  /** The number of {@link UnknownType}. */
  public static final int UNKNOWN_TYPE = 49;

  /** The number of {@link LivenessProbe}. */
  public static final int ARE_YOU_THERE = 46;

  /** The number of {@link LivenessReply}. */
  public static final int HERE_I_AM = 47;

  private static final int REVOCATIONS_KNOWN = 44;
  private static final int CERTIFICATES_REVOKED = 45;

  private WireMessages() {}

  /** Adds them to {@code schema}. */
  public static void register(Schema schema) {
    schema.add(REVOCATIONS_KNOWN, RevocationsKnown.class);
    schema.add(CERTIFICATES_REVOKED, CertificatesRevoked.class);
    schema.add(ARE_YOU_THERE, LivenessProbe.class);
    schema.add(HERE_I_AM, LivenessReply.class);
    schema.add(FAREWELL, GoAway.class);
    schema.add(UNKNOWN_TYPE, UnknownType.class);
  }
}
