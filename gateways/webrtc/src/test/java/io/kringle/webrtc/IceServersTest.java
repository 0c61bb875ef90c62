package io.kringle.webrtc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.webrtc.WebRtcJson.IceServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The STUN and TURN servers that browsers receive. */
final class IceServersTest {
  @TempDir Path directory;

  private IceServers servers(Optional<String> username, String... urls) {
    Optional<String> file = Optional.of(directory.resolve("secret").toString());
    return new IceServers(
        new WebRtcConfig(true, List.of(urls), file, username, 1, Duration.ofSeconds(1)));
  }

  @Test
  void turnPasswordsAreDerivedFromTheSecretUnlessTheAccountIsFixed() throws IOException {
    Files.writeString(directory.resolve("secret"), "sesame\n");
    // printf 86400:ann | openssl sha1 -hmac sesame -binary | base64
    String derived = "3diifJ0G1KHc/JZiFl1ugsSGuLM=";

    assertThat(servers(Optional.empty(), "stun:a:1", "turn:a:1").list("ann", Instant.EPOCH))
        .containsExactly(
            new IceServer("stun:a:1", Optional.empty(), Optional.empty()),
            new IceServer("turn:a:1", Optional.of("86400:ann"), Optional.of(derived)));
    assertThat(servers(Optional.of("shop"), "turns:a").list("ann", Instant.EPOCH))
        .containsExactly(new IceServer("turns:a", Optional.of("shop"), Optional.of("sesame")));
  }

  @Test
  void errorsNameTheSettingButNoPassword() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> servers(Optional.empty(), "turn:ann:sesame@a:1"))
        .withMessageStartingWith("ice-servers")
        .withMessageNotContaining("sesame");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> servers(Optional.empty(), "turn:a:1"))
        .withMessageContaining("turn-secret-file");
  }
}
