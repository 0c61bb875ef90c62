package io.kringle.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.WriteCondition;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Write;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.TermStart;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.Disk;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The log and its shadow in storage. */
final class LogTest {
  private final KryoCodec codec = Cluster.codec();
  private final Simulation simulation = new Simulation(1, message -> message);
  private final List<World> worlds = new ArrayList<>();
  private final Disk disk = new Disk();
  private ArcStorage storage;
  private Log log;

  @BeforeEach
  void open() {
    Peer peer = new Peer(Id.ZERO, new Endpoint("10.0.0.1", 1), 1);
    simulation.start(
        peer,
        world -> {
          worlds.add(world);
          return new NoHandler();
        });
    storage = disk.open(worlds.get(0));
    log = new Log(1, storage, codec, 0, 0);
  }

  private record NoHandler() implements Inbound {
    @Override
    public void received(Peer from, Message message) {}

    @Override
    public void unreachable(Peer peer, String reason) {}

    @Override
    public void contactFailed(Endpoint endpoint, String reason) {}
  }

  private void append(Entry entry) {
    log.add(entry, Bytes.of(codec.encode(entry)));
  }

  private void append(long... terms) {
    for (long term : terms) {
      append(new Entry.Noop(term));
    }
  }

  private Log.SavePoint save() {
    ArcStorage.Batch batch = storage.batch();
    log.save(batch);
    storage.commit(batch, result -> assertThat(result).isEqualTo(Result.ok(null)));
    return log.savePoint();
  }

  private Log reread(long base, long baseTerm) {
    Log again = new Log(1, storage, codec, base, baseTerm);
    again.recover(0);
    return again;
  }

  @Test
  void savedEntriesAreReadBack() {
    append(1, 1, 2);
    save();
    Log again = reread(0, 0);
    assertThat(again.last()).isEqualTo(3);
    assertThat(again.lastTerm()).isEqualTo(2);
    assertThat(again.durable()).isEqualTo(3);
  }

  @Test
  void writeFromBeforeTruncationDoesNotAdvanceDurableIndex() {
    append(1, 1, 1);
    Log.SavePoint before = save();
    log.truncateFrom(2);
    append(2);
    log.durable(before);
    assertThat(log.durable()).isZero();
    log.durable(save());
    assertThat(log.durable()).isEqualTo(2);
    assertThat(reread(0, 0).last()).isEqualTo(2);
    assertThat(reread(0, 0).lastTerm()).isEqualTo(2);
  }

  @Test
  void compactionKeepsLaterEntriesAndTheirTerms() {
    append(1, 2, 3, 4);
    log.durable(save());
    log.compactTo(2);
    save();
    assertThat(log.termAt(2)).isEqualTo(2);
    assertThat(log.termAt(3)).isEqualTo(3);
    assertThat(storage.log(1, 1, 9, 1_000))
        .extracting(ArcStorage.LogEntry::index)
        .containsExactly(3L, 4L);
    log.checkInvariants(3, 4);
  }

  @Test
  void termsOfCompactedEntriesOutlastARestart() {
    append(1, 1, 3, 3, 4);
    log.durable(save());
    log.compactTo(4);
    save();

    Log again = reread(4, 3);
    again.restoreTerms(log.termsUpTo(4));

    assertThat(again.termsUpTo(5))
        .containsExactly(
            new TermStart(0, 0), new TermStart(1, 1), new TermStart(3, 3), new TermStart(5, 4));
  }

  @Test
  void keepsOnlyTheLatestTermsOfCompactedEntries() {
    int last = 2 * TermStart.MAX_KEPT;
    for (int term = 1; term <= last; term++) {
      append(term);
    }
    log.durable(save());

    log.compactTo(last);

    assertThat(log.termsUpTo(last)).hasSize(TermStart.MAX_KEPT).endsWith(new TermStart(last, last));
    assertThat(log.termsUpTo(TermStart.MAX_KEPT)).isEmpty();
  }

  @Test
  void resetToSnapshotDiscardsAllEntries() {
    append(1, 1, 1);
    log.durable(save());
    log.reset(9, 4);
    save();
    assertThat(storage.log(1, 0, 99, 1_000)).isEmpty();
    assertThat(log.lastTerm()).isEqualTo(4);
    log.checkInvariants(9, 9);
  }

  @Test
  void oldEntriesAreReadFromStorageOnceMemoryIsFull() {
    Write write =
        new Write("k", WriteCondition.NONE, java.util.Optional.of(Bytes.of(new byte[400_000])));
    for (int i = 1; i <= 12; i++) {
      append(ReplicaFixture.entry(1, write));
      log.durable(save());
      assertThat(log.isCached(i)).isTrue();
      log.applied(i);
    }
    assertThat(log.isCached(1)).isFalse();
    assertThat(log.entry(1)).isEqualTo(ReplicaFixture.entry(1, write));
    assertThat(log.slice(1, 1_000_000)).hasSize(2);
    assertThat(log.slice(12, 1)).hasSize(1);
    log.checkInvariants(12, 12);
    simulation.run(Duration.ofSeconds(1));
  }
}
