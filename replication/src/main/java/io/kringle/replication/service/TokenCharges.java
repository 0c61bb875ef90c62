package io.kringle.replication.service;

import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.access.Grant;
import io.kringle.replication.LeaderMemory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tells a service which access token sent the current request, and counts the service's memory
 * against that token's share. Tokens are given by their {@linkplain Grant#label labels}.
 *
 * <p>The memory of a collection that belongs to one name is charged without the state's help, to
 * the token that last added data. A {@linkplain ServiceBuilder#sharded shard} serves many tokens,
 * so its state stores the token with each item, and calls {@link #charge}.
 */
public final class TokenCharges {
  private final LeaderMemory memory;
  private final Map<String, Long> charged = new LinkedHashMap<>();
  private String caller = FairShare.ANONYMOUS;
  private boolean hasEnded;

  TokenCharges(LeaderMemory memory) {
    this.memory = memory;
  }

  /** Returns the token of the request that is being served, also after it was held. */
  public String caller() {
    return caller;
  }

  /** Runs an action for the token of an earlier request, whose work goes on in a later step. */
  public void runAs(String token, Runnable action) {
    String outer = caller;
    caller = token;
    try {
      action.run();
    } finally {
      caller = outer;
    }
  }

  /** Returns a rejection if the caller has had its share of the leader's memory. */
  public Optional<Failure> refusal() {
    return memory.shareRefusal(caller);
  }

  /** Charges a part of the state's heap to a token until the state ends; negative to free it. */
  public void charge(String token, long bytes) {
    if (!hasEnded && !token.equals(FairShare.ANONYMOUS)) {
      memory.transfer(token, bytes);
      charged.merge(token, bytes, (before, more) -> before + more == 0 ? null : before + more);
    }
  }

  void end() {
    hasEnded = true;
    charged.forEach((token, bytes) -> memory.transfer(token, -bytes));
    charged.clear();
  }
}
