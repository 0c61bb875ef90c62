package io.kringle.node.clients;

import io.kringle.node.spi.Layer;
import io.kringle.replication.service.VerifiedClient;
import java.util.Collection;

/** The layer that lists the clients of a ring. */
public interface ClientDirectory extends Layer {
  /** Also lists the programs that use this node over HTTP; {@code programs} is a live view. */
  void include(Collection<VerifiedClient> programs);
}
