package io.kringle.ring.wire;

import io.kringle.ring.Message;

/**
 * Tells a peer which revoked certificates this node knows of. A peer that knows others answers with
 * {@link CertificatesRevoked}.
 *
 * @param digest of all their keys, in any order; 0 for none
 */
public record RevocationsKnown(long digest) implements Message {}
