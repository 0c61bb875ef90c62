package io.kringle.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Write;
import io.kringle.replication.context.ManualWorld;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.Disk;
import io.kringle.replication.raft.AppliedState;
import io.kringle.replication.raft.Effects;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How often a leader reads the record of a write, and that it never goes by an old one. */
final class RecordMachineTest {
  private static final Id ID = Id.ofKey("key");

  private final Disk disk = new Disk();
  private final ArcStorage storage = disk.open(new ManualWorld());
  private final AppliedState state =
      new AppliedState(
          storage,
          Cluster.codec(),
          ArcMarks.NONE,
          List.of(applied -> new RecordMachine(applied, List.of())));
  private final RecordMachine machine = state.machine(RecordMachine.class);
  private final Effects effects = new Effects(bytes -> {});

  private void apply(long index) {
    Write write = new Write("key", WriteCondition.NONE, Optional.of(Bytes.utf8("value")));
    machine.apply(index, new Entry.Put(1, new OpId(1, index), write, 0, 0), Arc.CIRCLE, effects);
  }

  private void store() {
    ArcStorage.Batch batch = storage.batch();
    state.drain(batch, Arc.CIRCLE, effects);
    storage.commit(batch, result -> {});
  }

  private long version() {
    return machine.read(ID, "key").map(StoredState::version).orElseThrow();
  }

  @Test
  void readAheadAvoidsSecondDiskReadOnApply() {
    for (int index = 1; index <= 3; index++) {
      long before = disk.reads();
      machine.readAhead(ID, "key");
      apply(index);
      store();
      assertThat(disk.reads() - before).isEqualTo(1);
    }
    assertThat(version()).isEqualTo(3);
  }

  @Test
  void writeSeesPreviousWriteDespiteEarlierReadAhead() {
    machine.readAhead(ID, "key");
    machine.readAhead(ID, "key");
    apply(1);
    store();
    apply(2);
    store();
    assertThat(version()).isEqualTo(2);
  }

  @Test
  void rereadsRecordFromStorageAfterReadAheadIsDiscarded() {
    apply(1);
    store();
    machine.readAhead(ID, "key");
    ArcStorage.Batch batch = storage.batch();
    batch.removeRecord(ID, "key");
    storage.commit(batch, result -> {});
    state.rows.forgetReadAhead();
    apply(2);
    store();
    assertThat(version()).as("as of a record that is not there").isEqualTo(1);
  }
}
