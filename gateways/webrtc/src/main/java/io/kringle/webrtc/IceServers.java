package io.kringle.webrtc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.common.io.TextInput;
import io.kringle.webrtc.WebRtcJson.IceServer;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Lists the STUN and TURN servers for a browser, with its TURN credentials. Thread-safe. */
final class IceServers {
  private static final Duration PASSWORD_LIFETIME = Duration.ofDays(1);

  private final WebRtcConfig config;
  private final String secret;

  /** Reads the secret; throws {@link IllegalArgumentException} if it is unreadable or empty. */
  IceServers(WebRtcConfig config) {
    this.config = config;
    secret =
        config.turnSecretFile().filter(file -> config.enabled()).map(IceServers::read).orElse("");
  }

  private static String read(String file) {
    String setting = "kringle.webrtc.turn-secret-file: " + file;
    try {
      return Optional.of(TextInput.read(Path.of(file)).strip())
          .filter(text -> !text.isEmpty())
          .orElseThrow(() -> new IllegalArgumentException(setting + " is empty"));
    } catch (IOException e) {
      throw new IllegalArgumentException(setting + " is not a readable text file", e);
    }
  }

  List<IceServer> list(String peer, Instant now) {
    return config.iceServers().stream().map(url -> server(url, peer, now)).toList();
  }

  private IceServer server(String url, String peer, Instant now) {
    if (url.startsWith("stun")) {
      return new IceServer(url, Optional.empty(), Optional.empty());
    }
    if (config.turnUsername().isPresent()) {
      return new IceServer(url, config.turnUsername(), Optional.of(secret));
    }
    // draft-uberti-behave-turn-rest-00, section 2.2, which coturn implements.
    String username = now.plus(PASSWORD_LIFETIME).getEpochSecond() + ":" + peer;
    try {
      Mac mac = Mac.getInstance("HmacSHA1");
      mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA1"));
      String password = Base64.getEncoder().encodeToString(mac.doFinal(username.getBytes(UTF_8)));
      return new IceServer(url, Optional.of(username), Optional.of(password));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has HmacSHA1", e);
    }
  }
}
