package io.kringle.webrtc;

import io.kringle.common.SettingRules;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The settings below {@code kringle.webrtc}, which {@code reference.conf} describes. */
public record WebRtcConfig(
    boolean enabled,
    List<String> iceServers,
    Optional<String> turnSecretFile,
    Optional<String> turnUsername,
    int signalsPerSecond,
    Duration deliveryTimeout) {
  /** The URIs of RFC 7064 and RFC 7065, which have no place for a password. */
  private static final String SERVER =
      "stuns?:[\\w.:\\[\\]-]+|turns?:[\\w.:\\[\\]-]+(\\?transport=(udp|tcp))?";

  /** Validates the settings. */
  public WebRtcConfig {
    iceServers = List.copyOf(iceServers);
    // The message omits the value, in case it contains a password.
    require(
        iceServers.stream().allMatch(url -> url.matches(SERVER)),
        "ice-servers must be like stun:HOST:PORT or turn:HOST:PORT?transport=tcp, without a"
            + " password, which belongs in turn-secret-file");
    require(
        turnSecretFile.isPresent() || iceServers.stream().noneMatch(url -> url.startsWith("turn")),
        "turn-secret-file must be set, because ice-servers has a TURN server");
    SettingRules.requirePositive("signals-per-second", signalsPerSecond);
    require(
        deliveryTimeout.compareTo(Duration.ofMillis(1)) >= 0
            && deliveryTimeout.compareTo(Duration.ofDays(365)) <= 0,
        "delivery-timeout must be between 1ms and 365d, was " + deliveryTimeout.toMillis() + "ms");
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new IllegalArgumentException(message);
    }
  }
}
