package io.kringle.node.tokens;

import io.kringle.auth.Claim;
import io.kringle.auth.InitialTokens;
import io.kringle.auth.TokenService;
import io.kringle.common.access.GatewayCallers;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import java.security.PublicKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Implements {@link TokenService}, by which a node's gateways verify access tokens. */
public record LiveTokens(
    NodeContext context, GatewayCallers callers, Supplier<List<PublicKey>> trusted)
    implements TokenService, FeatureRuntime {
  @Override
  public Map<Class<?>, Object> apis() {
    return Map.of(TokenService.class, this, GatewayCallers.class, callers);
  }

  @Override
  public void attach(ProtocolStack stack) {
    callers.stackReplaced();
    stack.chargeTo(callers);
  }

  @Override
  public boolean isClient() {
    return !context.memberOnly().isAllowed();
  }

  @Override
  public List<PublicKey> ringKeys() {
    return trusted.get();
  }

  @Override
  public CompletionStage<Optional<byte[]>> verify(Claim claim) {
    return context
        .calls()
        .ask((stack, done) -> TokenLookup.verify(stack, claim, InitialTokens.NONE, done));
  }
}
