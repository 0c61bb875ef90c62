package io.kringle.peers.http;

/** The URL paths of the HTTP API of peer-to-peer messaging, which the command line uses too. */
public final class PeerPaths {
  public static final String PEERS = "/v1/peers";
  public static final String PEER = PEERS + "/{id}";
  public static final String REQUESTS = PEER + "/requests";

  private PeerPaths() {}
}
