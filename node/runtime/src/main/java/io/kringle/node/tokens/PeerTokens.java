package io.kringle.node.tokens;

import io.kringle.auth.Authenticator;
import io.kringle.auth.Claim;
import io.kringle.auth.ClientAuthenticator;
import io.kringle.auth.InitialTokens;
import io.kringle.common.access.Grant;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.Mailbox;
import io.kringle.ring.Id;
import io.kringle.ring.TimeOfDay;
import io.kringle.transport.identity.AccessTokens;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Presents and verifies access tokens for the transport of one instance of a node. A node that has
 * a token accepts only proofs, and any other node only tokens.
 */
public final class PeerTokens implements AccessTokens {
  private final Id self;
  private final Supplier<Optional<String>> own;
  private final BiConsumer<String, String> onRejected;
  private final ClientAuthenticator clients;
  private final TimeOfDay time;

  /**
   * Creates the tokens of an instance.
   *
   * @param own supplies the node's present token, if it has one
   * @param initial the tokens that this node is about to store in its new ring
   * @param onRejected receives a token of this node that a member has rejected, and the reason
   */
  public PeerTokens(
      Id self,
      Supplier<Optional<String>> own,
      InitialTokens initial,
      Mailbox node,
      BiConsumer<String, String> onRejected,
      TimeOfDay time) {
    this.time = time;
    this.self = self;
    this.own = own;
    this.onRejected = onRejected;
    clients =
        new ClientAuthenticator(
            claim -> lookUp(node, claim, initial.unstored()), System::nanoTime, time::instant);
  }

  /** Bypasses the queue of calls, so that a busy application does not keep clients out. */
  private static CompletionStage<Optional<byte[]>> lookUp(
      Mailbox node, Claim claim, InitialTokens initial) {
    CompletableFuture<Optional<byte[]>> found = new CompletableFuture<>();
    node.tell(stack ->
        TokenLookup.verify(
            stack,
            claim,
            initial,
            result ->
                result.ifOkOrElse(
                    found::complete,
                    failure -> found.completeExceptionally(ApiFailures.of(failure)))));
    return found;
  }

  @Override
  public Optional<String> present(boolean toMember) {
    return toMember
        ? own.get()
        : own.get().flatMap(Claim::ofToken).map(claim -> claim.proofOf(self.toString()).text());
  }

  @Override
  public CompletionStage<Verdict> verify(String presented, Id client, InetAddress from) {
    boolean isClockChecked = time.isChecked();
    CompletionStage<Authenticator.Verdict> verdict =
        own.get().isPresent()
            ? clients.authenticateProof(presented, client.toString(), from)
            : clients.authenticateToken(presented, from);
    return verdict.thenApply(found -> translate(found, isClockChecked));
  }

  /** A rejection ends a client, and a clock that is ahead takes valid tokens for expired. */
  private static Verdict translate(Authenticator.Verdict verdict, boolean isClockChecked) {
    if (verdict instanceof Authenticator.Verdict.Accepted accepted) {
      return new Verdict.Accepted(accepted.grant());
    }
    String reason = verdict.failure().orElseThrow();
    return verdict instanceof Authenticator.Verdict.Rejected && isClockChecked
        ? new Verdict.Rejected(reason)
        : new Verdict.Deferred(reason);
  }

  @Override
  public boolean isValid(Grant grant) {
    return clients.isValid(grant);
  }

  /** Checks the tokens of the connected clients. Must be called about once a second. */
  public void recheck() {
    clients.recheck();
  }

  @Override
  public void rejected(String presented, String reason) {
    onRejected.accept(presented, reason);
  }
}
