package io.kringle.replication;

import io.kringle.ring.Arc;
import io.kringle.ring.Peer;
import java.util.List;

/** A key range (arc), and the nodes that store it or are receiving it. */
public record Placement(Arc arc, List<Peer> members) {}
