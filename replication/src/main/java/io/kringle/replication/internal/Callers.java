package io.kringle.replication.internal;

import io.kringle.common.FairShare;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.util.Optional;
import java.util.function.Function;

/** Finds the tokens to which the requests to collections are charged. */
public final class Callers {
  /** Returns the token of a sender that is a client, which replaces whatever it claims. */
  public Function<Id, Optional<String>> ofClient = sender -> Optional.empty();

  /** Returns the token for which this node sends a request. */
  public Function<Message, String> ofRequest = request -> FairShare.ANONYMOUS;

  /** The token of the latest request that was passed to a handler. */
  public String current = FairShare.ANONYMOUS;
}
