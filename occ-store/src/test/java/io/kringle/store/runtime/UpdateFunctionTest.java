package io.kringle.store.runtime;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.Kringle;
import io.kringle.ServiceException;
import io.kringle.testing.SimulatedRing;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UpdateFunctionTest {
  /** {@code join} wraps the error of a call that the function has made. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aServiceExceptionReachesTheCallerEvenIfItIsWrapped(boolean isWrapped) {
    ServiceException error = new ServiceException("no-funds");
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      var update =
          ring.node(0)
              .store()
              .update(
                  "key",
                  current -> {
                    throw isWrapped ? new CompletionException(error) : error;
                  });

      assertThatExceptionOfType(ServiceException.class)
          .isThrownBy(update::await)
          .matches(thrown -> thrown.code().equals("no-funds"));
    }
  }
}
