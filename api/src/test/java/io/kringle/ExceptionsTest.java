package io.kringle;

import static io.kringle.Bounds.assertRange;
import static io.kringle.Bounds.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleException.Kind;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ExceptionsTest {
  private final KringleException overloaded =
      KringleException.overloaded("busy", Duration.ofSeconds(2));

  @Test
  void aRetryDelaySurvivesWrappingOnlyWithTheSameKind() {
    assertThat(new KringleException(Kind.OVERLOADED, "outer", overloaded).retryAfter())
        .contains(Duration.ofSeconds(2));
    assertThat(new KringleException(Kind.TIMEOUT, "outer", overloaded).retryAfter()).isEmpty();
    assertThat(new KringleException(Kind.OVERLOADED, "busy").retryAfter()).isEmpty();
  }

  @Test
  void aCopyHasTheCurrentStackAndKeepsItsClassAndDetails() {
    ServiceException original = new ServiceException("sold-out");
    original.setStackTrace(new StackTraceElement[0]);

    KringleException copy = original.withCurrentStack();

    assertThat(copy)
        .isInstanceOfSatisfying(
            ServiceException.class, error -> assertThat(error.code()).isEqualTo("sold-out"));
    assertThat(copy.getStackTrace()).isNotEmpty();
    assertThat(original.getStackTrace()).isEmpty();
  }

  @Test
  void aServiceErrorCodeIsAShortWord() {
    assertRange("error code", 1, 64, length -> new ServiceException("x".repeat(length)).code());
    assertRefused("error code", () -> new ServiceException("sold out"));
  }

  @Test
  void aServiceErrorBodyIsDecodedOnlyAsItsOwnType() {
    ServiceException error =
        ServiceException.received("a.b", new byte[3], (bytes, type) -> bytes.length);

    assertThat(error.kind()).isEqualTo(Kind.SERVICE_ERROR);
    assertThat(error.body(Integer.class)).isEqualTo(3);
    assertThatThrownBy(() -> error.body(String.class))
        .isInstanceOfSatisfying(
            KringleException.class, failure -> assertThat(failure.kind()).isEqualTo(Kind.INVALID));
  }

  @Test
  void onlyLostWorkHasStarted() {
    assertThat(UnfinishedException.lost("gone").hasStarted()).isTrue();
    assertThat(UnfinishedException.notStarted("gone").hasStarted()).isFalse();
  }

  @Test
  void aKeyResultHasEitherAValueOrAFailure() {
    assertThat(new KeyResult<>("k", Optional.of(1), Optional.empty()).get()).isEqualTo(1);
    assertThatThrownBy(new KeyResult<>("k", Optional.empty(), Optional.of(overloaded))::get)
        .isSameAs(overloaded);
    assertRefused("either", () -> new KeyResult<>("k", Optional.empty(), Optional.empty()));
    assertRefused("either", () -> new KeyResult<>("k", Optional.of(1), Optional.of(overloaded)));
  }
}
