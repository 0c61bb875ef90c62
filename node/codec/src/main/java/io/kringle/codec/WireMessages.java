package io.kringle.codec;

import io.kringle.ring.Schema;

/** Registers the control messages of the TCP transport with the serializer. */
public final class WireMessages {
  public static final int GO_AWAY = 48;
  public static final int UNKNOWN_TYPE = 49;

  private WireMessages() {}

  public static void register(Schema schema) {
    schema
        .add(43, DuplicateRefused.class)
        .add(44, RevocationsKnown.class)
        .add(45, CertificatesRevoked.class)
        .add(46, LivenessProbe.class)
        .add(47, LivenessReply.class)
        .add(GO_AWAY, GoAway.class)
        .add(UNKNOWN_TYPE, UnknownType.class);
  }
}
