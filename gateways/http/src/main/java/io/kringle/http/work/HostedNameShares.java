package io.kringle.http.work;

import io.kringle.Registration;
import io.kringle.common.FairShare;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import java.util.function.Supplier;

/**
 * Divides the names that a node hosts for HTTP clients among their tokens. They are half of what a
 * node can host, so that its own application has room too. Thread-safe.
 */
public final class HostedNameShares {
  private static final int MAX_NAMES = 256;

  private final FairShare share = FairShare.ofStored(MAX_NAMES, Long.MAX_VALUE);

  private HostedNameShares() {}

  /** Registers a service or type of entity for the caller of a request, or fails with 429. */
  public static Registration register(Request request, Supplier<Registration> register) {
    FairShare share =
        request.context().frontend().shared(HostedNameShares.class, HostedNameShares::new).share;
    String token = request.caller().label();
    if (!share.tryTake(token, 0)) {
      throw new ProblemException(
          429, "this node hosts as many services and entity types as it can for this token");
    }
    Registration registration = null;
    try {
      registration = register.get();
      Registration open = registration;
      return () -> {
        open.close();
        share.release(token, 0);
      };
    } finally {
      if (registration == null) {
        share.release(token, 0);
      }
    }
  }
}
