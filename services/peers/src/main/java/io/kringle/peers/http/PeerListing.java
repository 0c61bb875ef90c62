package io.kringle.peers.http;

import io.kringle.PeerInfo;
import java.util.List;

/** The JSON response of {@code GET /v1/peers}, which lists the peers of a node. */
public record PeerListing(List<PeerInfo> peers) {}
