package io.kringle.node.tokens;

import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.ring.Message;
import io.kringle.ring.Schema;
import java.util.Optional;

/** The messages by which a client has a member verify the access token of a caller or a peer. */
public sealed interface TokenMessage extends Message {
  /** Adds the messages to a schema. */
  static void register(Schema schema) {
    schema
        .addCarried(287, VerifyToken.class)
        .addCarried(288, TokenVerified.class)
        // Only someone who has seen a token learns anything about it.
        .allowFromAllClients(VerifyToken.class);
  }

  /** Asks whether a {@link io.kringle.auth.Claim} is true. */
  record VerifyToken(String claim) implements TokenMessage {
    public VerifyToken {
      Ranges.atMost("the length of claim", 128, claim.length());
    }
  }

  /** Responds with the token's record, without its hash; empty if the claim is false. */
  record TokenVerified(Optional<Bytes> token) implements TokenMessage {}
}
