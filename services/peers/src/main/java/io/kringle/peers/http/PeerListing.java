package io.kringle.peers.http;

import io.kringle.PeerInfo;
import java.util.List;

/** The response of {@code GET /v1/peers}. */
public record PeerListing(List<PeerInfo> peers) {}
