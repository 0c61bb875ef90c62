package io.kringle.ring.wire;

import io.kringle.ring.Message;

/**
 * Carries a digest of the revocations that the sender knows. A peer with a different set replies
 * with {@link CertificatesRevoked}.
 *
 * @param digest of all revoked keys, in any order; 0 for none
 */
public record RevocationsKnown(long digest) implements Message {}
