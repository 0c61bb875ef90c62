package io.kringle.store.runtime;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.ServiceException;
import io.kringle.testing.SimulatedRing;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UpdateFunctionTest {
  /** {@code join} wraps the error of a call that the function has made. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("integration")
  void aServiceExceptionReachesTheCallerEvenIfItIsWrapped(boolean isWrapped) {
    ServiceException error = new ServiceException("no-funds");
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      RuntimeException thrown = isWrapped ? new CompletionException(error) : error;
      var store = ring.node(0).store();
      var update =
          store.update(
              "key",
              current -> {
                throw thrown;
              });
      var transaction =
          store.transact(tx -> {
            throw thrown;
          });

      for (KringleFuture<?> call : List.of(update, transaction)) {
        assertThatExceptionOfType(ServiceException.class)
            .isThrownBy(call::await)
            .matches(failure -> failure.code().equals("no-funds"));
      }
    }
  }
}
