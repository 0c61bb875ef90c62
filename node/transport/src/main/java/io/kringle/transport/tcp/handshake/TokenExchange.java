package io.kringle.transport.tcp.handshake;

import io.kringle.common.access.Grant;
import io.kringle.ring.Id;
import io.kringle.transport.identity.AccessTokens;
import io.kringle.transport.identity.AccessTokens.Verdict;
import io.kringle.transport.identity.PeerAuthenticator;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tracks the access tokens that the two sides of one connection present. Confined to the event
 * loop.
 *
 * <p>Invariants: only the holder of a member's certificate receives this node's token, or can
 * reject it. A peer with a client's key has no permission until its token is accepted.
 */
public final class TokenExchange {
  private final Optional<AccessTokens> tokens;
  private final PeerProof proof;
  private Optional<String> sent = Optional.empty();
  private Optional<String> received = Optional.empty();
  private Grant accepted = Grant.NOTHING;

  public TokenExchange(PeerAuthenticator authenticator, PeerProof proof) {
    this.tokens = authenticator.tokens();
    this.proof = proof;
  }

  private boolean isWithMember() {
    return proof.provenId().isPresent();
  }

  /** Returns the greeting that precedes this node's hello, if it has a token. */
  public Optional<Greeting> present() {
    if (isWithMember() || proof.isClient()) {
      sent = tokens.flatMap(own -> own.present(isWithMember()));
    }
    return sent.map(Greeting.Token::new);
  }

  /** Keeps the peer's token until its hello has been checked. */
  public void receive(Greeting.Token token) throws HandshakeException {
    if (!proof.isClient() || received.isPresent()) {
      throw HandshakeException.permanent(
          "unexpected access token: a client presents one, and only to a node with a certificate");
    }
    received = Optional.of(token.text());
  }

  /** Verifies the peer's token. The stage never fails, and may complete on any thread. */
  public CompletionStage<Verdict> verify(Id client, InetAddress from) {
    Optional<String> text = received;
    received = Optional.empty();
    if (text.isEmpty() || tokens.isEmpty()) {
      return CompletableFuture.completedFuture(new Verdict.Rejected(PeerProof.NO_TOKEN));
    }
    return tokens
        .get()
        .verify(text.get(), client, from)
        .exceptionally(outage ->
            new Verdict.Deferred(
                "cannot verify the access token, because the nodes that store it are"
                    + " unavailable"));
  }

  public void accept(Grant grant) {
    accepted = grant;
  }

  /** Returns the permissions of the peer. */
  public Grant grant() {
    return proof.isClient() ? accepted : Grant.OPEN;
  }

  /** Whether the peer's token has expired or been revoked since the handshake. */
  public boolean isInvalid() {
    return proof.isClient() && tokens.filter(all -> all.isValid(accepted)).isEmpty();
  }

  /** Handles the peer's rejection of this node's token. */
  public void rejected(String reason) {
    if (isWithMember()) {
      sent.ifPresent(text -> tokens.orElseThrow().rejected(text, reason));
    }
  }
}
