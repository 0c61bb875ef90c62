package io.kringle.ring;

import io.kringle.common.Result;
import java.util.List;
import java.util.function.Consumer;

/** Looks up the addresses of host names for a protocol. Answers may be late, partial or stale. */
public interface HostResolver {
  /** The maximum number of addresses in an answer. */
  int MAX_ADDRESSES = 256;

  /** The resolver of a network in which every endpoint is an address. */
  HostResolver NONE =
      new HostResolver() {
        @Override
        public boolean isName(Endpoint endpoint) {
          return false;
        }

        @Override
        public void resolve(Endpoint name, Consumer<Result<List<Endpoint>>> done) {
          throw new IllegalArgumentException(name + " is not a name");
        }
      };

  /** Whether the endpoint stands for addresses that must be looked up, and that may change. */
  boolean isName(Endpoint endpoint);

  /**
   * Looks up an endpoint that {@linkplain #isName is a name}, without blocking.
   *
   * @param done called once, in a later step, with at least one address, each with the port of the
   *     name; or with a failure whose message names the host
   */
  void resolve(Endpoint name, Consumer<Result<List<Endpoint>>> done);
}
