package io.kringle.auth;

import java.security.PublicKey;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Lets a node that may not read stored access tokens have another verify a {@link Claim}. A node
 * provides it through {@code Kringle.feature}. Thread-safe.
 */
public interface TokenService {
  /** Returns whether this node is a client at present. */
  boolean isClient();

  /** Returns the public keys of the authorities that this node trusts at present. */
  List<PublicKey> ringKeys();

  /**
   * Verifies a claim.
   *
   * @return the result of {@link Claim#disclose}, or empty if the ring has no such token; fails if
   *     the token cannot be read
   */
  CompletionStage<Optional<byte[]>> verify(Claim claim);
}
