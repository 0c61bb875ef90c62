package io.kringle.node.spi;

import io.kringle.node.spi.admission.CallWindows;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The demand and the function of a stage that waits for one stage, and then for the stage that a
 * function returns. The function may start operations, so it does not run after a cancellation, and
 * the stage cannot be cancelled while it runs. Thread-safe.
 */
final class Composition<A, U> extends Demand implements Function<A, CompletionStage<U>> {
  private final boolean isOwn;

  // Null once the function has run, because later stages keep this object.
  private @Nullable Function<? super A, ? extends CompletionStage<U>> function;
  private Ownership.@Nullable Composed ownership;

  /**
   * Creates the demand of a stage whose function has not run.
   *
   * @param isOwn whether the function is Kringle's, whose complete stages stand for no operation
   */
  Composition(
      Demand first,
      Function<? super A, ? extends CompletionStage<U>> function,
      Ownership.Composed ownership,
      boolean isOwn) {
    super(GUARDED);
    this.function = function;
    this.ownership = ownership;
    this.isOwn = isOwn;
    passTo(first);
  }

  @Override
  boolean isOperation() {
    return false;
  }

  @Override
  public CompletionStage<U> apply(A argument) {
    Function<? super A, ? extends CompletionStage<U>> rest = Objects.requireNonNull(function);
    Ownership.Composed both = Objects.requireNonNull(ownership);
    function = null;
    ownership = null;
    if (!beginEffect()) {
      return CompletableFuture.failedFuture(ApiFailures.of(CallWindows.CANCELLED));
    }
    boolean hasEffect = Objects.requireNonNull(next()).mayHaveEffect();
    // An endless chain of stages must need no memory.
    passTo(null);
    CompletionStage<U> second = NodeFuture.continueWith(rest.apply(argument), both);
    hasEffect |= NodeFuture.passDemand(this, second, isOwn);
    setState(hasEffect ? EFFECT : 0);
    return second;
  }
}
