package io.kringle.sagas;

import io.kringle.KringleFuture;
import java.util.List;

/** Lists the sagas that an access token may see, for the HTTP gateway. Thread-safe. */
public interface SagaListing {
  /**
   * As {@link io.kringle.KringleSagas#names}, in a ring that has only names with these prefixes.
   */
  KringleFuture<List<String>> names(List<String> prefixes);
}
