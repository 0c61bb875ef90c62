package io.kringle.transport.identity;

import io.kringle.common.access.Grant;
import io.kringle.ring.Id;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Presents the access token of a client, and verifies those of its peers. Called on the event loop
 * of the transport.
 */
public interface AccessTokens {
  /**
   * Returns the text by which this node shows that it holds a token; empty if it has none.
   *
   * @param toMember whether the peer has proved that it holds a member's certificate. If not, the
   *     text must be useless to any node but this one
   */
  Optional<String> present(boolean toMember);

  /** Verifies what a client has presented. Fails if no verdict is possible at present. */
  CompletionStage<Verdict> verify(String presented, Id client, InetAddress from);

  /** Returns whether an accepted token is still valid, as far as this node knows. Never waits. */
  boolean isValid(Grant grant);

  /** Reports that an authenticated member has rejected what this node has presented. */
  void rejected(String presented, String reason);

  /** The result of verifying a token. No reason quotes the token. */
  sealed interface Verdict {
    /** The token is valid. */
    record Accepted(Grant grant) implements Verdict {}

    /** The token is malformed, unknown, revoked or expired. */
    record Rejected(String reason) implements Verdict {}

    /** The token was not verified, and the client may try again. */
    record Deferred(String reason) implements Verdict {}
  }
}
