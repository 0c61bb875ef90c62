package io.kringle.replication.raft;

import static io.kringle.replication.raft.ReplicaFixture.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.messages.stored.Entry;
import org.junit.jupiter.api.Test;

/** Up to which index callers are told that they know an arc. */
final class KnownIndexTest {
  private final ReplicaFixture here = new ReplicaFixture(peer(1), peer(2), peer(3));

  private void apply(Entry entry) {
    here.replica.append(entry);
    here.save();
    here.applier.commitTo(here.replica.log.last());
  }

  /** The whole begins behind that index, and gives what follows it to other changes. */
  @Test
  void knownIndexStopsAtPreparedMergeUntilRollback() {
    apply(new Entry.Noop(1));
    assertThat(here.replica.known()).isEqualTo(1);
    apply(new Entry.PrepareMerge(1, 9, 1));
    apply(new Entry.Noop(2));
    assertThat(here.replica.applied()).isEqualTo(3);
    assertThat(here.replica.known()).isEqualTo(2);
    apply(new Entry.RollbackMerge(2));
    assertThat(here.replica.known()).isEqualTo(4);
  }
}
