package io.kringle.replication.arcs;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.LeaderDuty;
import io.kringle.ring.Arc;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The kinds of data that a node replicates, such as records or ledgers. Each registers here what it
 * adds to every replica and to every leader, before the first replica exists.
 */
public final class Subjects {
  private final List<BiConsumer<Arc, ArcStorage.Batch>> menders = new ArrayList<>();
  final List<Function<ArcLeader, LeaderDuty>> duties = new ArrayList<>();

  /**
   * Adds an action that makes the rows of an incomplete replica fit together, when an operator
   * forces it to continue alone, or when it is set aside.
   */
  public void addMender(BiConsumer<Arc, ArcStorage.Batch> mender) {
    menders.add(mender);
  }

  /** Adds the changes of all menders to a batch. Blocks while they read the whole range. */
  public void mend(Arc range, ArcStorage.Batch batch) {
    menders.forEach(mender -> mender.accept(range, batch));
  }

  /** Gives each leader a duty, which may use those that were added before. */
  public void addDuty(Function<ArcLeader, LeaderDuty> factory) {
    duties.add(factory);
  }
}
