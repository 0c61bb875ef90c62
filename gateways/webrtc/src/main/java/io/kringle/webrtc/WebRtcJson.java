package io.kringle.webrtc;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/** The JSON bodies and events of WebRTC signalling. Binary values are in Base64. */
public final class WebRtcJson {
  private WebRtcJson() {}

  /**
   * The first event of a stream.
   *
   * @param session the secret that identifies the stream in requests
   * @param challenge the text to sign, valid once and only for this session
   */
  public record Challenge(String session, String challenge) {}

  /**
   * A request to register.
   *
   * @param publicKey an uncompressed point of P-256, as WebCrypto exports it in the format raw
   * @param signature ECDSA with SHA-256, as WebCrypto creates it
   */
  public record Proof(
      @JsonProperty(required = true) String session,
      @JsonProperty(required = true) String publicKey,
      @JsonProperty(required = true) String signature) {}

  /** The event that confirms a registration, and is repeated with fresh TURN passwords. */
  public record Registered(String id, List<IceServer> iceServers) {}

  /** A STUN or TURN server, in the form of {@code RTCIceServer}. */
  public record IceServer(String urls, Optional<String> username, Optional<String> credential) {}

  /** A request to send a signal to the peer with the id {@code to}. */
  public record Outgoing(
      @JsonProperty(required = true) String session,
      @JsonProperty(required = true) String to,
      @JsonProperty(required = true) String data) {}

  /** The event that carries a signal from the peer with the id {@code from}. */
  public record Signal(String from, String data) {}

  /** The last event of a stream whose peer has registered again elsewhere. */
  public record Superseded(String id) {}
}
