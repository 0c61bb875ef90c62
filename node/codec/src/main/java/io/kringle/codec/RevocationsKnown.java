package io.kringle.codec;

import io.kringle.ring.Message;

/**
 * A message with a hash of the certificate revocations that the sender knows. A peer with a
 * different set replies with {@link CertificatesRevoked}.
 *
 * @param digest of all revoked keys, in any order; 0 for none
 */
public record RevocationsKnown(long digest) implements Message {}
