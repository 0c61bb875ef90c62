package io.kringle.node.spi;

import io.kringle.KringleException;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Refuses, on a client node, the API methods that only nodes that store data offer. A node that no
 * other can reach may become a client while it starts, so the role is that of the current instance.
 * Thread-safe.
 */
public final class MemberOnly {
  private volatile boolean isClient;

  /** Creates the guard of a node with the configured role. */
  public MemberOnly(boolean isClient) {
    this.isClient = isClient;
  }

  /** Adopts the role of a new instance of the node. Called in its first step. */
  public void attach(ProtocolStack stack) {
    isClient = stack.ring().self().isClient();
  }

  /** Returns whether the node is a member. */
  public boolean isAllowed() {
    return !isClient;
  }

  /** Throws a {@link KringleException} of kind {@code INVALID} with this message on a client. */
  public void require(String refusal) {
    if (!isAllowed()) {
      throw new KringleException(KringleException.Kind.INVALID, refusal);
    }
  }

  /**
   * Returns an operation for {@link CallQueue#ask} that fails on a client. Members would reject its
   * messages, and the caller would not learn the way out.
   *
   * @param action completes the advice "... through a member"
   */
  public <T> BiConsumer<ProtocolStack, Consumer<Result<T>>> operation(
      Failure.Kind kind, String action, BiConsumer<ProtocolStack, Consumer<Result<T>>> onMember) {
    return (stack, done) -> {
      if (isAllowed()) {
        onMember.accept(stack, done);
      } else {
        done.accept(Result.failed(kind, "this node is a client; " + action + " through a member"));
      }
    };
  }
}
