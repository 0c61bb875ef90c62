package io.kringle;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class UpdateTest {
  private static final Optional<String> CURRENT = Optional.of("text/plain");

  @Test
  void onlySetAndDeleteWrite() {
    assertThat(List.of(Update.set("v"), Update.delete(), Update.none()))
        .map(Update::writes)
        .containsExactly(true, true, false);
    assertThat(Update.set("four").map(String::length).value()).contains(4);
    assertThat(Update.<String>delete().map(String::length).value()).isEmpty();
    assertThat(Update.<String>none().map(String::length).writes()).isFalse();
  }

  @Test
  void theExpiryIsKeptUnlessItIsSetOrRemoved() {
    Update<String> plain = Update.set("v");
    Update<Integer> expiring = plain.withTimeToLive(Duration.ofHours(1)).map(String::length);

    assertThat(plain.keepsExpiry()).isTrue();
    assertThat(expiring.keepsExpiry()).isFalse();
    assertThat(expiring.timeToLive()).contains(Duration.ofHours(1));
    assertThat(expiring.withoutExpiry().keepsExpiry()).isFalse();
    assertThat(expiring.withoutExpiry().timeToLive()).isEmpty();
  }

  @Test
  void theContentTypeIsKeptUnlessItIsSetOrRemoved() {
    Update<String> plain = Update.set("v");

    assertThat(plain.contentType(CURRENT)).isEqualTo(CURRENT);
    assertThat(plain.withContentType(Optional.empty()).contentType(CURRENT)).isEmpty();
    assertThat(plain.withContentType(Optional.of("a/b")).withoutExpiry().contentType(CURRENT))
        .contains("a/b");
  }
}
