package io.kringle.node.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.UnfinishedException;
import io.kringle.common.Failure;
import io.kringle.spi.ClientFailureException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

final class ApiFailuresTest {
  private static final Failure REFUSED = Failure.of(Failure.Kind.REFUSED, "no");

  private final IOException root = new IOException("disk");

  @Test
  void aMissingClassAtTheStartIsExplained() {
    assertThat(ApiFailures.cannotStart(new NoClassDefFoundError("org/rocksdb/RocksDB")))
        .hasMessageContainingAll("org/rocksdb/RocksDB", "unpack the installation again");
  }

  @Test
  void everyKindOfFailureHasItsKindOfException() {
    assertThat(Failure.Kind.values())
        .allSatisfy(kind ->
            assertThat(ApiFailures.of(Failure.of(kind, "why")).kind().name())
                .isEqualTo(kind.name()));
  }

  @Test
  void anExceptionOfTheApiIsUnwrappedAndAnyOtherHasAnUnknownOutcome() {
    KringleException known = ApiFailures.of(REFUSED);

    assertThat(ApiFailures.of(new CompletionException(new ExecutionException(known))))
        .isSameAs(known);
    assertThat(ApiFailures.of(new CompletionException(root))).hasMessage("disk").hasCause(root);
    assertThat(ApiFailures.of(root).kind()).isEqualTo(Kind.OUTCOME_UNKNOWN);
  }

  @Test
  void aReasonNamesTheExceptionAndItsRootCause() {
    assertThat(ApiFailures.reason(new CompletionException(root)))
        .isEqualTo("java.io.IOException: disk");
    assertThat(ApiFailures.reason(new IOException("outer", new IOException("middle", root))))
        .isEqualTo("java.io.IOException: outer; caused by java.io.IOException: disk");
  }

  @Test
  void aRelayedReasonIsPassedOnUnchanged() {
    UnfinishedException lost = UnfinishedException.lost("gone");

    assertThat(ApiFailures.reason(new ClientFailureException("declined"))).isEqualTo("declined");
    assertThat(ApiFailures.reason(lost)).isEqualTo("gone");
    assertThat(ApiFailures.unfinished(new CompletionException(lost))).contains(lost);
    assertThat(ApiFailures.unfinished(root)).isEmpty();
  }

  @Test
  void aReasonIsBoundedEvenIfTheCausesFormACycle() {
    IOException outer = new IOException("x".repeat(10_000), root);
    root.initCause(outer);

    assertThat(ApiFailures.reason(outer)).contains("x...; caused by").hasSizeLessThan(1_000);
  }

  @Test
  void anExceptionWhoseMessageThrowsIsNamedByItsClass() {
    class UnprintableException extends RuntimeException {
      private static final long serialVersionUID = 1L;

      @Override
      public String getMessage() {
        throw new IllegalStateException();
      }
    }

    assertThat(ApiFailures.reason(new UnprintableException()))
        .endsWith("UnprintableException (its message threw java.lang.IllegalStateException)");
  }

  @Test
  void theMostSpecificDetailDecidesTheException() {
    FailureDetails details = new FailureDetails();
    assertThat(details.exception(REFUSED)).hasMessage("no").hasNoCause();

    details.setCause(root);
    assertThat(details.exception(REFUSED)).hasCause(root);

    details.setRetryAfter(Duration.ofSeconds(1));
    assertThat(details.exception(REFUSED).retryAfter()).contains(Duration.ofSeconds(1));

    details.setException(() -> ApiFailures.cannotStart("own"));
    assertThat(details.exception(REFUSED)).hasMessage("own");
  }
}
