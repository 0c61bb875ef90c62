package io.kringle.auth;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Has a member verify a {@link Claim}, so that a client need not read stored tokens. A node
 * provides it through {@code Kringle.feature}. Thread-safe.
 */
public interface TokenService {
  /** Returns whether this node is a client at present. */
  boolean isClient();

  /**
   * Verifies a claim.
   *
   * @return the result of {@link Claim#disclose}, or empty if the ring has no such token; fails if
   *     the token cannot be read
   */
  CompletionStage<Optional<byte[]>> verify(Claim claim);
}
