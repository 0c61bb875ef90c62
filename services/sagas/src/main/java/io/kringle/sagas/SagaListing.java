package io.kringle.sagas;

import io.kringle.KringleFuture;
import java.util.List;

/** Lists sagas on behalf of a token, for the HTTP gateway. Thread-safe. */
public interface SagaListing {
  /**
   * As {@link io.kringle.KringleSagas#names}, in a ring that has only names with these prefixes.
   */
  KringleFuture<List<String>> names(List<String> prefixes);
}
