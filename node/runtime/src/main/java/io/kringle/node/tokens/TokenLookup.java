package io.kringle.node.tokens;

import io.kringle.auth.Claim;
import io.kringle.auth.InitialTokens;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.tokens.TokenMessage.TokenVerified;
import io.kringle.node.tokens.TokenMessage.VerifyToken;
import io.kringle.replication.Versioned;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Responder;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Verifies an access token: a node that stores data reads it, and a client asks such a node. Only a
 * linearizable read says that a token is absent, so an outage is a failure, never a rejection.
 * Called in steps of the node.
 */
public final class TokenLookup {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private TokenLookup() {}

  /** Makes a node respond to the requests of clients. */
  public static void serve(ProtocolStack stack) {
    stack
        .routing()
        .onDeliver(
            VerifyToken.class,
            (delivery, request, responder) -> respond(stack, request, responder));
  }

  private static void respond(ProtocolStack stack, VerifyToken request, Responder responder) {
    Optional<Claim> claim = Claim.parse(request.claim());
    if (claim.isEmpty()) {
      responder.fail(Failure.Kind.INVALID, "the claim is malformed");
      return;
    }
    if (!stack.ring().ownsArc()) {
      responder.fail(Failure.Kind.UNAVAILABLE, "this node is not a member");
      return;
    }
    verify(
        stack,
        claim.get(),
        InitialTokens.NONE,
        result -> responder.complete(result.map(token -> new TokenVerified(token.map(Bytes::of)))));
  }

  /**
   * Implements {@link io.kringle.auth.TokenService#verify}.
   *
   * @param initial stand in for absent records, because clients may arrive before they are stored
   */
  static void verify(
      ProtocolStack stack,
      Claim claim,
      InitialTokens initial,
      Consumer<Result<Optional<byte[]>>> done) {
    if (!stack.ring().isActive()) {
      done.accept(Result.failed(Failure.Kind.UNAVAILABLE, "the node is not part of a ring"));
    } else if (stack.ring().ownsArc()) {
      stack
          .records()
          .read(
              claim.key(),
              TIMEOUT,
              read -> done.accept(read.map(found -> disclose(claim, found, initial))));
    } else {
      // The owner of the client's own id is the member to which it is connected anyway.
      stack
          .routing()
          .ask(
              stack.ring().self().id(),
              new VerifyToken(claim.text()),
              AskOptions.within(TIMEOUT),
              reply -> done.accept(reply.then(TokenLookup::token)));
    }
  }

  private static Optional<byte[]> disclose(Claim claim, Versioned record, InitialTokens initial) {
    return record
        .value()
        .map(Bytes::array)
        .or(() -> initial.record(claim.key()))
        .flatMap(claim::disclose);
  }

  private static Result<Optional<byte[]>> token(Message reply) {
    return reply instanceof TokenVerified verified
        ? Result.ok(verified.token().map(Bytes::array))
        : Result.failed(Failure.Kind.UNAVAILABLE, "the member has sent a wrong response");
  }
}
