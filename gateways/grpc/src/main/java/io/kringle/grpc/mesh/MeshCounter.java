package io.kringle.grpc.mesh;

/** The events that a peer of the flooding mesh ({@link Mesh}) counts for its metrics. */
public enum MeshCounter {
  ACCEPTED("New floods that peers sent to this node"),
  DUPLICATE("Floods from peers that this node already knew"),
  EXPIRED("Floods from peers that arrived after their deadline"),
  REFUSED("Calls refused because of the rate limit, or because the queue to the ring was full"),
  FORWARDED("Floods that a neighbour has confirmed"),
  DROPPED("Floods that this node gave up forwarding to a neighbour");

  private final String help;

  MeshCounter(String help) {
    this.help = help;
  }

  /** Returns the help text of the metric. */
  public String help() {
    return help;
  }
}
