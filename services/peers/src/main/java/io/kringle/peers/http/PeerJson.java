package io.kringle.peers.http;

import io.kringle.PeerInfo;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The JSON document of a peer.
 *
 * @param path {@code direct}, {@code punched}, {@code relayed}, or {@code none} if not connected
 */
public record PeerJson(
    String id,
    String path,
    Optional<Double> roundTripMillis,
    boolean remembered,
    List<String> addresses) {

  /** The response of {@code GET /v1/peers}. */
  public record Listing(List<PeerJson> peers) {}

  public static PeerJson of(PeerInfo peer) {
    return new PeerJson(
        peer.id(),
        peer.path().name().toLowerCase(Locale.ROOT),
        peer.roundTrip().map(time -> time.toNanos() / 1e6),
        peer.remembered(),
        peer.addresses());
  }
}
