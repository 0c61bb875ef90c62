package io.kringle.replication.protocol;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import java.util.List;

/** Rates whether all data that a node replicates would stay available if the node failed. */
public enum Redundancy {
  /** The node is the only voter of an arc, so its data has no copy. */
  ALONE,

  /** The other voter of a pair has everything, but is no majority alone. */
  IN_PAIRS,

  /** In each group in which the node votes, the other voters are a majority. */
  AMPLE;

  /** Computes the redundancy of a node from its arc metadata, which may be stale or unreadable. */
  public static Redundancy of(List<ArcStorage.Meta> metas, Codec codec, Id id, long incarnation) {
    Redundancy worst = AMPLE;
    for (ArcStorage.Meta each : metas) {
      Redundancy here = of(each, codec, id, incarnation);
      worst = here.compareTo(worst) < 0 ? here : worst;
    }
    return worst;
  }

  private static Redundancy of(ArcStorage.Meta stored, Codec codec, Id id, long incarnation) {
    try {
      if (codec.decode(stored.meta().array()) instanceof ArcMeta meta) {
        Configuration group = meta.configuration();
        boolean votes =
            group.voters().stream()
                .anyMatch(voter -> voter.id().equals(id) && voter.incarnation() == incarnation);
        int others = group.voters().size() - 1;
        if (votes && others < group.majority()) {
          return others == 0 ? ALONE : IN_PAIRS;
        }
      }
      return AMPLE;
    } catch (MalformedMessageException unreadable) {
      return AMPLE;
    }
  }
}
