package io.kringle.replication.protocol;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Peer;
import java.util.List;

/** Tells from a node's arc metadata, which may be stale or corrupt, whether its data has a copy. */
public final class SoleVoter {
  private SoleVoter() {}

  /** Returns whether the node is the only voter of any arc. */
  public static boolean ofAny(List<ArcStorage.Meta> metas, Codec codec, Id id, long incarnation) {
    return metas.stream()
        .map(stored -> voters(stored, codec))
        .filter(voters -> voters.size() == 1)
        .map(voters -> voters.get(0))
        .anyMatch(voter -> voter.id().equals(id) && voter.incarnation() == incarnation);
  }

  private static List<Peer> voters(ArcStorage.Meta stored, Codec codec) {
    try {
      return codec.decode(stored.meta().array()) instanceof ArcMeta meta
          ? meta.configuration().voters()
          : List.of();
    } catch (MalformedMessageException unreadable) {
      return List.of();
    }
  }
}
