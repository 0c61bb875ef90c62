package io.kringle.replication.arcs.leader;

import io.kringle.replication.Reads;
import io.kringle.replication.StorageReader;
import io.kringle.replication.raft.Replica;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The dry run of a walk over an arc's rows, whose result counts while the rows are unchanged. */
final class Rehearsal<W> implements Reads {
  private final Replica replica;
  private final Function<StorageReader, W> walk;
  private @Nullable W found;
  private long applied;

  Rehearsal(Replica replica, Function<StorageReader, W> walk) {
    this.replica = replica;
    this.walk = walk;
  }

  @Override
  public void from(StorageReader reader) {
    W walked = walk.apply(reader);
    found = reader.hasMissed() ? null : walked;
    applied = replica.applied();
  }

  /** Returns the result of the dry run once, or else walks the current rows. */
  W result() {
    W kept = found;
    forget();
    return kept != null && applied == replica.applied() ? kept : walk.apply(replica.node.storage);
  }

  void forget() {
    found = null;
  }
}
