package io.kringle.ring;

/**
 * The identity and address of a node.
 *
 * @param id its position on the ring, which lasts as long as its data directory
 * @param endpoint its advertised address
 * @param incarnation a random number, chosen when the data directory is created, or at each start
 *     without one. A node that lost its disk returns with the same id and a new incarnation, and is
 *     not bound by its earlier promises
 */
public record Peer(Id id, Endpoint endpoint, long incarnation) {

  /** Whether this node is a client, which uses the ring but owns no arc. */
  public boolean isClient() {
    return endpoint.isClient();
  }

  @Override
  public String toString() {
    return id.brief() + "@" + endpoint;
  }
}
